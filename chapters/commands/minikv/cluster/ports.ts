/** Tests and chooses loopback ports for the nodes of a cluster. */
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Below the ports that systems give to outgoing connections, one of which could take the port of a node that is down. */
const RANGE = [20_000, 32_000] as const
const ATTEMPTS_MAX = 100

/** Returns why a server can't listen on the port, or `undefined` if it can. */
export async function problemWithPort(port: number): Promise<string | undefined> {
  const server = createServer()
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException // what `listen` throws and emits
    return code === 'EADDRINUSE' ? 'is in use, perhaps by another minikv' : `cannot be opened (${code})`
  }
  await once(server.close(), 'close')
  return undefined
}

/** Returns a free port that is not in `chosen`, and adds it there. */
export async function choosePort(chosen: Set<number>): Promise<number> {
  let problem = ''
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = randomInt(...RANGE)
    if (chosen.has(port)) continue
    chosen.add(port)
    const found = await problemWithPort(port)
    if (found === undefined) return port
    problem = `${port} ${found}`
  }
  throw new Error(`No free port was found from ${RANGE.join(' to ')}. For example, ${problem}.`)
}
