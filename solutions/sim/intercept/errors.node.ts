/** Errors with the fields that Node gives them. */
import { getSystemErrorMap } from 'node:util'
import { systemError } from '#sim/tcp'

const ERROR_NUMBERS: ReadonlyMap<string, number> = new Map(
  Array.from(getSystemErrorMap(), ([errno, [code]]) => [code, errno]),
)

/** Adds `errno`, which depends on the platform, to an error of the simulated network. */
export function withErrno(error: NodeJS.ErrnoException): Error {
  return Object.assign(error, {
    errno: ERROR_NUMBERS.get(error.code === 'ENOTFOUND' ? 'EAI_NONAME' : String(error.code)),
  })
}

/** Returns the error of a failed system call. */
export function nodeError(syscall: string, code: string, subject?: string): Error {
  return withErrno(systemError(syscall, code, subject))
}
