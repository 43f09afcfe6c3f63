/** A correction makes one of the engine's commands answer as Redis does. `test/sim/integration/redis.test.ts` compares the two. */
import { type CommandDefinition, RedisResult, RedisValue } from 'js-redis-server/core'

/** The database, session and server on which a command runs. */
export type Context = Parameters<CommandDefinition['execute']>[1]
type Result = ReturnType<CommandDefinition['execute']>

/** A command that is about to run. Its arity is right, and nothing else has been checked. */
export interface Call {
  readonly name: string
  /** The arguments, with one character per byte. */
  readonly words: readonly string[]
  readonly context: Context
  /** Runs the engine's own command, by default this one. Throws a `RedisCommandError` for an error reply. */
  run(words?: readonly string[], name?: string): Result
  /** Checks the arguments as `run` does. Returns them in the engine's form, with the function that takes them. */
  parse(): { readonly args: unknown; readonly execute: CommandDefinition['execute'] }
}

/** Returns the reply, or `undefined` to leave the command to the engine. */
export type Correction = (call: Call) => Result | undefined

/** Gives the same correction to several commands, whose names are separated by spaces. */
export function forAll(names: string, correction: Correction): Record<string, Correction> {
  return Object.fromEntries(names.split(' ').map((name) => [name, correction]))
}

/** Whether the first argument names no key. */
export function isMissing({ words, context }: Call): boolean {
  return context.db.getType(encodeWord(words[0])) === null
}

/** Encodes a word that has one character per byte. */
export function encodeWord(word = ''): Buffer {
  return Buffer.from(word, 'latin1')
}

/** Returns `value` as a command's result. */
export function integerReply(value: number): RedisResult {
  return RedisResult.create(RedisValue.integer(value))
}

/** Returns the reply of a command that doesn't block. Throws a `TypeError` for any other. */
export function replyOf(result: Result): RedisValue {
  if (result instanceof RedisResult) return result.value
  throw new TypeError('js-redis-server answered a synchronous command asynchronously')
}

/** Returns the value of an integer reply, or `NaN`. */
export function numberOf(result: Result): number {
  const value = replyOf(result)
  return value.kind === 'integer' ? Number(value.value) : Number.NaN
}

/** Returns the elements of an array, and none for any other reply. */
export function itemsOf(value: RedisValue | undefined): readonly RedisValue[] {
  return value?.kind === 'array' ? value.items : []
}

/** Returns a bulk string with one character per byte, and an empty string for any other reply. */
export function textOf(value: RedisValue | undefined): string {
  return value?.kind === 'bulk-string' ? (value.value?.toString('latin1') ?? '') : ''
}
