/** The verdicts on runs in which the hosts, ports or routes have different results. */
import { expect, test } from 'vitest'
import { calibrate } from '#sim/calm-run.node'
import { vacuousPass } from '#sim/coverage'
import type { Topology } from '#sim/faults/fault'
import { settingsOf } from '#sim/options'
import type { Entry } from '#sim/recording'
import { findDivergence } from '#sim/report/divergence'
import { formatExcerpt } from '#sim/report/format'
import type { Event } from '#sim/report/timeline'
import type { Outcome } from '#sim/run.node'
import { sharedModulesWarning } from '#sim/shared-modules'
import { coverageOf, exchange, failingSql, order, runOf, USE_OF_STORE, verdictOf } from './recorded-runs.ts'

const TOPOLOGY = { servers: ['shop', 'bank'], processes: ['shop'], nodes: ['db', 'cache'], clients: ['ada', 'ben'] }

const call = (from: string, to: string, status?: number) =>
  exchange(
    from,
    to,
    'GET /pay HTTP/1.1\r\n\r\n',
    status ? `HTTP/1.1 ${status} X\r\ncontent-length: 0\r\n\r\n` : undefined,
  )
const command = (from: string, to: string, key: string, answer: string) =>
  exchange(from, to, `*2\r\n$4\r\nINCR\r\n$${key.length}\r\n${key}\r\n`, `${answer}\r\n`)

/** `ada>shop:80` is an attempt that succeeds, and `ada!shop:80` one that fails. The host mail is not declared. */
function attemptsOf(text: string): Outcome['attempts'] {
  return text.split(' ').map((attempt) => {
    const [host = '', name = '', port] = attempt.split(/[>!:]/)
    const peer = name === 'mail' ? undefined : name.replace('localhost', host)
    return {
      host,
      peer,
      address: { host: name, port: Number(port) },
      problem: attempt.includes('!') ? 'no' : undefined,
    }
  })
}

/** Returns the verdict on the unreached addresses alone. */
function verdictOn(attempts: string, recording: Entry[], hosts: Partial<Topology> = {}): string {
  const { gaps } = coverageOf([{ attempts: attemptsOf(attempts), recording, topology: { ...TOPOLOGY, ...hosts } }])
  const unreached = gaps.filter(({ problem }) => problem.includes('never reached'))
  return vacuousPass(unreached) ? 'fails' : unreached.length > 0 ? 'warns' : 'passes'
}

test.each([
  ['fails', 'shop>bank:80 ada!bank:81'],
  ['fails', 'shop>bank:80 ada!bank:80'],
  ['passes', 'ben>bank:80 ada!bank:80'],
  ['warns', 'ben>bank:80 ada!bank:81'],
  ['warns', 'ada!localhost:80'],
  ['warns', 'ada!mail:80'],
  ['fails', 'ada!mail:6379'],
  ['passes', '(test)!bank:80'],
  ['fails', '(test)>bank:80 shop!bank:80'],
  ['passes', 'shop!bank:80 shop>bank:80'],
  ['fails', 'ada>bank:80 shop!bank:81'],
  ['fails', 'shop>db:6379 shop!bank:81'],
  ['warns', 'shop>bank:80 shop!bank:81'],
  ['warns', 'shop!localhost:81'],
  ['fails', 'shop!localhost:5432'],
  ['fails', 'shop>db:6379 shop!db:81'],
  ['fails', 'shop>db:6379 shop!mail:6379'],
  ['fails', 'shop!mail:3306 bank!mail:3306'],
  ['fails', 'shop!mail:3306 shop!mail:25'],
  ['fails', 'shop!mail:25 shop!mail:3306'],
  ['warns', 'bank!shop:81'],
  ['warns', 'bank!mail:3306'],
  ['fails', 'bank!mail:5432'],
  ['fails', 'bank!db:81'],
  ['warns', 'bank>cache:6379 bank!mail:6379'],
  ['fails', 'shop>db:6379 bank!mail:6379'],
  ['fails', 'bank>shop:80 bank!mail:8380'],
])('a simulation in which the process shop serves ada %s after %s', (verdict, attempts) => {
  expect(verdictOn(`ada>shop:80 ${attempts}`, order(200))).toBe(verdict)
})

const BOTH = 'ada>shop:80 ada>bank:80'
const BANK_FAILS = call('ada', 'bank', 500)

