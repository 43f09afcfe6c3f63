/** The experiments of stages 5 to 7, in which minikv is a cluster. */
import { join } from 'node:path'
import { expect } from 'vitest'
import { MINE, writeFiles } from '../../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../../chapters/commands/minikv/versions/program.ts'
import { Cluster } from './cluster.ts'
import { withRedisCli } from './one-server.ts'
import type { Snippet } from './pages.ts'
import type { Reader } from './reader.ts'

const DEMO = 'npm run chapter 5 mine'
const SEND = 'npm run minikv send'

/** Follows the words that say to stop the running cluster, and starts the next one. */
async function restart(reader: Reader, cluster: Cluster, words: string): Promise<Cluster> {
  await reader.read(words)
  await cluster.terminal.interrupt()
  return Cluster.start(reader)
}

/** Runs the demo, whose last scene must have this number. */
async function playsScenes(reader: Reader, count: number): Promise<void> {
  const output = await reader.run(DEMO, /\byour\b/i)
  expect(output.match(/^\d(?=\. .*\n-+$)/gm)?.at(-1), output).toBe(String(count))
}

export async function stage5(reader: Reader): Promise<void> {
  let cluster = await election(reader)
  await reader.open('05-raft/minikv-replication', 'step-5b-1')
  cluster = await restart(reader, cluster, 'Stop your cluster')
  const [set, ok] = [await reader.take('send'), await reader.take('OK')]
  const written = await cluster.withLeader(async ([leader]) => {
    expect(await cluster.send(set, leader), set.place).toBe(ok.text)
    return leader
  })
  await cluster.kill(await reader.take('kill'), written)
  const get = await reader.take('send')
  await cluster.withLeader(async ([successor]) => expect(await cluster.send(get, successor), get.place).toBe('(nil)'))

  await reader.open('05-raft/minikv-replication', 'step-5b-3')
  await playsScenes(reader, 3)
  await reader.open('05-raft/minikv-repair', 'step-5b-6')
  await playsScenes(reader, 4)
  await reader.open('05-raft/minikv-restarts', 'step-5c')
  await playsScenes(reader, 5)

  await reader.open('05-raft/minikv-restarts', 'step-5d')
  cluster = await restart(reader, cluster, 'Stop your cluster')
  const [incr, refusal] = [await reader.take('send'), await reader.take('NOTDONE')]
  await cluster.withLeader(async ([leader, ...followers]) => {
    expect(await cluster.send(incr, leader)).toMatch(/^\(integer\) \d$/)
    for (const id of followers) expect(await cluster.send(incr, id)).toContain(`(error) ${refusal.text}`)
  })

  await reader.open('05-raft/minikv-restarts', 'kill-the-leader')
  await killTheLeader(reader, await restart(reader, cluster, 'Stop your cluster'))
}

async function election(reader: Reader): Promise<Cluster> {
  const page = '05-raft/minikv-election'
  await reader.open(page, 'step-5a-4')
  await reader.read('stop your server')
  let cluster = await Cluster.start(reader)
  for (const id of 'abc') await cluster.terminal.shows(new RegExp(`^${id} is candidate in term (?!1$)`, 'm'))

  await reader.open(page, 'step-5a-5')
  cluster = await restart(reader, cluster, 'stop the cluster')
  await cluster.terminal.shows(/is follower in term [1-9]/) // only by adopting another node's term

  await reader.open(page, 'step-5a-6')
  await playsScenes(reader, 1)

  await reader.open(page, 'step-5a-7')
  cluster = await restart(reader, cluster, 'Stop your cluster')
  const kill = await reader.take('kill ')
  await cluster.kill(kill, (await cluster.names())[0])
  const [successor, last] = await cluster.names()
  await reader.read('Kill that one too')
  const from = cluster.terminal.output.length
  await cluster.kill(kill, successor)
  await cluster.terminal.shows(new RegExp(`(?:^${last} is candidate in term \\d+\n[^]*?){2}`, 'm'), from)
  return cluster
}

