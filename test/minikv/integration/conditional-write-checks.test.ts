/** The checks of step 7e on our program with designs that look right. */
// @module-tag exhaustive

import { expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { type Edit, programFolder } from '../program-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

interface Mistake {
  readonly mistake: string
  readonly names: RegExp
  readonly edits: readonly Edit[]
  /** A part of the report. */
  readonly says: RegExp
}

const checkStep = checkStepInWarmWorker()
const folderWith = programFolder()

/** Replaces what a node does with a lone `SET … NX`. The code has `command`, `execute`, `peek`, `reserved` and `NIL`. */
function handleWith(code: string): readonly Edit[] {
  const handler = `
    import { latest } from './store.ts'
    const NIL = { type: 'bulk', value: null }
    const reserved = new Set()
    const peek = (key) => latest.apply({ name: 'GET', key }).value
    async function handle(service, commands) {
      const [command] = commands
      if (commands.length > 1 || command.name !== 'SETNX') return service.execute(commands)
      const execute = async (each) => (await service.execute([each]))[0]
      return [await (async () => { ${code} })()]
    }`
  return [
    ['store.ts', 'export class Store {', 'export let latest\nexport class Store {\nconstructor() { latest = this }'],
    ['service.ts', 'service.execute(commands)', 'handle(service, commands)'],
    ['service.ts', 'export interface Service {', `${handler}\nexport interface Service {`],
  ]
}

const GET_THEN_SET = handleWith(`
  const { value } = await execute({ name: 'GET', key: command.key })
  return value === null ? execute({ ...command, name: 'SET' }) : NIL`)
const NO_DEDUPLICATION: Edit = [
  'state-machine.ts',
  'this.#sessions.admit(request)',
  "(this.#sessions.admit(request) || request.commands[0].name === 'SETNX')",
]

const MISTAKES: readonly Mistake[] = [
  {
    mistake: 'reads the key, and then logs a plain SET, on a single server',
    names: /single server/,
    edits: GET_THEN_SET,
    says: /NX returned OK/,
  },
  {
    mistake: 'reads the key, and then logs a plain SET, in a cluster',
    names: /a cluster sells/,
    edits: GET_THEN_SET,
    says: /counted as a plain SET/,
  },
  {
    mistake: 'turns a buyer away if its own store has the key',
    names: /missed a DEL/,
    edits: handleWith('return peek(command.key) === null ? execute(command) : NIL'),
    says: /answered from its own copy/,
  },
  {
    mistake: 'turns a buyer away while another one waits',
    names: /never committed/,
    edits: handleWith(`
      if (reserved.has(command.key)) return NIL
      reserved.add(command.key)
      return execute(command).finally(() => reserved.delete(command.key))`),
    says: /The key was free for SET seat:12 ben NX/,
  },
  {
    mistake: 'tests its own store, and then logs a plain SET',
    names: /new leader/,
    edits: handleWith("return peek(command.key) === null ? execute({ ...command, name: 'SET' }) : execute(command)"),
    says: /counted as a plain SET/,
  },
  {
    mistake: 'applies every copy, as if the command were idempotent',
    names: /first attempt/,
    edits: [NO_DEDUPLICATION],
    says: /applied more than once/,
  },
  {
    mistake: 'answers with the result of a second copy after a snapshot',
    names: /replaced the entry/,
    edits: [NO_DEDUPLICATION],
    says: /NX returned \(nil\).*again after it had won/,
  },
  {
    mistake: 'compares the value with its store if it has no result',
    names: /replaced the entry/,
    edits: handleWith(`
      const reply = await execute(command)
      if (reply.type !== 'error') return reply
      return peek(command.key) === command.value ? { type: 'status', text: 'OK' } : reply`),
    says: /NX returned OK/,
  },
]

test.for(MISTAKES)('step 7e fails a node that $mistake', async ({ names, edits, says }) => {
  const folder = folderWith(programAfter(root, '7e'), edits)
  const { checks } = await checkStep({ folder, step: '7e', only: true, names, skipsShrinking: true })
  const text = checks.find(({ state }) => state === 'failed')?.failure?.text.replaceAll(/\s+/g, ' ')
  expect(text).toMatch(/^Broken promise: a free seat goes to one buyer/)
  expect(text).toMatch(says)
})
