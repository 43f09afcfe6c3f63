/** The errors of `node:fs`, with Node's codes and fields. */
import { getSystemErrorMap } from 'node:util'
import { show } from '#sim/options'

const SYSTEM_ERRORS = new Map(Array.from(getSystemErrorMap(), ([errno, [code, text]]) => [code, { errno, text }]))

/** The subject of an error: the system call, and the paths that it was given. */
export type Call = readonly [syscall: string, path?: string | undefined, dest?: string]

/** Returns the error of a failed system call. */
export function fileError(code: string, [syscall, path, dest]: Call, reason?: string): Error {
  const { errno, text } = SYSTEM_ERRORS.get(code) ?? {}
  const paths = `${path === undefined ? '' : ` '${path}'`}${dest === undefined ? '' : ` -> '${dest}'`}`
  const error = new Error(`${code}: ${reason ?? text}, ${syscall}${paths}`)
  return Object.assign(error, { errno, code, syscall }, path !== undefined && { path }, dest !== undefined && { dest })
}

/** Returns the error for a function that the disk lacks. */
export function notSimulated(method: string, path?: string): Error {
  return fileError('ENOSYS', [method, path], `the simulated disk of sim.process does not support ${method}`)
}

/** Returns `ERR_INVALID_ARG_TYPE`. `wanted` follows the words "must be". */
export function invalidType(name: string, wanted: string, value: unknown): Error {
  const error = new TypeError(`The "${name}" argument must be ${wanted}. Received ${show(value)}`)
  return Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' })
}

/** Returns `ERR_INVALID_ARG_VALUE`. */
export function invalidValue(name: string, value: unknown, reason = 'is invalid'): Error {
  const error = new TypeError(`The argument '${name}' ${reason}. Received ${show(value)}`)
  return Object.assign(error, { code: 'ERR_INVALID_ARG_VALUE' })
}

/** Returns `value` if it is an integer from `least` to `most`. */
export function checkedInteger(value: unknown, name: string, least: number, most = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value)
  if (Number.isInteger(value) && value >= least && value <= most) return value
  const range = `It must be an integer >= ${least} && <= ${most}. Received ${value}`
  throw Object.assign(new RangeError(`The value of "${name}" is out of range. ${range}`), { code: 'ERR_OUT_OF_RANGE' })
}
