/**
 * Importing this module ends the process on a Node that is too old. A node's program imports it first, so that no other
 * module runs there, and the data stays as it is.
 */

/** A bundled program has no package.json, so this repeats its `engines`. */
const NODE_MAJOR_MIN = 26

/** This is `EXIT.usage`, after which systemd doesn't restart the node. Importing it would run other modules first. */
const EXIT_CODE = 2

if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR_MIN) {
  console.error(
    `This version of Quorum needs Node ${NODE_MAJOR_MIN} or later, but this is Node ${process.versions.node}.`,
  )
  process.exit(EXIT_CODE)
}
