/** Where a node reads its settings, which source takes precedence, and the errors for invalid values. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { exposureWarning } from '#key-value-service/process/logging.node'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'settings-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

const complete = {
  id: 'a',
  data: 'data',
  cluster: 'blue',
  members: 'a=10.0.0.1:7001,b=10.0.0.2:7001',
  listen: '10.0.0.1:6380',
}

/** Writes `node.json`, and loads it as a program in the same folder would. */
function read(saved: object | string | Uint8Array, environment: NodeJS.ProcessEnv = {}, args: readonly string[] = []) {
  const isText = typeof saved === 'string' || saved instanceof Uint8Array
  writeFileSync(join(folder, 'node.json'), isText ? saved : JSON.stringify(saved))
  const settings = new ConfigLoader()
  try {
    return settings.read(args, { environment, program: join(folder, 'node.mjs') })
  } catch (error) {
    throw settings.explain(error)
  }
}

test('a flag overrides the environment, and the environment overrides the file', () => {
  const all = { ...complete, listen: '10.0.0.1:1', http: '10.0.0.1:1', cluster: 'file' }
  const found = read(all, { QUORUM_LISTEN: '10.0.0.1:2', QUORUM_HTTP: '10.0.0.1:2' }, ['--http', '10.0.0.1:3'])
  expect(found).toMatchObject({ cluster: 'file', listen: { port: 2 }, http: { port: 3 } })
})

test('the environment can turn off a switch that the file turns on', () => {
  expect(read({ ...complete, leases: true }).leases).toBe(true)
  expect(read({ ...complete, leases: true }, { QUORUM_LEASES: 'false' }).leases).toBe(false)
  expect(read({ ...complete, leases: false }, {}, ['--leases']).leases).toBe(true)
})

test('an empty variable is ignored', () => {
  expect(read(complete, { QUORUM_LISTEN: '' }).listen.port).toBe(6380)
})

test('a path in the file is relative to the file, and a path in a variable to the working directory', () => {
  expect(read(complete).directory).toBe(join(folder, 'data'))
  expect(read(complete, { QUORUM_DATA: 'data' }).directory).toBe('data')
})

test('a node knows which data directory a variable overrides, so that it can look for data there', () => {
  expect(read(complete, { QUORUM_DATA: 'other' }).overriddenDirectory).toBe(join(folder, 'data'))
})

test('an unknown variable is reported, unless Kubernetes or the book sets it', () => {
  const settings = new ConfigLoader()
  const links = { QUORUM_SERVICE_HOST: '10.0.0.1', QUORUM_PORT_6380_TCP: 'tcp://10.0.0.1:6380', QUORUM_FOLDER: '/' }
  const args = Object.entries(complete).map(([name, value]) => `--${name}=${value}`)
  settings.read(args, { environment: { QUORUM_LISTN: '1', ...links }, program: undefined })
  expect(settings.unknown).toEqual(['QUORUM_LISTN'])
})

test.each([
  ['10.0.0.1', {}, 'a has no encryption and no users: anyone who can reach this machine can read and change all data'],
  ['10.0.0.1', { isEncrypted: true }, 'a has no users: anyone who can reach this machine can read and change all data'],
  [
    '10.0.0.1',
    { hasUsers: true },
    'a has no encryption: anyone who can reach its peer port 7001 can read and change all data without a token, and anyone on the network path can read all traffic, including tokens',
  ],
  ['10.0.0.1', { isEncrypted: true, hasUsers: true }, undefined],
  ['127.0.0.1', {}, undefined],
])('a node at %s with %j warns at startup only if it is exposed', (host, protection, warning) => {
  const address = `${host}:7001`
  expect(
    exposureWarning(read({ ...complete, members: `a=${address}`, listen: address }), {
      isEncrypted: false,
      hasUsers: false,
      ...protection,
    }),
  ).toBe(warning)
})

test('a program that is read from stdin has no settings file', () => {
  const read = () => new ConfigLoader().read([], { environment: {}, program: '-' })
  expect(read).toThrow('a node needs --id, --data, --cluster, --members, --listen')
})

const lines = JSON.stringify(complete, undefined, 2)
test.each([
  ['with CRLF', Buffer.from(lines.replaceAll('\n', '\r\n'))],
  ['with a byte-order mark', Buffer.from(`\uFEFF${lines}`)],
  ['as UTF-16', Buffer.from(`\uFEFF${lines}`, 'utf16le')],
  ['as big-endian UTF-16', Buffer.from(`\uFEFF${lines}`, 'utf16le').swap16()],
])('a file %s is read correctly', (_, bytes) => {
  expect(read(bytes)).toMatchObject({ id: 'a', cluster: 'blue' })
})

test('a file in UTF-16 without a byte order mark is rejected as invalid JSON', () => {
  expect(() => read(Buffer.from(lines, 'utf16le'))).toThrow('node.json, line 1: invalid JSON')
})

