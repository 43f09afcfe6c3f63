/** Which slow jobs CI runs after a change. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { filesBelow } from '../../chapters/commands/files.ts'
import { root } from '../../chapters/commands/root.ts'
import { COMPONENTS, componentOf, isInput, jobsOf, STAGES } from '../ci/components.ts'
import { makePlan, type PlanOptions } from '../ci/make-plan.ts'
import { recordFailure, recordPass } from '../ci/plan.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { resolveSpecifier } from '../lint/book.ts'
import { importsOf } from '../lint/imports.ts'
import { Tree } from '../lint/tree.ts'

const jobs = jobsOf(filesBelow(join(root, 'test')).map((file) => `test/${file}`))
const selectedBy = (file: string) => jobs.filter((job) => job === file || isInput(componentOf(job), file))

describe('the components', () => {
  test.for([
    ['solutions/05-raft/core/election.ts', /^test\/05-|^test\/service\/|^planted mistakes|checks-in-page/],
    ['solutions/operations/cli/kv.node.ts', /^test\/service\/|^torture|^released tests|dashboard/],
    ['docs/handbook/tls.md', /^test\/service\/|site\/pages|tooling.*search/],
    ['solutions/sim/run.node.ts', /^test\/(?:sim|minikv)\/|^released tests/],
    ['solutions/client/api.ts', /^test\/(?:client|sim)\/|^released tests|integration\/package/],
    ['solutions/challenges/catalog.ts', /challenge/],
    ['solutions/minikv/main.ts', /minikv|site\/(?:pages|panel)/],
    ['solutions/minikv-checks/steps.ts', /minikv|site\/panel/],
    ['chapters/commands/check.ts', /^test\/tooling\/|^test\/site\/|^released tests/],
    ['.vitepress/theme/index.ts', /^test\/(?:site|figures|tooling)\//],
    ['test/mutants/05-raft/5.1-election.ts', /^planted mistakes/],
    ['test/05-raft/5.1-election.test.ts', /^planted mistakes|^alternatives|checks-in-page/],
    ['docs/05-raft/minikv.md', /site\/(?:pages|reading|start|panel)|tooling.*search|diagrams/],
  ] as const)('select, for a change to %s, all of %s', ([file, covering]) => {
    const expected = jobs.filter((job) => covering.test(job))
    expect(expected).not.toEqual([])
    expect(selectedBy(file)).toEqual(expect.arrayContaining(expected))
  })

  test.for(['solutions/01-message-passing/clock.ts', 'package-lock.json', 'vitest.config.ts', 'a-new-folder/file.ts'])(
    'select every job for a change to %s',
    (file) => expect(selectedBy(file)).toEqual(jobs),
  )

  test('select only tests of the whole project for a change to a page of minikv', () => {
    const names = selectedBy('docs/05-raft/minikv.md').map((job) => componentOf(job).name)
    expect(new Set(names)).toEqual(new Set(['whole project']))
  })

  test.for(['test/new/integration/a.test.ts', 'test/tooling/integration/a.test.ts', 'test/site/a.test.ts'])(
    'make every file an input of a test that they do not know, such as %s',
    (file) => {
      expect(jobsOf([file])).toContain(file)
      expect(componentOf(file).ignores).toEqual([])
    },
  )

  test('select every browser test for a change to a module that every page runs', () => {
    const tree = Tree.read(root)
    const loaded = new Set(['.vitepress/theme/index.ts'])
    for (const file of loaded) {
      const lines = tree.text(file).split('\n')
      for (const { specifier, typeOnly, line } of importsOf(tree, file)) {
        if (typeOnly || lines[line - 1]?.includes('import(')) continue
        const target = resolveSpecifier(tree, specifier) ?? posix.join(posix.dirname(file), specifier)
        // A data loader runs during the build.
        if (/(?<!\.data)\.(?:ts|vue)$/.test(target) && tree.has(target)) loaded.add(target)
      }
    }
    const components = new Set(jobs.filter((job) => job.startsWith('test/site/')).map(componentOf))
    expect(loaded).toContain('chapters/commands/minikv/steps.ts')
    expect([...loaded].filter((file) => [...components].some((each) => !isInput(each, file)))).toEqual([])
  })

  test('each have a job', () => {
    expect(COMPONENTS.filter((component) => !jobs.some((job) => component.jobs.test(job)))).toEqual([])
  })
})

describe('a plan', () => {
  const [service, sim] = ['test/service/integration/a.test.ts', 'test/sim/integration/a.test.ts']
  const all = [service, sim, ...Object.keys(STAGES)]

  function project() {
    const folder = temporaryFolder('plan')
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const [book, records] = [join(folder, 'book'), join(folder, 'records')]
    const write = (file: string, text: string) => {
      mkdirSync(dirname(join(book, file)), { recursive: true })
      writeFileSync(join(book, file), text)
    }
    for (const file of [service, sim, 'docs/sim.md', 'solutions/a.ts']) write(file, '')
    write('package.json', '{ "imports": {} }')
    execFileSync('git', ['init', '--quiet', book])
    const plan = (options: PlanOptions = {}, at = book) => makePlan(at, { records, ...options })
    const toRun = (options?: PlanOptions, at?: string) =>
      plan(options, at).jobs.flatMap(({ name, runs }) => (runs ? [name] : []))
    const pass = (made = plan()) => {
      for (const { name } of made.jobs) recordPass(made, name)
    }
    return { book, write, plan, toRun, pass }
  }

  test('skips what has passed, also in a copy at another path, but not for a release or with other tools', () => {
    const { book, toRun, pass } = project()
    expect(toRun()).toEqual(all)
    pass()
    cpSync(book, `${book}-copy`, { recursive: true })
    expect(toRun({}, `${book}-copy`)).toEqual([])
    expect(toRun({ suite: 'all' })).toEqual(all)
    expect(toRun({ tools: 'redis-server 9' })).toEqual(all)
  })

  test.for(['MINIKV_SEEDS', 'REDIS_CASES', 'PROCESS_SECONDS', 'CONNECTIONS'])('skips nothing if %s changes', (name) => {
    const { toRun, pass } = project()
    pass()
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv(name, `${process.env[name] ?? ''}1`)
    expect(toRun()).toEqual(all)
  })

  test('runs a job again if an input is edited, added or deleted', () => {
    const { book, write, toRun, pass } = project()
    pass()
    write('docs/sim.md', 'edited')
    expect(toRun()).toEqual([sim, 'released tests'])
    pass()
    write(service, 'edited')
    expect(toRun()).toEqual([service, 'released tests'])
    pass()
    write('solutions/b.ts', '')
    expect(toRun()).toEqual(all)
    pass()
    rmSync(join(book, 'solutions/a.ts'))
    expect(toRun()).toEqual(all)
  })

  test('runs a job again if it imports an edited file that its component ignores', () => {
    const { write, toRun, pass } = project()
    write(sim, "import '../../../.vitepress/a.ts'")
    write('.vitepress/a.ts', '')
    pass()
    write('.vitepress/a.ts', '// edited')
    expect(toRun()).toEqual([sim, 'released tests'])
  })

  test('forgets a pass if the job then fails with the same inputs', () => {
    const { plan, toRun, pass } = project()
    pass()
    recordFailure(plan({ suite: 'all' }), sim)
    expect(toRun()).toEqual([sim])
  })

  test('does not record a job whose input was edited during the run', () => {
    const { write, plan, toRun, pass } = project()
    const made = plan()
    write('docs/sim.md', 'a fix')
    pass(made)
    write('docs/sim.md', '')
    expect(toRun()).toEqual([sim, 'released tests'])
  })

  test('skips nothing outside a git repository', () => {
    const { book, toRun, pass } = project()
    rmSync(join(book, '.git'), { recursive: true })
    pass()
    expect(toRun()).toEqual(all)
  })
})
