/** Runs a TypeScript solution as a process that speaks Maelstrom's protocol on standard input and output. */
import { randomInt } from 'node:crypto'
import { appendFileSync, existsSync, fdatasync, openSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type DiskWrite, openDisk } from '#challenges/harness/disk'
import { MessagingNode, toJson } from '#challenges/harness/messaging'
import type { Body, Disk, NodeProgram } from '#challenges/node'
import { parseEnvelope } from '#challenges/processes/envelope'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'

/** Serves messages until standard input ends. The first message must be `init`. */
export async function serve(program: NodeProgram): Promise<void> {
  let node: MessagingNode | undefined
  for await (const line of inputLines()) {
    const message = parseEnvelope(line)
    if (typeof message === 'string') throw new Error(`a line of the input ${message}: ${line.slice(0, 200)}`)
    node ??= startNode(program, message.body)
    node.receive(message.src, message.body)
  }
}

/** `node:readline` also ends a line at U+2028, which JSON allows inside a string. */
async function* inputLines(): AsyncGenerator<string> {
  let unfinished = ''
  for await (const chunk of process.stdin.setEncoding('utf8')) {
    const lines: string[] = chunk.split('\n')
    lines[0] = unfinished + lines[0]
    unfinished = lines.pop() ?? ''
    yield* lines
  }
  if (unfinished !== '') yield unfinished
}

function startNode(program: NodeProgram, { type, node_id: id, node_ids: ids }: Body): MessagingNode {
  if (type !== 'init' || typeof id !== 'string' || !Array.isArray(ids))
    throw new Error(`the first message must be init, with node_id and node_ids, but it is ${type}`)
  const node = new MessagingNode({
    id,
    ids,
    clock: new RealClock(),
    random: new Random(randomInt(2 ** 32)),
    disk: openJournalDisk(process.env.CHALLENGE_DATA_DIR),
    firstMessageId: Date.now() * 1_000,
    wallClockMs: () => Date.now(),
    log: (text) => console.error(text),
    send: (dest, body) => void process.stdout.write(`${toJson({ src: id, dest, body })}\n`),
    fail(error) {
      console.error(error)
      process.exit(1)
    },
  })
  node.on('init', () => {})
  node.start(program)
  return node
}

/** Returns a disk whose journal has one write per line. Without a directory, as under Maelstrom, nothing is stored. */
function openJournalDisk(directory: string | undefined): Disk {
  if (directory === undefined) return openDisk([], { append: () => {}, sync: async () => {} })
  const path = join(directory, 'disk.jsonl')
  const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
  const complete = bytes.subarray(0, bytes.lastIndexOf('\n') + 1)
  if (complete.length < bytes.length) truncateSync(path, complete.length) // a kill interrupted the last write
  const recovered = complete
    .toString()
    .split('\n')
    .slice(0, -1)
    .map((line): DiskWrite => JSON.parse(line))
  const file = openSync(path, 'a')
  return openDisk(recovered, {
    append: (write) => appendFileSync(file, `${JSON.stringify(write)}\n`),
    sync: () => promisify(fdatasync)(file),
  })
}
