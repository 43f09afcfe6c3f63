/** What the programs in this folder share: the server's port, which is their first argument, and a small client. */
import { connectTo, parsePort } from '../../../chapters/commands/minikv/client/send.ts'
import { textOf } from '../../../chapters/commands/minikv/cluster/connection.ts'

process.on('uncaughtException', exitWith)

/** A port on which a server is listening. */
export const port: number = await findServer().catch(exitWith)

/** The arguments after the port. */
export const words: readonly string[] = process.argv.slice(3)

/** One connection. It never reconnects or retries. */
export interface Client {
  /** Resolves with the reply as text. */
  send(...command: string[]): Promise<string>
  /** Sends the commands in one write. */
  pipeline(commands: string[][]): Promise<string[]>
  close(): void
}

/** Opens a connection to the server. */
export async function connect(): Promise<Client> {
  const connection = await connectTo(port)
  return {
    send: async (...command) => textOf(await connection.send(...command)),
    pipeline: async (commands) => (await connection.pipeline(commands)).map(textOf),
    close: () => connection.close(),
  }
}

/** Opens the connections one at a time, because a system lets only so many wait for the server to accept them. */
export async function connectMany(count: number): Promise<readonly Client[]> {
  const clients: Client[] = []
  while (clients.length < count) clients.push(await connect())
  return clients
}

/** Sends one command on a connection of its own. */
export async function send(...command: string[]): Promise<string> {
  const client = await connect()
  return client.send(...command).finally(client.close)
}

async function findServer(): Promise<number> {
  const [word] = process.argv.slice(2)
  if (word === undefined) throw new Error('Add the port of your server to the command, such as 6401.')
  const probe = await connectTo(parsePort(word))
  probe.close()
  return Number(word)
}

/** Errors of the network are the reader's results here, and a stack trace would bury them. */
function exitWith(error: Error): never {
  console.error(error instanceof TypeError || error instanceof ReferenceError ? error : error.message)
  process.exit(1)
}
