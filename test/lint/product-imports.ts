/** Keeps the code of the site, the commands and the solutions out of `test/`. */
import { posix } from 'node:path'
import { importsOf } from './imports.ts'
import type { Rule } from './rule.ts'

export const productImportsNoTests: Rule = {
  name: 'the site, the commands and the solutions import nothing from test/',
  check: (tree) =>
    tree
      .matching(/^(?:\.vitepress|chapters|solutions)\/.*\.(?:ts|mjs|vue)$/)
      .filter((file) => tree.text(file).includes('/test/'))
      .flatMap((file) =>
        importsOf(tree, file)
          .filter(({ specifier }) => posix.join(posix.dirname(file), specifier).startsWith('test/'))
          .map(({ specifier, line }) => ({
            file,
            line,
            problem: `imports ${specifier}`,
            instead: 'move that module out of test/, for example to chapters/commands/',
          })),
      ),
  bad: [
    {
      files: { 'chapters/commands/a.ts': "import type { B } from '../../test/b.ts'\n" },
      at: 'chapters/commands/a.ts:1',
    },
    { files: { 'solutions/a.mjs': "await import('../test/b.ts')\n" }, at: 'solutions/a.mjs:1' },
    {
      files: { '.vitepress/A.vue': '<script setup lang="ts">\nimport "../test/b.ts"\n</script>\n' },
      at: '.vitepress/A.vue:2',
    },
  ],
  good: [{ 'test/a.ts': "import '../chapters/b.ts'\n", 'chapters/b.ts': "import './test/c.ts'\n" }],
}
