/** Checkpoints 7d.1 and 7d.2: the members in `INFO`, and the form of the `MEMBER` command. */
import { peerOf } from '#minikv-checks/cluster/cluster.node'
import { boot, serve } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { SERVER_ARGS } from '#minikv-checks/harness/program.node'
import { type Command, errorCode, showCommand, showReply } from '#minikv-checks/harness/reply'
import { requireAgreement } from '#minikv-checks/members/operator.node'
import { expectEach, startServer } from '#minikv-checks/single/server.node'

const MALFORMED: readonly Command[] = [
  [],
  ['ADD'],
  ['REMOVE'],
  ['FORGET', 'a'],
  ['READD', 'd=d:7401'],
  ['ADDS', 'd=d:7401'],
  ['REMOVE', 'a', 'b'],
  ['ADD', 'd=d:7401', 'e=e:7401'],
  ...[
    '',
    'd',
    'd:7401',
    'd=d',
    '=d:7401',
    'd=:7401',
    'd=d:',
    'd=d:port',
    'd=d:0',
    'd=d:65536',
    'd=d:70000',
    'd=d:7401,e=e:7401',
    'd\r\n+OK',
  ].map((peer) => ['ADD', peer]),
].map((words) => ['MEMBER', ...words])

function requireReason(lab: Lab, promise: string, command: Command, reply: string): void {
  lab.expect(promise, command, reply, '(error) ERR')
  if (reply === '(error) ERR') lab.fail(promise, `${showCommand(command)} returned ERR, and no reason.`)
}

/** The check of checkpoint 7d.1. */
export const INFO_CHECKS: readonly Check[] = [
  scenario({
    name: 'INFO lists the members',
    seeds: 2,
    async run(cluster, seed) {
      const { lab, nodes } = cluster
      if (seed % 2 === 0) {
        const peers = nodes.toReversed().map(peerOf).join()
        lab.note(`the nodes start with --peers ${peers}`)
        for (const node of nodes) await lab.program(node).start([...SERVER_ARGS, '--id', node, '--peers', peers])
      }
      await boot(cluster)
      await requireAgreement(cluster, 'INFO lists the IDs of the members, sorted')
    },
  }),
]

/** The checks of checkpoint 7d.2, the simplest first. */
export const COMMAND_CHECKS: readonly Check[] = [
  scenario({
    name: 'a well-formed MEMBER command gets no ERR, in upper or lower case',
    seeds: 5,
    spares: 1,
    async run(cluster, seed) {
      const [leader, follower, other] = await boot(cluster)
      const [node, ...command] = variant(seed, [
        [leader, 'MEMBER', 'REMOVE', other],
        [follower, 'member', 'remove', other],
        [leader, 'Member', 'Add', peerOf('d')],
        [follower, 'MEMBER', 'ADD', 'd=d:65535'],
        [follower, 'MEMBER', 'ADD', 'd=127.0.0.1:1'],
      ])
      const reply = await cluster.request(node, command)
      if (reply === 'OK' || ['NOTDONE', 'UNCERTAIN'].includes(errorCode(reply) ?? '')) return
      const promise = 'a well-formed MEMBER command gets OK, NOTDONE or UNCERTAIN'
      cluster.lab.fail(promise, `At ${node}, ${showCommand(command)} returned ${showReply(reply)}.`)
    },
  }),
  scenario({
    name: 'a malformed MEMBER command gets ERR, and changes nothing',
    seeds: 2,
    spares: 2,
    async run(cluster, seed) {
      const { lab } = cluster
      const node = variant(seed, (await boot(cluster)).slice(0, 2))
      const client = lab.connect(node, { name: `at ${node}` })
      const promise = 'a malformed MEMBER command gets ERR with the reason'
      for (const command of MALFORMED)
        if (cluster.acts()) requireReason(lab, promise, command, await client.send(...command))
      const batch = [['GET', 'x'], ['MEMBER', 'REMOVE'], ['PING']]
      const [, refusal = '', pong = ''] = await client.pipeline(batch)
      const inOrder = "MEMBER keeps its place among a connection's commands"
      lab.expect(inOrder, ['MEMBER', 'REMOVE'], refusal, '(error) ERR')
      lab.expect(inOrder, ['PING'], pong, 'PONG')
      await serve(cluster, 'SET', 'x', '1')
      await requireAgreement(cluster, 'a command that got ERR changes nothing')
    },
  }),
  simulated({
    name: 'a single server answers MEMBER with ERR',
    async run(lab) {
      const client = await startServer(lab)
      const promise = 'a single server answers MEMBER with ERR and the reason, and keeps serving'
      for (const command of [
        ['MEMBER', 'ADD', peerOf('d')],
        ['MEMBER', 'REMOVE', 'a'],
      ])
        requireReason(lab, promise, command, await client.send(...command))
      await expectEach(lab, client, promise, [
        ['SET', 'x', '1'],
        ['GET', 'x'],
      ])
    },
  }),
]
