/** A short scene for each stage of minikv, which ends that chapter's demo. The scenes run in the checks' simulator. */
import type { Client } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { DIR, SERVER_ARGS } from '#minikv-checks/harness/program.node'
import { errorCode } from '#minikv-checks/harness/reply'

/** A scene prints what it does, and the program's replies. */
export type Scene = (lab: Lab, print: (line: string) => void) => Promise<void>

/** The first members of a cluster. */
const MEMBERS: readonly string[] = ['a', 'b', 'c']
/** The hosts of every scene. A scene with one node uses the first. */
export const HOSTS: readonly string[] = [...MEMBERS, 'd']

const COMMAND_WIDTH = 24
const WAIT_MS_MAX = 5_000
const POLL_MS = 50
const SMALL_LOG = ['--log-bytes', '2000']

/** The scenes of stages 1 to 7. */
export const SCENES: readonly Scene[] = [
  async (lab, print) => {
    await typeAtPrompt(lab, print, [], ['SET seat:12 ada', 'GET seat:12', 'INCR sold', 'INCR seat:12'])
  },
  async (lab, print) => {
    await typeAtPrompt(lab, print, ['--dir', DIR], ['SET seat:12 ada', 'INCR sold'])
    lab.program().powerFailure({ loseAll: true })
    print('The power fails, and the program starts again.')
    await typeAtPrompt(lab, print, ['--dir', DIR], ['GET seat:12', 'INCR sold'])
  },
  async (lab, print) => {
    const client = await startServer(lab)
    const reply = client.expectReply(['SET', 'seat:12', 'ada'])
    for (const piece of ['*3\r\n$3\r\nSET\r\n$7\r\nsea', 't:12\r\n$3\r\nada\r\n']) {
      print(`A client sends ${JSON.stringify(piece)}`)
      client.write(piece)
      await lab.sleep(POLL_MS)
    }
    print(row('SET seat:12 ada', await reply))
    print('Another client connects.')
    await send(lab.connect(), print, 'GET seat:12')
  },
  async (lab, print) => {
    const client = await startServer(lab)
    await send(client, print, 'SET seat:12 ada')
    lab.program().disk.failWrites(Number.POSITIVE_INFINITY)
    print('The disk is full. The client keeps its connection.')
    await send(client, print, 'SET seat:13 ben')
    await send(client, print, 'GET seat:12')
    lab.program().disk.failWrites(0)
    print('The disk has space again.')
    await lab.sleep(2_000)
    await send(client, print, 'SET seat:13 ben')
  },
  async (lab, print) => {
    const leader = await startCluster(lab, print)
    await send(lab.connect(leader), print, 'SET seat:12 ada')
    lab.program(leader).kill()
    print(`${leader} is killed with kill -9.`)
    await send(lab.connect(await findLeader(lab, print)), print, 'GET seat:12')
  },
  async (lab, print) => {
    const leader = await startCluster(lab, print)
    const follower = MEMBERS.find((host) => host !== leader)
    const client = lab.connect(follower)
    print(`A client connects to the follower ${follower}.`)
    await send(client, print, 'INCR sold')
    const reply = client.send('INCR', 'sold')
    await lab.until(() => lab.program(leader).disk.pendingSyncs > 0, POLL_MS)
    lab.program(leader).kill()
    print(`${leader} is killed in the middle of the next INCR, and ${follower} retries it.`)
    print(row('INCR sold', await reply))
    await send(client, print, 'GET sold')
  },
  async (lab, print) => {
    await startCluster(lab, () => {}, SMALL_LOG)
    const client = lab.connect('a')
    for (let count = 0; count < 100; count++) await client.send('INCR', 'sold')
    print(`a, b and c run with ${SMALL_LOG.join(' ')}, and have applied 100 INCRs.`)
    lab.program('c').kill()
    print('c is lost, with its disk.')
    await changeMembers(lab, print, 'MEMBER REMOVE c')
    await startNode(lab, 'd', ['a', 'b', 'd'], [...SMALL_LOG, '--join'])
    print('d starts with an empty directory, and needs a snapshot to catch up.')
    await changeMembers(lab, print, 'MEMBER ADD d=d:6501')
    lab.program('a').kill()
    print('a is killed too. b and d are a majority, and a client asks d.')
    await lab.sleep(WAIT_MS_MAX)
    await send(lab.connect('d'), print, 'INCR sold')
  },
]

/** Repeats the command at the leader while it returns `NOTDONE`, as an operator would. */
async function changeMembers(lab: Lab, print: (line: string) => void, command: string): Promise<void> {
  let reply = ''
  for (let attempt = 0; attempt < 10 && (reply === '' || errorCode(reply) === 'NOTDONE'); attempt++) {
    await lab.sleep(1_000)
    reply = await lab.connect(await findLeader(lab, () => {})).send(...command.split(' '))
  }
  print(row(command, reply))
}

function row(command: string, reply: string): string {
  return `  ${command.padEnd(COMMAND_WIDTH)}${reply}`
}

async function send(client: Client, print: (line: string) => void, command: string): Promise<void> {
  print(row(command, await client.send(...command.split(' '))))
}

async function typeAtPrompt(
  lab: Lab,
  print: (line: string) => void,
  args: readonly string[],
  commands: readonly string[],
): Promise<void> {
  const life = await lab.program().start(args)
  for (const command of commands) {
    const start = life.stdout.length
    life.input(`${command}\n`)
    await lab.until(() => life.stdout.includes('\n', start), WAIT_MS_MAX)
    print(row(command, life.stdout.slice(start).trim()))
  }
}

async function startServer(lab: Lab): Promise<Client> {
  await lab.program().start(SERVER_ARGS)
  await lab.listening()
  return lab.connect()
}

async function startNode(lab: Lab, host: string, members: readonly string[], flags: readonly string[]): Promise<void> {
  const peers = members.map((member) => `${member}=${member}:6501`).join(',')
  await lab.program(host).start([...SERVER_ARGS, '--id', host, '--peers', peers, ...flags])
}

async function startCluster(lab: Lab, print: (line: string) => void, flags: readonly string[] = []): Promise<string> {
  for (const host of MEMBERS) await startNode(lab, host, MEMBERS, flags)
  await lab.sleep(WAIT_MS_MAX)
  return findLeader(lab, print)
}

async function findLeader(lab: Lab, print: (line: string) => void): Promise<string> {
  const clients = HOSTS.filter((host) => lab.program(host).isRunning).map((host) => [host, lab.connect(host)] as const)
  for (let waitedMs = 0; waitedMs <= WAIT_MS_MAX; waitedMs += POLL_MS) {
    for (const [host, client] of clients) {
      const info = await client.send('INFO')
      if (!/\brole:leader\b/.test(info)) continue
      print(`${host} is the leader in term ${/\bterm:(\d+)/.exec(info)?.[1]}.`)
      return host
    }
    await lab.sleep(POLL_MS)
  }
  return lab.fail('a majority elects a leader', 'No node became the leader.')
}