test.each<[string, string, string, Entry[], Partial<Topology>?]>([
  ['fails', 'no client gets a reply', `${BOTH} shop!mail:25`, order()],
  ['fails', 'only a server is served', `${BOTH} shop!mail:25`, [...order(), ...call('shop', 'bank', 200)]],
  ['fails', 'the clients get only 5xx, from another host', `${BOTH} shop!mail:25`, BANK_FAILS],
  ['warns', 'one of two clients is served', `${BOTH} shop!mail:25`, [...order(), ...call('ben', 'bank', 200)]],
  ['warns', "another host's route is broken", `${BOTH} shop!mail:25`, [...order(200), ...BANK_FAILS]],
  ['fails', 'one of its routes is broken', `${BOTH} shop!mail:25`, [...order(404), ...order(500, '/seats')]],
  ['warns', 'its route only rejects', `${BOTH} shop!mail:25`, order(404)],
  ['warns', 'the clients expect no reply', `${BOTH} shop>bank:80 shop!mail:25`, exchange('ada', 'shop', 'hello')],
  ['warns', 'only a server awaits a reply', `${BOTH} shop!mail:25`, call('shop', 'bank')],
  ['fails', 'only a server connects', 'shop>bank:80 ada!mail:25', []],
  ['fails', 'there are only stores', 'ada!mail:25', [], { servers: [], processes: [] }],
  ['warns', 'there are only clients', 'ada!mail:25', [], { servers: [], processes: [], nodes: [] }],
  ['fails', 'it is declared, and no client connects', 'bank!shop:80', []],
  ['warns', 'it is undeclared, and no client connects', 'bank!mail:25', []],
  ['warns', 'no store is declared', `${BOTH} bank!mail:6379`, order(200), { nodes: [] }],
  ['warns', 'a sim.server answers, and the other has accepted', `${BOTH} bank!mail:25`, BANK_FAILS],
  ['warns', 'a sim.server answers, and the other has connected', 'ada>bank:80 shop>db:6379 bank!mail:25', BANK_FAILS],
  ['fails', 'a sim.server answers, and the other is unused', 'ada>bank:80 bank!mail:25', BANK_FAILS],
  ['fails', 'a sim.server answers without a declared host', `${BOTH} bank!shop:81`, BANK_FAILS],
  ['fails', 'a sim.server answers without its store', `${BOTH} bank!mail:6379`, BANK_FAILS],
  ['fails', 'a sim.server only sends requests', `${BOTH} bank!mail:25`, [...order(500), ...call('bank', 'shop', 200)]],
])('a simulation with an unreached address %s if %s', (verdict, _, attempts, recording, hosts = {}) => {
  expect(verdictOn(attempts, recording, hosts)).toBe(verdict)
})

const crashes = (...times: number[]) => times.map((atMs) => Object({ kind: 'crash', host: 'shop', atMs }))
const UNKNOWN = "-ERR unknown command 'INCR'"
const BAD_KEY = command('shop', 'db', 'seat:ada', '-WRONGTYPE no')
const TWO_PROCESSES = { topology: { ...TOPOLOGY, processes: ['shop', 'bank'] } }

test.each<[string, string, Entry[], Partial<Outcome>?]>([
  ['warns', "a fake's route is broken", [...order(200), ...BANK_FAILS]],
  ['warns', 'only a fake replies, with 5xx', [...order(), ...BANK_FAILS]],
  ['fails', 'a fake and a process reply with 5xx', [...BANK_FAILS, ...order(500)]],
  ['fails', "the second client's route is broken", [...order(200), ...call('ben', 'shop', 500)]],
  ['fails', 'a 5xx follows a request without a reply', [...order(), ...order(500)]],
  ['fails', 'a 5xx precedes a request without a reply', [...order(500), ...order()]],
  ['passes', 'a route succeeds with another query', [...order(500, '/a?b'), ...order(200, '/a?c')]],
  ['fails', 'one resource of an API has only 503', [...order(503, '/api/v1/a'), ...order(200, '/api/v1/b')]],
  [
    'fails',
    'a route is broken, and a fake lacks a host',
    [...order(200), ...order(500, '/a')],
    { attempts: attemptsOf('bank!mail:25') },
  ],
  ['passes', 'a 5xx lies between two faults', [...order(200), ...order(500, '/a')], { hits: crashes(5, 50) }],
  ['fails', 'a 5xx precedes a fault, after a late start', order(500), { hits: crashes(11), originMs: 8 }],
  ['warns', 'the only reply follows a fault, after a late start', order(500), { hits: crashes(9), originMs: 8 }],
  ['passes', 'a later fault explains a missing reply', order(), { hits: crashes(50) }],
  ['passes', 'a statement fails after a fault', failingSql('delete from a'), { hits: crashes(5) }],
  ['passes', 'a read fails before the clients', failingSql('select a from b'), { originMs: 8, clientsStartMs: 11 }],
  ['warns', 'a read fails after the clients start', failingSql('select a from b'), { originMs: 8, clientsStartMs: 9 }],
  ['passes', 'a fake lacks a command', command('shop', 'bank', 'b', UNKNOWN)],
  ['fails', 'the second store lacks a command', command('ben', 'cache', 'b', UNKNOWN)],
  ['passes', 'a command fails in a fake', command('shop', 'bank', 'b', '-ERR no')],
  ['passes', "a client's command fails", command('ada', 'db', 'b', '-ERR no')],
  ['warns', "a fake's command fails", command('bank', 'cache', 'b', '-ERR no')],
  ['passes', 'a command succeeds for a similar key', [...BAD_KEY, ...command('shop', 'db', 'seat:ben', ':1')]],
  ['warns', 'one of two processes is only tried', [], { ...TWO_PROCESSES, attempts: attemptsOf('(test)!bank:80') }],
  ['passes', 'one process listens, and one connects', [], { ...TWO_PROCESSES, attempts: attemptsOf('bank>db:6379') }],
  ['passes', 'only a client uses a store', [], { recording: command('ben', 'cache', 'b', ':1') }],
  ['warns', 'only a check uses a store', [], { recording: command('(test)', 'db', 'b', ':1') }],
  [
    'warns',
    'a host starts a worker thread',
    [],
    { suspects: ['shop used the file system', 'bank used a worker thread'] },
  ],
  ['warns', 'a host starts a child process', [], { suspects: ['shop used a child process'] }],
  ['passes', 'a host uses real files', [], { suspects: ['shop used the file system'] }],
])('a simulation %s if %s', (verdict, _, recording, fields = {}) => {
  expect(verdictOf([{ topology: TOPOLOGY, recording: [...USE_OF_STORE, ...recording], ...fields }])).toBe(verdict)
})

