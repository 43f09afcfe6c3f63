import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Certificate } from '#networking/certificate'
import { type Identity, identityOf, mayJoin } from '#production/identity'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'

const [FROM_MS, UNTIL_MS] = [1_000, 9_000]

/** Returns a certificate with these URIs that is valid from 1,000 to 9,000 ms. */
function certificate(...uris: readonly string[]): Certificate {
  return { uris, fromMs: FROM_MS, untilMs: UNTIL_MS }
}

/** Calls `identityOf`, and shows its arguments if the check fails. */
function identityAt(presented: Certificate, nowMs: number): Identity | undefined {
  showOnFailure(() => `Input: identityOf(${show(presented)}, ${nowMs})`)
  return identityOf(presented, nowMs)
}

/** Returns the identity that such a certificate proves while it is valid. */
const provenBy = (...uris: readonly string[]) => identityAt(certificate(...uris), 5_000)

/** Expects each URI to be rejected. The values are the reasons. */
function expectNone(uris: Readonly<Record<string, string>>): void {
  for (const [uri, reason] of Object.entries(uris))
    expect(provenBy(uri), `${JSON.stringify(uri)} must be rejected: ${reason}`).toBeUndefined()
}

describe('a certificate proves an identity', () => {
  test('of a node or a user, according to its URI', () => {
    expect(provenBy('spiffe://blue/node/a')).toEqual({ cluster: 'blue', kind: 'node', name: 'a' })
    expect(provenBy('spiffe://blue/user/ada')).toEqual({ cluster: 'blue', kind: 'user', name: 'ada' })
    const [cluster, name] = ['5d41402a', 'EU-west_1.b']
    const rule = 'names may contain letters, digits, dots, dashes and underscores'
    expect(provenBy(`spiffe://${cluster}/node/${name}`), rule).toEqual({ cluster, kind: 'node', name })
  })

  test('from fromMs to untilMs, inclusive', () => {
    const presented = certificate('spiffe://blue/node/a')
    expect(identityAt(presented, FROM_MS), 'the certificate is valid at exactly fromMs').toBeDefined()
    expect(identityAt(presented, UNTIL_MS), 'the certificate is valid at exactly untilMs').toBeDefined()
  })
})

describe('a certificate proves nothing', () => {
  test('before fromMs or after untilMs', () => {
    const presented = certificate('spiffe://blue/node/a')
    expect(identityAt(presented, FROM_MS - 1), 'the certificate is not valid 1 ms before fromMs').toBeUndefined()
    const rule = 'TLS does not check the time when a peer resumes a session'
    expect(identityAt(presented, UNTIL_MS + 1), `the certificate expired 1 ms ago, and ${rule}`).toBeUndefined()
  })

  test('unless it has exactly one URI', () => {
    const [node, user, site] = ['spiffe://blue/node/a', 'spiffe://blue/user/ada', 'https://example.com/']
    expect(provenBy(), 'the certificate has no URI').toBeUndefined()
    const both = 'a certificate with two identities is ambiguous'
    expect(provenBy(node, user), both).toBeUndefined()
    expect(provenBy(user, node), both).toBeUndefined()
    const one = 'a certificate with two URIs is ambiguous, even if only one of them is an identity'
    expect(provenBy(node, site), one).toBeUndefined()
    expect(provenBy(site, node), one).toBeUndefined()
  })

  test('if its URI contains more than an identity', () => {
    const comma = 'a URI that contains a comma is still one URI'
    expectNone({
      'spiffe://blue/user/ada,spiffe://blue/node/a': comma,
      'spiffe://blue/user/ada, URI:spiffe://blue/node/a': comma,
      'https://example.com/spiffe://blue/node/a': 'other text precedes the identity',
      'spiffe://blue/node/a/b': 'the path continues after the name',
    })
  })

  test('if its URI is an identity only after `URL` has normalized it', () => {
    expectNone({
      'spiffe://blue/user/../node/a': '`URL` resolves `..`, which turns it into node a',
      'spiffe://green@blue/node/a': '`URL` moves `green` out of the host, into the user name',
      'spiffe://blue:7001/node/a': '`URL` moves `7001` out of the hostname, into the port',
      'spiffe://blue/node/a?b': '`URL` moves `?b` out of the path, into the query',
      'spiffe://blue/node/a#b': '`URL` moves `#b` out of the path, into the fragment',
      'spiffe://blue/node/a\n': '`URL` strips the trailing line break',
    })
  })

  test('if a part of its URI is missing or invalid', () => {
    const letters = 'the only letters allowed in names are a-z and A-Z'
    expectNone({
      'https://blue/node/a': 'the scheme is `https`',
      'spiffe:///node/a': 'the cluster is missing',
      'spiffe://blue/a': 'the kind is missing',
      'spiffe://blue/node/': 'the name is missing',
      'spiffe://blue/nodes/a': 'the kind must be `node` or `user`, not `nodes`',
      'spiffe://blue/NODE/a': 'the kind must be `node` or `user`, not `NODE`',
      'spiffe://blue/node/%61': 'names cannot contain `%`',
      'spiffe://blue/node/\u0430': `this \u0430 is Cyrillic, and ${letters}`,
      'spiffe://gr\u00fcn/node/a': letters,
    })
  })
})

