/**
 * Logarithm and exponential functions that return identical bits on every platform.
 *
 * The language allows `Math.log`, `Math.exp`, `Math.cos` and `**` to differ in the last digit between engines, and
 * between versions of one engine. In a simulation, the last digit can decide which message arrives first, and the runs
 * diverge from there. IEEE 754 specifies addition, multiplication, division and square root to the last bit, so
 * functions built from them are portable.
 */

/**
 * Returns the natural logarithm, with a relative error of about 2^-52. Returns `-Infinity` for 0 and `NaN` for negative
 * x.
 *
 * The function splits x into m * 2^e, with m close to 1, and then sums the series ln m = 2 (s + s^3 / 3 + s^5 / 5 +
 * ...), where s = (m - 1) / (m + 1).
 */
export function ln(x: number): number {
  if (!(x > 0) || x === Infinity) return x === 0 ? -Infinity : x === Infinity ? x : Number.NaN
  let mantissa = x
  let exponent = 0
  for (; mantissa >= Math.SQRT2; exponent++) mantissa /= 2
  for (; mantissa < Math.SQRT2 / 2; exponent--) mantissa *= 2
  const s = (mantissa - 1) / (mantissa + 1) // at most 0.172, so that 12 terms are enough
  const square = s * s
  let sum = 0
  for (let power = 23; power > 1; power -= 2) sum = (sum + 1 / power) * square
  return exponent * Math.LN2 + 2 * s * (1 + sum)
}

/**
 * Returns e^x, with a relative error of about 2^-52. Beyond ±1 the error grows with x, to about 2^-43 at ±700.
 *
 * The function splits x into k ln 2 + r, with r close to 0, and then sums the series e^r = 1 + r + r^2 / 2! + r^3 / 3!
 * + ...
 */
export function exp(x: number): number {
  if (Number.isNaN(x)) return x
  if (x > 709.782712893384) return Infinity
  if (x < -745.2) return 0
  const doublings = Math.round(x / Math.LN2)
  const rest = x - doublings * Math.LN2 // at most 0.347, so that 16 terms are enough
  let power = 1
  for (let n = 16; n > 0; n--) power = 1 + (power * rest) / n
  for (let n = doublings; n > 0; n--) power *= 2
  for (let n = doublings; n < 0; n++) power /= 2
  return power
}