test('the summary counts one answer for each request of a client or server, and lists idle hosts too', () => {
  const recording = [
    ...[...order(200), ...call('ben', 'shop', 200), ...call('(test)', 'shop', 200)],
    ...[...command('ada', 'db', 'a', ':1\r\n:2'), ...call('ada', 'bank')],
  ]
  expect(coverageOf([{ topology: TOPOLOGY, recording }]).summary.answered).toEqual({
    shop: 2,
    bank: 0,
    db: 1,
    cache: 0,
  })
})

test('replicas share an uncaught error, unless it comes from another place', () => {
  const uncaught = ['a.js:1', 'a.js:1', 'a.js:2'].map((place, at) => ({ host: `shop-${at}`, text: 'lost', place }))
  expect(coverageOf([{ uncaught }], { seed: 1 }).summary.exceptions).toEqual([
    { host: 'shop-0', text: 'lost, at a.js:1', seed: 1, runs: 1 },
    { host: 'shop-2', text: 'lost, at a.js:2', seed: 1, runs: 1 },
  ])
})

test.each([
  [{ shop1: 'a()', bank: 'b()', shop2: 'c()' }, 'servers shop1, shop2 share'],
  [{ 'shop-a': 'a()', 'shop-b': 'b()' }, 'servers shop-a, shop-b share'],
  [{ east: "a('east', 1)", west: 'a("west", 2)' }, 'servers east, west share'],
  [{ bank: 'a()', shop: "require('./shop')" }, 'that shop imports'],
  [{ bank: "a(import('node:net'))", shop: "import('./shop')" }, 'that shop imports'],
])('the servers %j get a warning with "%s"', (sources, text) => {
  expect(sharedModulesWarning(Object.entries(sources).map(([name, source]) => [name, Object(source)]))).toContain(text)
})

test('only the process that did not listen in the first run counts as a worker', async () => {
  const workers = new Set()
  await calibrate(Object({ settings: settingsOf({}), workers }), async () => runOf(TWO_PROCESSES))
  expect([...workers]).toEqual(['bank'])
})

test('the allowance for a warm-up does not excuse later calm runs that differ', async () => {
  let status = 200
  const experiment = Object({ settings: settingsOf({ allow: ['warm-up'] }), workers: new Set() })
  const { divergence } = await calibrate(experiment, async () => runOf({ recording: order(status++) }))
  expect(divergence?.violation.kind).toBe('nondeterminism')
})

test.each<Partial<Outcome>>([{ clientsEndMs: 101 }, { endMs: 201 }, { recording: order(200) }])(
  'a divergence names the suspects of either run, case %#',
  (fields) => {
    const divergence = findDivergence(runOf({ suspects: ['a file'] }), runOf({ suspects: ['a thread'], ...fields }))
    expect(divergence?.violation.seen).toContain('Likely cause: a file, and a thread')
  },
)

test.each<[string, object]>([
  ['a fault', { kind: 'fault', events: [{ kind: 'crash', host: 'shop' }] }],
  ['a lost reply', { kind: 'message', from: 'bank', to: 'shop', answers: 'GET', isLost: true }],
  ['a request without a reply', { kind: 'message', from: 'shop', to: 'bank', isUnanswered: true }],
])('around %s, a long timeline shows the affected host, and elsewhere each kind of SQL write', (_, landmark) => {
  const notes = (host: string, text: string, count = 1): Event[] =>
    Array(count).fill({ kind: 'note', atMs: 0, host, text })
  const landmarks = [
    ...notes('shop', '<before>'),
    ...notes('bank', 'other'),
    Object({ atMs: 0, text: '<landmark>', ...landmark }),
    ...notes('shop', '<after>'),
    ...['insert', 'delete', 'merge', 'select'].flatMap((verb) => notes('db', `#1 ${verb} <${verb}>`)),
    ...['ada', 'ada', 'ben'].flatMap((host) => notes(host, 'cannot connect to <mail>')),
  ]
  const excerpt = formatExcerpt(landmarks.flatMap((event) => [event, ...notes('bank', 'other', 25)])).join()
  expect(excerpt.match(/<\w+>/g)?.join('')).toBe('<before><landmark><after><insert><delete><merge><mail><mail>')
})
