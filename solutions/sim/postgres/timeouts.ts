/**
 * The server would measure its timeouts in real time. So `statement_timeout` becomes the custom setting
 * `sim.statement_timeout`, which the server stores with the usual scopes but doesn't enforce. The simulator enforces it.
 */

/** The settings, with PostgreSQL's defaults. */
export const TIMEOUTS = {
  statement_timeout: '0',
  lock_timeout: '0',
  deadlock_timeout: '1s',
  idle_in_transaction_session_timeout: '0',
  idle_session_timeout: '0',
  transaction_timeout: '0',
} as const

/** The name of a timeout setting. */
export type Timeout = keyof typeof TIMEOUTS

const UNITS_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 }

/** Whether a lowercase name is that of a timeout. */
export function isTimeout(name: string): name is Timeout {
  return Object.hasOwn(TIMEOUTS, name)
}

/** Reads a value such as `500` or `2s`. Zero disables a timeout, so it gives `Infinity`. Undefined if the value is invalid. */
export function parseTimeoutMs(value: string): number | undefined {
  const [, amount, unit = 'ms'] = /^(\d+(?:\.\d*)?|\.\d+) *(us|ms|s|min|h|d)?$/.exec(value.trim()) ?? []
  return amount === undefined ? undefined : Math.round(Number(amount) * (UNITS_MS[unit] ?? 1)) || Infinity
}
