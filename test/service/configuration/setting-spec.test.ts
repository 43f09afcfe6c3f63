/** One declaration of a setting yields its flag, variable, field in node.json, help, and what `kv` passes on. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import type { SettingGroup } from '#key-value-service/config/setting-spec'
import { nodeHelpOrVersion } from '#key-value-service/process/help.node'
import { membershipCommands, startCommand } from '#operations/cli/commands.node'
import { formatCommandHelp } from '#operations/cli/help.node'
import { clusterOptionsOf } from '#operations/local-cluster/options'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const audit: SettingGroup = {
  name: 'audit',
  specs: {
    'audit-days': { value: 'N', help: 'how long to keep the audit log', scope: 'cluster' },
    retention: { value: 'N', help: 'the same as --audit-days', scope: 'cluster', aliasOf: 'audit-days' },
    'audit-file': { value: 'FILE', help: 'where to write it', isPath: true },
    'audit-reads': { help: 'also record reads', scope: 'bootstrap' },
  },
  parse({ 'audit-days': days = '1' }) {
    if (!/^\d+$/.test(days)) throw new UsageError(`--audit-days must be a number, not "${days}"`)
  },
}

const NODE = { id: 'a', data: 'data', cluster: 'blue', members: 'a=127.0.0.1:7001', listen: '127.0.0.1:6380' }

function read(saved: object, environment: NodeJS.ProcessEnv = {}, args: readonly string[] = []) {
  const folder = temporaryFolder('settings')
  writeFileSync(join(folder, 'node.json'), JSON.stringify({ ...NODE, ...saved }))
  const settings = new ConfigLoader([audit])
  try {
    const { values } = settings.read(args, { environment, program: join(folder, 'node.mjs') })
    return { values, folder, unknown: settings.unknown }
  } catch (error) {
    throw settings.explain(error)
  }
}

test("an extension's setting comes from a flag, else from the environment, else from node.json", () => {
  const [saved, environment] = [{ 'audit-days': 1 }, { QUORUM_AUDIT_DAYS: '2' }]
  expect(read(saved).values['audit-days']).toBe('1')
  expect(read(saved, environment)).toMatchObject({ values: { 'audit-days': '2' }, unknown: [] })
  expect(read(saved, environment, ['--audit-days', '3']).values['audit-days']).toBe('3')
})

test("an extension's paths and switches behave like the built-in ones", () => {
  const { values, folder } = read({ 'audit-file': 'audit.log', 'audit-reads': true })
  expect(values).toMatchObject({ 'audit-file': join(folder, 'audit.log'), 'audit-reads': '' })
  expect(read({ 'audit-reads': true }, { QUORUM_AUDIT_READS: 'false' }).values['audit-reads']).toBeUndefined()
})

test('every source accepts an alias, and an error names the spelling that was used', () => {
  expect(read({ retention: 1 }).values['audit-days']).toBe('1')
  expect(read({ 'audit-days': 1 }, {}, ['--retention=3']).values['audit-days']).toBe('3')
  expect(() => read({}, { QUORUM_RETENTION: 'x' })).toThrow('QUORUM_RETENTION must be a number, not "x"')
  expect(() => read({}, {}, ['--retention=1', '--audit-days=2'])).toThrow('are the same setting')
})

test("the node's help lists every setting, and kv's help only those with a scope", () => {
  expect(nodeHelpOrVersion(['--help'], new ConfigLoader([audit]).specs)).toMatch(/--audit-file FILE +where to write it/)
  const [start = '', addNode] = [startCommand([audit]), ...membershipCommands([audit])].map(formatCommandHelp)
  expect(start.match(/^ {2}--audit-\w+/gm)).toEqual(['  --audit-days', '  --audit-reads'])
  expect(addNode?.match(/^ {2}--audit-\w+/gm)).toEqual(['  --audit-days'])
})

test('kv validates the settings before it passes them to its nodes', () => {
  const { forNodes } = clusterOptionsOf({ 'audit-days': '7', 'audit-reads': '' }, [audit])
  expect(forNodes).toEqual(['--audit-days=7', '--audit-reads'])
  expect(() => clusterOptionsOf({ 'audit-days': 'x' }, [audit])).toThrow('--audit-days must be a number')
})

test('a setting that is declared twice is a conflict that names both extensions', () => {
  const other = (name: string) => ({ name: 'other', specs: { [name]: { help: '' } }, parse() {} })
  expect(() => new ConfigLoader([audit, other('audit-file')])).toThrow(
    '"audit" and "other" both provide the setting "audit-file"',
  )
  expect(() => new ConfigLoader([other('listen')])).toThrow('"built-in" and "other" both provide the setting "listen"')
})
