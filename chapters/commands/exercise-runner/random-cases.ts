/**
 * Seeds fast-check from the `CASES` environment variable. Without it, every run generates different cases. CI derives
 * the seed from the commit's content, so a rerun is reproducible and every change is tested on new cases.
 */
const seed = process.env.CASES
if (seed !== undefined && seed !== '') {
  const { default: fc } = await import('fast-check')
  fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(seed) })
}