test.each([
  [{ ...complete, listen: '6380' }, {}, 'listen in FILE must have an address like 127.0.0.1:7001, got "6380"'],
  [complete, { QUORUM_LISTEN: '6380' }, 'QUORUM_LISTEN must have an address like 127.0.0.1:7001, got "6380"'],
  [complete, { QUORUM_LISTEN: '--id' }, 'QUORUM_LISTEN must have an address like 127.0.0.1:7001, got "--id"'],
  [complete, { QUORUM_ID: 'c' }, 'QUORUM_ID c is not one of the members a, b'],
  [complete, { QUORUM_LEASES: 'yes' }, 'QUORUM_LEASES must be true or false, not "yes"'],
  [complete, { QUORUM_LOG: 'xml' }, 'QUORUM_LOG must be text or json, not "xml"'],
  [{ ...complete, listen: ['6380'] }, {}, 'listen in FILE must be a string or a number, not ["6380"]'],
  [{ ...complete, listn: '6380' }, {}, 'FILE has the unknown setting "listn"; the settings are id, data'],
  [`${lines.slice(0, -2)},\n}`, {}, 'FILE, line 6: invalid JSON: remove the comma after the last setting'],
  ['{\r\n"shards": 4,\r\n"leases": true,\r\n"id": "ä",\r\n}', {}, 'FILE, line 4: invalid JSON: remove the comma'],
  ['{\n"shards": 4,\n"id": "a"\n"cluster": "blue"\n}', {}, 'FILE, line 4: invalid JSON: expected ","'],
  ['{\n"shards": 4\n}\n}', {}, 'FILE, line 4: invalid JSON: expected the end'],
  ['[]', {}, 'FILE, line 1: invalid JSON: expected "{"'],
  ['', {}, 'FILE, line 1: invalid JSON: expected "{", found the end of the input'],
  [complete, { QUORUM_SETTINGS: 'nowhere.json' }, "QUORUM_SETTINGS nowhere.json can't be read: ENOENT"],
])('the error for %j with %j names the problem and its source', (saved, environment, message) => {
  const expected = message.replace('FILE', join(folder, 'node.json'))
  expect(() => read(saved, environment)).toThrow(UsageError)
  expect(() => read(saved, environment)).toThrow(expected)
})

test.each([
  [`{\n'id': 'a'}`, 'line 2: invalid JSON: replace the single quotes'],
  [`{"id": 'a'}`, 'line 1: invalid JSON: replace the single quotes'],
  ['// ada’s node\n{}', 'line 1: invalid JSON: remove the comment'],
  ['{\n“id”: “a”}', 'line 2: invalid JSON: replace the curly quotes (“)'],
  ['{\n"id": "a”,\n"data": "d"}', 'line 2: invalid JSON: replace the curly quotes (”)'],
  ['{\n"id": "a"\n"data": "ada’s"\n}', 'line 3: invalid JSON: expected'],
])('the syntax error in %j names its cause', (text, message) => {
  expect(() => read(text)).toThrow(message)
})

test('an empty data setting does not make the settings folder a new store', () => {
  expect(() => read({ ...complete, data: '' })).toThrow(/^data in .*node\.json is empty/)
})

test.each(['\uFEFFQUORUM_DATA', 'QUORUM_DATA '])('the variable %j is not silently ignored', (name) => {
  expect(() => read(complete, { [name]: '/real' })).toThrow('has an invisible character in its name')
})

test('a node has the documented defaults, and each setting changes its own field', () => {
  const defaults = { founders: ['a', 'b'], mustExist: false, leases: false, playground: false, logsJson: false }
  expect(read(complete)).toMatchObject({ ...defaults, http: undefined, listenPeers: undefined })
  const saved = {
    founders: 'b, c',
    existing: true,
    log: 'json',
    'listen-peers': '0.0.0.0:1',
    release: 'false',
    'max-memory': 0,
  }
  expect(read({ ...complete, ...saved }, { QUORUM_LOG_BYTES: '100000' })).toMatchObject({
    ...{ ...defaults, founders: ['b', 'c'], mustExist: true, logsJson: true },
    ...{ listenPeers: { port: 1 }, release: 'false', maxMemoryBytes: 0, logBytesMin: 100_000 },
  })
  expect(() => read(complete, { QUORUM_LOG_BYTES: '99999' })).toThrow('at least 100000')
})

test('a named settings file replaces the one beside the program, and cannot name another', () => {
  const other = join(folder, 'other.json')
  writeFileSync(other, JSON.stringify({ ...complete, cluster: 'green' }))
  expect(read(complete, { QUORUM_SETTINGS: other }).cluster).toBe('green')
  expect(() => read({ ...complete, settings: other })).toThrow('unknown setting "settings"')
})

test.each(['listen', 'listen-peers', 'http', 'members'])('a node warns if only its %s address is exposed', (name) => {
  const local = { ...complete, members: 'a=127.0.0.1:1', listen: '127.0.0.1:2' }
  const config = read({ ...local, [name]: `${name === 'members' ? 'a=' : ''}0.0.0.0:3` })
  expect(exposureWarning(config, { isEncrypted: true, hasUsers: false })).toContain('has no users')
})

test.each([
  ['listens for peers on a loopback address', { 'listen-peers': '127.0.0.1:1' }, undefined],
  ['keeps its data in etcd', {}, { name: 'etcd', location: '10.0.0.9:2379' }],
])('a node with users that %s does not warn of its peer port', (_, flags, externalStore) => {
  const config = {
    ...read({ ...complete, members: 'a=10.0.0.1:1', ...flags }),
    ...(externalStore && { externalStore }),
  }
  expect(exposureWarning(config, { isEncrypted: false, hasUsers: true })).toBe(
    'a has no encryption: anyone on the network path can read all traffic, including tokens',
  )
})
