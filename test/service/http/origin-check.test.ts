/** Detection of cross-site requests. The Fetch standard and Fetch Metadata (W3C) define what browsers send. */
import { expect, test } from 'vitest'
import { checkOrigin } from '#key-value-service/http/origin-check'

const requests: readonly (readonly [
  name: string,
  isTaken: boolean,
  headers: Record<string, string>,
  method?: string,
])[] = [
  ['a program', true, { host: '127.0.0.1:8380' }],
  ['a program that uses the name localhost', true, { host: 'localhost:8380' }],
  ['a program, over IPv6', true, { host: '[::1]:8380' }],
  ['a program that uses the server’s listen name', true, { host: 'node-a:8380' }],
  ['a program that uses that name in uppercase', true, { host: 'NODE-A:8380' }],
  ['a program that uses that name without a port', true, { host: 'node-a' }],
  ['a program that uses another address of the machine, without a port', true, { host: '192.168.10.200' }],
  ['a program that uses an IPv4-mapped IPv6 address', true, { host: '[::ffff:10.0.0.1]:8380' }],
  ['an HTTP/1.0 load balancer that sends no Host header', true, {}],
  ['the page of this server', true, { host: 'localhost:8380', origin: 'http://localhost:8380' }, 'PUT'],
  ['a script of that page', true, { host: 'localhost:8380', 'sec-fetch-site': 'same-origin' }, 'PUT'],
  ['a user who types the address', true, { host: 'localhost:8380', 'sec-fetch-site': 'none' }],
  [
    'a user who follows a link',
    true,
    { host: 'localhost:8380', 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' },
  ],
  ['a site whose name resolves to this server', false, { host: 'evil.example:8380' }],
  ['a site whose name starts with an IP address', false, { host: '127.0.0.1.evil.example' }],
  ['a site whose name contains localhost', false, { host: 'evil.localhost.example' }],
  ['a site whose name ends with localhost', false, { host: 'notlocalhost' }],
  ['a site whose name starts with the listen name', false, { host: 'node-a.evil.example' }],
  ['a site whose name ends with the listen name', false, { host: 'evil.node-a:8380' }],
  ['a rebound site that names itself as the origin', false, { host: 'evil.example', origin: 'http://evil.example' }],
  ['a page whose port starts with this port', false, { host: 'localhost:838', origin: 'http://localhost:8380' }],
  ['a page that was loaded over HTTPS', false, { host: 'localhost:8380', origin: 'https://localhost:8380' }],
  ['a page of another site', false, { host: '127.0.0.1:8380', origin: 'https://evil.example' }, 'PUT'],
  ['a page on another port', false, { host: 'localhost:8380', origin: 'http://localhost:3000' }],
  ['a page with an opaque origin', false, { host: 'localhost:8380', origin: 'null' }],
  [
    'a script on another port',
    false,
    { host: 'localhost:8380', 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' },
  ],
  [
    'a form of another site',
    false,
    { host: 'localhost:8380', 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' },
    'POST',
  ],
  ['a page that sends no Host header', false, { origin: 'https://evil.example' }, 'PUT'],
]

test.each(requests.map(([name, ...rest]) => [name, rest] as const))(
  'a request by %s',
  (_, [isAccepted, headers, method = 'GET']) => {
    expect(checkOrigin({ method, target: '/cluster', headers }, { listensAs: 'node-a' }) === undefined).toBe(isAccepted)
  },
)

test.each([{ host: 'node-a.lan:8380' }, { host: 'Node-A.LAN:8380', origin: 'http://Node-A.LAN:8380' }])(
  'a server whose --http name has mixed case accepts %j',
  (headers) => {
    expect(checkOrigin({ method: 'PUT', target: '/keys/a', headers }, { listensAs: 'Node-A.LAN' })).toBeUndefined()
  },
)

test.each([
  ['a program that uses the name in the certificate', true, { host: 'quorum.example:8380' }],
  ['the page of this server', true, { host: 'quorum.example', origin: 'https://quorum.example' }],
  ['a page that was loaded over plain HTTP', false, { host: 'quorum.example', origin: 'http://quorum.example' }],
  ['an image on another site', false, { host: 'quorum.example', 'sec-fetch-site': 'cross-site' }],
  ['a page of another site', false, { host: 'quorum.example', origin: 'https://evil.example' }],
])('an encrypted request by %s', (_, isAccepted, headers) => {
  const listener = { listensAs: '0.0.0.0', isEncrypted: true }
  expect(checkOrigin({ method: 'PUT', target: '/keys/a', headers }, listener) === undefined).toBe(isAccepted)
})
