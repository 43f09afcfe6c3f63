import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkProperty, letter, listed } from '../harness/property.ts'

async function failureOf(check: Promise<void>): Promise<Error> {
  const failure = await check.then(
    () => undefined,
    (error: unknown) => error,
  )
  return failure instanceof Error ? failure : expect.fail('the property must be violated')
}

const numbers = fc.array(fc.nat(20), { size: 'max', maxLength: 20 })

test('a property that holds is tested on the requested number of cases', async () => {
  let count = 0
  await checkProperty(numbers, 50, async () => {
    count++
  })
  expect(count).toBe(50)
})

test('a violated property reports the steps of the smallest case, and the command that reproduces it', async () => {
  const failure = await failureOf(
    checkProperty(numbers, 200, async (example, log) => {
      for (const number of example) {
        log.record(`add ${number}`)
        if (number % 2 === 1) log.goOnInTheSameTurn()
      }
      const sum = example.reduce((total, number) => total + number, 0)
      if (example.length > 2) throw new RangeError(`the sum is ${sum}`)
    }),
  )
  expect(failure.message).toMatch(
    /^RangeError: the sum is 0\nSmallest failing case:\n {2}1\. add 0\n {2}2\. add 0\n {2}3\. add 0\nrerun: SEED=\d+ npx vitest run --project book test\/tooling\/property\.test\.ts$/,
  )
  expect(failure.stack, 'the stack points to the violation').toContain('property.test.ts')
})

test('a step in the same turn as the previous one is marked', async () => {
  const failure = await failureOf(
    checkProperty(fc.constant(0), 1, async (_, log) => {
      log.record('send a')
      log.goOnInTheSameTurn()
      log.record('abort it')
      throw new Error('a is lost', { cause: new TypeError('deep down') })
    }),
  )
  expect(failure.message).toContain('  1. send a\n  2. in the same turn: abort it\n')
})

test('messages have short names, and lists of them are readable', () => {
  expect([0, 25, 26, 53].map(letter)).toEqual(['a', 'z', 'a2', 'b3'])
  expect([listed([]), listed(['a', 'b'])]).toEqual(['nothing', 'a, b'])
})