async function killTheLeader(reader: Reader, cluster: Cluster): Promise<void> {
  const [set, get] = [await reader.take(SEND), await reader.take(SEND)]
  const [redisSet, redisGet] = [await reader.take('redis-cli -p'), await reader.take('redis-cli -p')]
  await cluster.withLeader(async () => {
    await reader.run(set, 'OK')
    await reader.run(get, '"ada"')
    await withRedisCli(reader, redisSet, 'OK')
    await withRedisCli(reader, redisGet, 'ada')
  })
  const kill = await reader.take('kill -9')
  const killNode = async (id: string) => {
    const from = cluster.terminal.output.length
    await reader.run({ ...kill, text: kill.text.replace(/\d{4}/, cluster.pidOf(id) ?? '') }, '')
    await cluster.terminal.shows(new RegExp(`^${id} was killed by SIGKILL`, 'm'), from)
  }
  const askForSeat = () => cluster.withLeader((names) => reader.run(atNode(get, names[1] ?? ''), '"ada"'))
  await killNode((await cluster.names())[0])
  await askForSeat()

  await reader.read('kill the other two')
  for (const id of await cluster.names()) await killNode(id)
  await cluster.terminal.answers((await reader.take('start')).text, /^c started/m)
  await askForSeat()
  await reader.read('stop the cluster')
  await cluster.terminal.interrupt()
}

/** Puts a node's port in place of the page's example, which must be a node's port too. */
function atNode(command: Snippet, id: string): Snippet {
  return { ...command, text: command.text.replace(/\b640[1-3]\b/, String(6401 + 'abc'.indexOf(id))) }
}

export async function stage6(reader: Reader): Promise<void> {
  await reader.open('06-resilience/minikv', 'step-6a-2')
  await reader.read('Stop your cluster')
  let cluster = await Cluster.start(reader)
  const leader = await cluster.killFollowers(await reader.take('kill'))
  const overload = atNode(await reader.take('npx tsx'), leader)
  const [shed, late] = [await reader.take('NOTDONE'), await reader.take('UNCERTAIN')]
  await reader.run(overload, new RegExp(`^100 within \\d+ ms: ${shed.text} .*\n500 within \\d+ ms: ${late.text} .*$`))

  await reader.open('06-resilience/minikv', 'step-6c')
  cluster = await restart(reader, cluster, 'stop your cluster')
  await cluster.names()
  const stop = await reader.take('stop ')
  await cluster.terminal.answers(stop.text, new RegExp(`^${(await reader.take('a exited')).text}$`, 'm'))
  await reader.read('stop the cluster')
  await cluster.terminal.interrupt()
}

export async function stage7(reader: Reader): Promise<void> {
  await reader.open('07-key-value-service/index')
  const demo = await reader.take('npm run chapter 7 mine') // the page defers it until step 7d has passed
  await reader.open('07-key-value-service/minikv-end', 'replace')
  await reader.run(demo, /^Your minikv at stage 7.*INCR sold +\(integer\) 101$/ms)
  await reader.run('npm run minikv replace', /^Your minikv .*\nNothing was lost\./s)
  await reader.read('stop your cluster')
  const changed = await Cluster.start(reader)
  await changed.terminal.answers((await reader.take('add')).text, /^d is a member/m)
  await changed.terminal.answers((await reader.take('remove')).text, /^c is removed\. The nodes are a, b, d\./m)
  await reader.read('stop it')
  await changed.terminal.interrupt()
  reader.delete(await reader.take('.data/'))

  await reader.open('07-key-value-service/minikv-seat', 'step-7e')
  await reader.read('Stop your cluster')
  const start = await reader.take('npm run minikv cluster')
  let cluster = await Cluster.start(reader, start)
  for (let row = 0; row < 4; row++) {
    const [command, reply] = [await reader.take('send'), await reader.take('')]
    await cluster.withLeader(async () => expect(await cluster.send(command), command.place).toBe(reply.text))
  }

  await reader.open('07-key-value-service/minikv-seat', 'using-it')
  writeFiles(join(reader.clone.root, MINE), programAfter(reader.clone.root, '7e')) // `solve` leaves this step to the reader
  await reader.read('restart your cluster')
  await cluster.terminal.interrupt()
  cluster = await Cluster.start(reader, start)
  const [ada, ben] = [await reader.take('send'), await reader.take('send')]
  const replies = [(await reader.take('')).text, (await reader.take('')).text]
  await cluster.withLeader(async (_, isRepeat) => {
    if (isRepeat) await cluster.send({ ...ada, text: ada.text.replace(/SET (\S+).*/, 'DEL $1') })
    expect([await cluster.send(ada), await cluster.send(ben)], ada.place).toEqual(replies)
  })
  await reader.read('stop the cluster')
  await cluster.terminal.interrupt()
}
