/** Edge cases of exercise 10.1, and a property test with certificates whose validity is known by construction. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { identityOf, mayJoin } from '#production/identity'
import { checkProperty } from '../harness/property.ts'

const provenBy = (...uris: readonly string[]) => identityOf({ uris, fromMs: 0, untilMs: 9_000 }, 5_000)
const ALLOWED = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_'

test('a name may contain each allowed character at any position, and no other character', () => {
  const ascii = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code))
  for (const character of [...ascii, ...'é\u017f\u212a\u0663\u00a0\u2028']) {
    for (const word of [`${character}ab`, `a${character}b`, `ab${character}`]) {
      for (const kind of ['node', 'user']) {
        for (const [cluster, name] of [[word, 'a'] as const, ['blue', word]]) {
          const uri = `spiffe://${cluster}/${kind}/${name}`
          const [found, isValid] = [provenBy(uri), ALLOWED.includes(character)]
          if (isValid ? found?.cluster !== cluster || found?.name !== name : found !== undefined)
            expect(found, `the identity for the URI ${JSON.stringify(uri)}`).toEqual(
              isValid ? { cluster, kind, name } : undefined,
            )
        }
      }
    }
  }
})

test('a second URI makes a certificate invalid, even if it is empty or the same', () => {
  const uri = 'spiffe://blue/node/a'
  for (const uris of [[uri, uri], [uri, ''], ['', uri], [uri, uri, uri], ['']])
    expect(provenBy(...uris), `the identity for the URIs ${JSON.stringify(uris)}`).toBeUndefined()
})

test('identityOf returns an identity exactly if the time and every part of the URI are valid', () => {
  const part = (valid: readonly string[], invalid: readonly string[]) =>
    fc.oneof(
      { weight: 8, arbitrary: fc.constantFrom(...valid).map((text) => ({ text, isValid: true })) },
      { weight: 1, arbitrary: fc.constantFrom(...invalid).map((text) => ({ text, isValid: false })) },
    )
  const name = part(
    ['a', 'Blue', 'node', 'user', '0', 'a..b', 'spiffe', 'x'.repeat(200)],
    ['', '/a', 'a/', 'a/b', 'a%2e'],
  )
  const schemes = [
    'spiffe:/',
    'spiffe:',
    'spiffes://',
    'spiffy://',
    'xspiffe://',
    ' spiffe://',
    '\nspiffe://',
    '//',
    '',
  ]
  const example = fc.record({
    parts: fc.tuple(
      part(['spiffe://'], schemes),
      name,
      part(['node', 'user'], ['', 'Node', 'users', 'xnode', 'admin']),
      name,
    ),
    fromMs: fc.constantFrom(0, 1_500, 1.8e12),
    lastsMs: fc.constantFrom(0, 1, 7_776_000_000),
    moment: fc.constantFrom('before', 'first', 'first', 'last', 'last', 'after'),
  })
  return checkProperty(example, 600, async ({ parts, fromMs, lastsMs, moment }, story) => {
    const [scheme, cluster = '', kind, name] = parts.map(({ text }) => text)
    if (scheme === 'spiffe:/' && cluster.startsWith('/')) return // together they are valid
    const [uri, untilMs] = [`${scheme}${cluster}/${kind}/${name}`, fromMs + lastsMs]
    const nowMs = { before: fromMs - 1, first: fromMs, last: untilMs, after: untilMs + 1 }[moment]
    story.record(`${JSON.stringify(uri)} is valid from ${fromMs} to ${untilMs}, and the time is ${nowMs}`)
    const isValid = parts.every(({ isValid }) => isValid) && (moment === 'first' || moment === 'last')
    expect(identityOf({ uris: [uri], fromMs, untilMs }, nowMs), 'the identity').toEqual(
      isValid ? { cluster, kind, name } : undefined,
    )
  })
})

test('mayJoin compares whole names exactly, in every combination', () => {
  const [clusters, names] = ['blue Blue bluea'.split(' '), 'a A aa b'.split(' ')]
  const hellos = clusters.flatMap((cluster) => names.map((from) => ({ cluster, from })))
  for (const { cluster, from: name } of hellos) {
    for (const kind of ['node', 'user'] as const) {
      for (const hello of hellos) {
        for (const dialled of [undefined, ...names]) {
          const isRight =
            kind === 'node' && cluster === hello.cluster && name === hello.from && name === (dialled ?? name)
          const found = mayJoin({ cluster, kind, name }, hello, dialled)
          if (found === isRight) continue
          const claim = `claims to be ${hello.from} of ${hello.cluster}, and ${dialled ?? 'no node'} was dialled`
          expect(found, `\`mayJoin\` if the ${kind} ${name} of ${cluster} ${claim}`).toBe(isRight)
        }
      }
    }
  }
})
