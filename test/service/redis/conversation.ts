/** Short forms for tests that talk to a `RespClient`. */
import type { Outcome } from '#key-value-service/service'
import type { RespClient } from './redis-client.ts'

export const NOT_DONE: Outcome = { kind: 'not done', reason: 'no leader' }
export const PERHAPS_DONE: Outcome = { kind: 'perhaps done', reason: 'no answer' }

/** Sends inline commands, settles all operations, and returns the replies with `|` between their lines. */
export async function ask(client: RespClient, ...lines: readonly string[]): Promise<string> {
  client.sendBytes(Buffer.from(lines.map((line) => `${line}\r\n`).join(''), 'latin1'))
  return (await client.settle()).replace(/\r\n$/, '').replaceAll('\r\n', '|')
}

/** Sends one command as an array, which has no limit on its line length, and returns its reply as `ask` does. */
export function call(client: RespClient, args: readonly string[]): Promise<string> {
  const parts = args.map((arg) => `$${arg.length}\r\n${arg}\r\n`)
  client.sendBytes(Buffer.from(`*${args.length}\r\n${parts.join('')}`, 'latin1'))
  return ask(client)
}

export function times<T>(length: number, item: T): readonly T[] {
  return Array.from({ length }, () => item)
}
