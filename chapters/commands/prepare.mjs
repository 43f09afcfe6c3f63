/**
 * The `prepare` script. It is the only script that npm runs before it packs a dependency with a git URL, so it must do the
 * work of `prepack`. npm also runs it after `npm ci` and during `npm pack` in the book itself, and there it does nothing.
 *
 * This file is JavaScript, so that doing nothing doesn't load a compiler.
 */
import { realpathSync } from 'node:fs'

// With a git URL, --global is passed on to the install in npm's temporary clone. That installs no packages there, and
// replaces the global folder with a link to the clone, which is then deleted. Unless this script fails, that counts as a success.
const isGlobal = process.env.npm_config_global === 'true' || process.env.npm_config_location === 'global'
if (isGlobal && process.env._PACOTE_NO_PREPARE_ !== undefined) {
  console.error(
    "A global install from a git URL can't build this package. Run npm pack with that URL, and pass the file that it writes to npm install --global.",
  )
  process.exit(1)
}

/** The project in which npm was started. Other package managers don't set it, and run `prepack` themselves. */
const project = process.env.npm_config_local_prefix
if (project !== undefined && realpathSync(project) !== realpathSync(new URL('../..', import.meta.url))) {
  process.argv.splice(2, 0, 'chapters/commands/prepack.ts')
  await import('./launch.mjs')
}
