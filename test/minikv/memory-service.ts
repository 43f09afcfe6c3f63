/** A service for our minikv's prompt and server that needs no disk. */
import type { Command } from '#minikv/command'
import type { Service } from '#minikv/service'
import { Store } from '#minikv/store'

/** Each batch waits for `before`, and is then applied to a store in memory. */
export function memoryService(before: (commands: Command[]) => unknown = () => {}): Service {
  const store = new Store()
  return {
    info: 'up',
    run: () => new Promise(() => {}),
    async execute(commands) {
      await before(commands)
      return commands.map((command) => store.apply(command))
    },
  }
}
