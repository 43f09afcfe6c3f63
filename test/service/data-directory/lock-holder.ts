/**
 * A helper process for the lock tests. It reads paths from stdin, and opens each as a data directory. It then prints
 * `open` and keeps the directory locked, or prints the error.
 */
import { createInterface } from 'node:readline'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'

process.setMaxListeners(0) // each lock adds an exit listener
console.log('ready')
for await (const path of createInterface({ input: process.stdin })) {
  await openDataDirectory(path, { cluster: 'blue', id: 'a', members: ['a'] }).then(
    () => console.log('open'),
    (error: Error) => console.log(error.message.replace(path, 'it')),
  )
}
process.exit()
