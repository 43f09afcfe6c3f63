/**
 * A program's `process.chdir` doesn't move the real process, which its worker threads belong to. So a worker starts with code
 * that gives `process.cwd` and `node:fs` the program's working directory.
 */
import { isAbsolute, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { WorkerOptions } from 'node:worker_threads'
import { outsideHosts } from '#sim/host-process.node'

/** The source of a function. It is one line, so that the worker's errors keep their line numbers. */
const ENTER_FOLDER = `(folder) => {
  const [fs, path] = ['fs', 'path'].map((name) => process.getBuiltinModule(name));
  const positionsOf = (name) =>
    /^symlink/.test(name) ? [1] : /^(rename|link|copyFile|cp)(Sync)?$/.test(name) ? [0, 1] : /^glob/.test(name) ? [] : [0];
  const isRelative = (value) =>
    (typeof value === 'string' || Buffer.isBuffer(value)) && value.length > 0 && !path.isAbsolute(String(value));
  for (const owner of [fs.realpath, fs.realpathSync, fs.promises, fs]) {
    for (const name of Object.keys(owner).filter((key) => /^[a-z]/.test(key) && typeof owner[key] === 'function')) {
      const inFolder = (value, at) =>
        positionsOf(name).includes(at) && isRelative(value) ? path.join(folder, path.sep) + value : value;
      owner[name] = new Proxy(owner[name], { apply: (real, self, args) => real.apply(self, args.map(inFolder)) });
    }
  }
  process.cwd = () => folder;
  process.getBuiltinModule('module').syncBuiltinESMExports();
}`.replace(/\n\s*/g, ' ')

/** Only evaluated code has these global variables. */
const DELETE_GLOBALS = `for (const name of ['require', 'module', 'exports', '__filename', '__dirname']) delete globalThis[name];`

/** Returns the arguments of `new Worker` for the current program. Node gets invalid ones as they are, and rejects them. */
export function inProgramFolder(args: readonly unknown[]): readonly unknown[] {
  const folder = process.cwd()
  if (folder === outsideHosts(() => process.cwd())) return args
  const [source, options]: [unknown, WorkerOptions] = [args[0], Object(args[1])]
  const enter = `;(${ENTER_FOLDER})(${JSON.stringify(folder)});`
  if (options.eval) {
    if (typeof source !== 'string') return args
    return [source.replace(/^(?:#!.*\n)?(?:\s*(['"])use strict\1)?/, (start) => start + enter), options]
  }
  const start = startOf(source)
  return start === undefined ? args : [enter + DELETE_GLOBALS + start, { ...options, eval: true }]
}

/** Returns code that runs a worker's file as Node does. */
function startOf(source: unknown): string | undefined {
  if (source instanceof URL && source.protocol === 'data:') return `import(${JSON.stringify(source.href)})`
  const file = source instanceof URL && source.protocol === 'file:' ? fileURLToPath(source) : source
  if (typeof file !== 'string' || !(isAbsolute(file) || /^\.\.?[\\/]/.test(file))) return undefined
  return `process.getBuiltinModule('module').runMain((process.argv[1] = ${JSON.stringify(resolve(file))}))`
}
