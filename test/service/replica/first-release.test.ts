/** Command version 2, which needs no log entry, in a cluster that may still have nodes of the first release. */
import { expect, test, vi } from 'vitest'
import { ClusterVersionGate } from '#key-value-service/replica/version-gate'
import { Store } from '#key-value-service/store'
import { configurationOf } from '#raft/core/configuration'

test.each([
  [1, false],
  [2, true],
  [undefined, true],
])(
  'if a member’s version is %s, whether commands of version 2 and membership changes are accepted is %s',
  (version, isAccepted) => {
    const [allow, settle] = [vi.fn(), vi.fn()]
    const gate = new ClusterVersionGate({
      version: 11,
      peers: { lastVersionOf: (id) => (id === 'b' ? version : 11) },
      machine: { store: new Store() },
      driver: { state: { id: 'a', configuration: configurationOf(['a', 'b', 'c']) } },
      allow,
      atTurnEnd: (task) => task(),
    })
    expect([gate.allows(2), gate.allowsChange({ kind: 'remove', id: 'c' }, settle)]).toEqual([isAccepted, isAccepted])
    const rejection = { kind: 'not done', reason: expect.stringContaining('b runs an older release') }
    expect(settle.mock.calls.flat()).toEqual(isAccepted ? [] : [rejection])
    expect([gate.allows(3), allow.mock.calls], 'version 3 needs every member').toEqual([false, []])
  },
)
