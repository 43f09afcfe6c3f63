/** Runs the commands that a diagram shows on our minikv's store. */
import { parseCommand } from '#minikv/command'
import { Store } from '#minikv/store'

/** Applies lines such as `SET n 5` to an empty store, and returns the key's value. */
export function valueAfter(lines: readonly string[], key: string): string | null {
  const store = new Store()
  for (const line of lines) {
    const command = parseCommand(line.split(' '), '')
    if (!('name' in command)) throw new Error(`"${line}" is not a command for the store`)
    store.apply(command)
  }
  const reply = store.apply({ name: 'GET', key })
  return reply.type === 'bulk' ? reply.value : null
}
