/** Installs the client's own package outside the checkout, compiles the examples against it, and runs them with plain Node. */
import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { askUntil, NodeProcesses, type Program, untilPrinted } from '../../service/node-processes.ts'
import { packedClient } from '../packed-client.ts'

const root = join(import.meta.dirname, '../../..')
const folder = temporaryFolder('application')
const IDS = ['a', 'b', 'c']
const SEATS = 60
const BUYERS = ['ada', 'ben', 'cleo', 'dan']

let cluster: NodeProcesses

function run(command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, { cwd: folder, encoding: 'utf8', env: { ...process.env, INIT_CWD: folder } })
}

/** Runs a compiler in the application's folder, and returns its diagnostics. */
function tsc(compiler: 'typescript' | 'typescript-7', ...args: readonly string[]): string {
  const program = join(root, 'node_modules', compiler, 'bin/tsc')
  const command = [program, '--pretty', 'false', ...args] // FORCE_COLOR would change the format
  const { stdout, stderr } = spawnSync(process.execPath, command, { cwd: folder, encoding: 'utf8' })
  return stdout + stderr
}

function start(example: string): Program {
  const NODES = IDS.map((id) => formatAddress(cluster.member(id).forHttp)).join()
  return cluster.spawn(process.execPath, [join(folder, `${example}.js`)], { NODES, PORT: '0', NODE_OPTIONS: '' })
}

beforeAll(async () => {
  const packed = packedClient()
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  // Copies of the two dependencies replace the registry. If the package needed any other, the install would fail.
  const copies = ['undici', 'ws'].map((name) => {
    cpSync(join(root, 'node_modules', name), join(folder, 'vendor', name), { recursive: true })
    writeFileSync(join(folder, 'vendor', name, 'package.json'), withoutDevelopment(name))
    return `./vendor/${name}`
  })
  run('npm', 'install', '--offline', '--cache', join(folder, 'cache'), '--no-audit', '--no-fund', packed, ...copies)
  mkdirSync(join(folder, 'node_modules/@types'))
  symlinkSync(join(root, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'), 'junction')
  for (const name of ['quick-start.ts', 'box-office.ts'])
    copyFileSync(join(root, 'chapters/examples', name), join(folder, name))
  tsc('typescript-7', '--init')
  expect(tsc('typescript-7', '--types', 'node')).toBe('')
  cluster = await NodeProcesses.plan(IDS)
  for (const id of IDS) cluster.start(id)
  for (const id of IDS) await cluster.untilOk(id, '/ready')
}, 300_000)

/** Returns a package's manifest without what npm would install or run for a linked folder. */
function withoutDevelopment(name: string): string {
  const manifest = JSON.parse(readFileSync(join(root, 'node_modules', name, 'package.json'), 'utf8'))
  return JSON.stringify({ ...manifest, devDependencies: undefined, scripts: undefined })
}

afterAll(async () => {
  await cluster?.close()
  rmSync(folder, { recursive: true })
})

/** A consumer with one mistake, on its last line. If the declarations were missing or `any`, the diagnostics would differ. */
const CONSUMER = `import { type Client, connect, type Entry, QuorumError } from 'quorum/client'
const kv: Client = await connect({ nodes: ['127.0.0.1:8380'], tls: { ca: new Uint8Array(0) } })
const entry: Entry | undefined = await kv.get('a')
for await (const { changes } of kv.watch('a', { after: entry?.revision })) changes.map(({ value }) => value?.length)
export const isUncertain = (error: unknown): boolean => error instanceof QuorumError && error.mayHaveHappened
await kv.transaction({ steps: [{ kind: 'set', key: 'a', value: 1 }] })
`

describe('an application with the installed client', { timeout: 180_000 }, () => {
  test("runs the example in the package's README", async () => {
    const [, example = ''] =
      /```js\n(.*?)```/s.exec(readFileSync(join(folder, 'node_modules/quorum/README.md'), 'utf8')) ?? []
    const connect = "connect({ nodes: process.env.NODES.split(','), timeoutMs: 60_000 })"
    const program = example.replace(/connect\(\{.*\}\)/, connect).replaceAll('seat:', 'readme:')
    expect(program).toContain(connect)
    writeFileSync(join(folder, 'readme.js'), program)
    const readme = start('readme')
    expect([await readme.exitCode, readme.output]).toEqual([0, 'readme:12 ada\nreport number 1n\n'])
  })

  gateRuns('typescript-7').each(['typescript', 'typescript-7'] as const)(
    "is type-checked by %s, without Node's types",
    (compiler) => {
      mkdirSync(join(folder, compiler))
      writeFileSync(join(folder, compiler, 'consumer.ts'), CONSUMER)
      const compilerOptions = { module: 'nodenext', target: 'es2022', strict: true, types: [], noEmit: true }
      writeFileSync(join(folder, compiler, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
      expect(tsc(compiler, '-p', compiler)).toMatch(
        /^\S*consumer.ts\(6,\d+\): error TS2322: Type 'number' is not assignable .*\n$/,
      )
    },
  )

  test("runs the handbook's example twice, and exits by itself", { tags: 'exhaustive' }, async () => {
    for (const first of ['Ada has bought seat 12', 'Ada is too late']) {
      const example = start('quick-start')
      expect([await example.exitCode, example.output]).toEqual([
        0,
        `${first}\nBen is too late\nseat 12 belongs to Ada\n`,
      ])
    }
  })

  test('sells each seat of the box office once, although the leader is killed during the sale', {
    tags: 'exhaustive',
  }, async () => {
    const offices = [start('box-office'), start('box-office')]
    for (const office of offices) await untilPrinted(office, '\n')
    const urls = offices.map(({ output }) => /http:\S+/.exec(output)?.[0] ?? expect.fail(output))
    const { leader } = (await (await cluster.untilOk('a', '/cluster')).json()) as { leader: string } // the route's format
    const sales: (readonly [seat: number, buyer: string])[] = []
    let killed: Promise<void> | undefined
    const buyAll = async (buyer: string, at: number) => {
      for (let seat = 1; seat <= SEATS; seat++) {
        const status = await askUntil(async () => {
          const response = await fetch(`${urls[at % 2]}/seats/${seat}?buyer=${buyer}`, { method: 'PUT' })
          if (response.status > 500) throw new Error(await response.text()) // the reply tells the buyer to retry
          return response.status
        })
        expect([200, 201, 409]).toContain(status)
        if (status < 300) sales.push([seat, buyer])
        if (sales.length >= SEATS / 3) killed ??= cluster.kill(leader)
      }
    }
    await Promise.all(BUYERS.map(buyAll))
    await killed
    expect(sales).toHaveLength(SEATS)
    expect(await (await fetch(`${urls[0]}/seats`)).json()).toEqual({ sold: SEATS, buyers: Object.fromEntries(sales) })
    const statusOf = async (path: string) => (await fetch(`${urls[1]}${path}`, { method: 'PUT' })).status
    const [seat, buyer] = sales[0] ?? []
    const paths = [`/seats/${seat}?buyer=${buyer}`, '/seats/0?buyer=ada', '/seats/61']
    expect(await Promise.all(paths.map(statusOf))).toEqual([200, 404, 400])
    for (const { child } of offices) child.kill('SIGTERM')
    expect(await Promise.all(offices.map(({ exitCode }) => exitCode))).toEqual([0, 0])
  })
})