const nodeA: Identity = { cluster: 'blue', kind: 'node', name: 'a' }
const helloFrom = (from: string) => ({ cluster: 'blue', from })

/** Calls `mayJoin`, and shows its arguments if the check fails. */
function joins(...args: Parameters<typeof mayJoin>): boolean {
  showOnFailure(() => `Input: mayJoin(${args.map(show).join(', ')})`)
  return mayJoin(...args)
}

describe('mayJoin', () => {
  test('accepts a peer as the node that its certificate names', () => {
    expect(joins(nodeA, helloFrom('a')), 'an incoming connection from a').toBe(true)
    expect(joins(nodeA, helloFrom('a'), 'a'), 'an outgoing connection to a').toBe(true)
  })

  test('rejects a peer that claims to be another node', () => {
    expect(joins(nodeA, helloFrom('b')), 'the certificate names a, but the peer claims to be b').toBe(false)
    expect(joins(nodeA, helloFrom('b'), 'b'), 'b was dialled, but the certificate names a').toBe(false)
  })

  test('rejects a user, even one with a node’s name', () => {
    const user: Identity = { ...nodeA, kind: 'user' }
    expect(joins(user, helloFrom('a')), 'the certificate belongs to the user a, not the node a').toBe(false)
  })

  test('rejects a node of another cluster', () => {
    const rule = 'the cluster green has a node a too, and may share the CA'
    expect(joins({ ...nodeA, cluster: 'green' }, helloFrom('a')), rule).toBe(false)
  })

  test('rejects a node other than the one that was dialled', () => {
    const rule = 'b was dialled but a responded, so a’s votes would count as b’s'
    expect(joins(nodeA, helloFrom('a'), 'b'), rule).toBe(false)
  })

  test('rejects the dialled node if it claims another name', () => {
    const rule = 'b was dialled and has b’s certificate, but claims to be a, so its votes would count as a’s'
    expect(joins({ ...nodeA, name: 'b' }, helloFrom('a'), 'b'), rule).toBe(false)
  })
})

test('a peer joins only with a valid certificate whose only URI names that node', async () => {
  const word = fc.constantFrom('a', 'b', 'ada', 'blue', 'green')
  const uri = fc
    .tuple(fc.constantFrom('spiffe://', 'https://', ''), word, fc.constantFrom('/node/', '/user/', '/'), word)
    .map((parts) => parts.join(''))
  const uris = fc.array(fc.oneof(uri, fc.tuple(uri, uri).map(String)), { minLength: 1, maxLength: 2 })
  const name = fc.constantFrom('a', 'b')
  const visit = fc.record({
    uris: fc.oneof(
      uris,
      name.map((node) => [`spiffe://blue/node/${node}`]),
    ),
    from: name,
    dialled: fc.option(name, { nil: undefined }),
    nowMs: fc.constantFrom(5_000, 5_000, 5_000, UNTIL_MS + 1),
  })
  await checkProperty(visit, 1_000, async ({ uris, from, dialled, nowMs }, story) => {
    story.record(`a certificate for ${uris.join(' and ')} is valid until ${UNTIL_MS}, and the time is ${nowMs}`)
    story.record(`the peer claims to be node ${from} of blue, and ${dialled ?? 'no node'} was dialled`)
    const identity = identityOf(certificate(...uris), nowMs)
    const isAccepted = identity !== undefined && mayJoin(identity, helloFrom(from), dialled)
    const isThatNode = uris.length === 1 && uris[0] === `spiffe://blue/node/${from}`
    const isLegitimate = isThatNode && nowMs <= UNTIL_MS && (dialled ?? from) === from
    expect(
      isAccepted,
      isLegitimate ? 'a legitimate node was rejected' : 'a peer was accepted without proof that it is that node',
    ).toBe(isLegitimate)
  })
})
