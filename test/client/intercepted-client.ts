/** Lets a test act between the writes of a transaction that runs through the client library. */
import type { Client } from '#client/api'

/** Returns a client that waits for `action` before each `set`, also within `keepOpen`. */
export function beforeEachSet(client: Client, action: (key: string) => unknown): Client {
  const overrides: Pick<Client, 'set' | 'keepOpen'> = {
    async set(key, ...rest) {
      if (!String(key).includes(':running:')) await action(String(key)) // a timer announces a slow transaction
      return client.set(key, ...rest)
    },
    keepOpen: (work) => client.keepOpen((kept, closing) => work(beforeEachSet(kept, action), closing)),
  }
  return new Proxy(client, {
    get: (target, name) => Reflect.get(overrides, name) ?? Reflect.get(target, name)?.bind(target),
  })
}
