/** The text with which a printed command selects the check that failed. */
import { expect, test } from 'vitest'
import { CHECKS } from '#minikv-checks/registry.node'
import { filterFor, selectNames } from '#minikv-checks/workers/names'

test('every check has a short filter that selects only itself, and that no shell interprets', () => {
  for (const checks of Object.values(CHECKS)) {
    const names = checks.map(({ name }) => name)
    for (const name of names) {
      const filter = filterFor(name, names)
      expect(selectNames(names, filter)).toEqual([name])
      expect(filter).toMatch(/^\w[^"$`\\!%&|<>^]{0,23}$/)
    }
  }
})

test('a whole name selects only that check, even if another name contains it', () => {
  expect(selectNames(['a vote', 'a vote is saved'], 'A vote')).toEqual(['a vote'])
})
