import { describe, expect, test } from 'vitest'
import { readBook } from '../../../chapters/commands/contents/exercises.ts'
import type { CheckReport } from '../../../chapters/commands/exercise-runner/report.ts'
import { helpForExercise } from '../../../chapters/commands/hint/page-help.ts'
import { begin, type Effect, type Session, step } from '../../../chapters/commands/learn/session.ts'
import { readSolution } from '../../../chapters/commands/learn/solution.ts'
import { gateRuns } from '../../harness/exhaustive.ts'

const lessons = [
  { number: '1.1', hints: 2, onWay: true },
  { number: '1.2', hints: 0, onWay: true },
  { number: '1.3', hints: 3, onWay: true },
]
const lessonsWithOptional = lessons.map((lesson) => ({ ...lesson, onWay: lesson.number !== '1.2' }))

function report(exercise: string, state: CheckReport['state'] = 'passed'): CheckReport {
  return { exercise, state, checks: [], tested: [], printed: [], durationMs: 1 }
}

/** Drives a session, so that a test reads as a sequence of the reader's actions. */
class SessionDriver {
  #session: Session
  effects: readonly Effect[]

  constructor(passed: readonly string[] = [], { all = lessons, asked }: { all?: typeof lessons; asked?: string } = {}) {
    const first = begin(all, new Set(passed), asked)
    this.#session = first.session
    this.effects = first.effects
  }

  get current(): string {
    return this.#session.current.number
  }

  press(key: string): readonly Effect[] {
    return this.#on({ kind: 'key', key })
  }

  save(exercise = this.current): readonly Effect[] {
    return this.#on({ kind: 'saved', exercise })
  }

  finish(state: CheckReport['state'] = 'passed'): readonly Effect[] {
    return this.#on({ kind: 'report', report: report(this.current, state) })
  }

  /** Reports that an effect has finished with this message. */
  done(text: string): readonly Effect[] {
    return this.#on({ kind: 'done', text })
  }

  #on(event: Parameters<typeof step>[1]): readonly Effect[] {
    const { session, effects } = step(this.#session, event)
    this.#session = session
    this.effects = effects
    return effects
  }
}

const kinds = (effects: readonly Effect[]) => effects.map((effect) => effect.kind)
const messagesIn = (effects: readonly Effect[]) =>
  effects.map((effect) => (effect.kind === 'say' ? effect.text : '')).join(' ')

describe('a learn session', () => {
  test('starts with the checks of the first unfinished exercise', () => {
    expect(new SessionDriver().effects).toEqual([{ kind: 'run', exercise: '1.1' }])
    expect(new SessionDriver(['1.1']).effects).toEqual([{ kind: 'run', exercise: '1.2' }])
    expect(new SessionDriver(['1.1', '1.2', '1.3']).current, 'if all are done, it starts with the first').toBe('1.1')
  })

  test('every save runs the checks', () => {
    const session = new SessionDriver()
    session.finish('failed')
    expect(session.save()).toEqual([{ kind: 'run', exercise: '1.1' }])
    expect(kinds(session.finish('failed'))).toEqual(['show report'])
  })

  test('saves during a run cause one more run, and the outdated result is not shown', () => {
    const session = new SessionDriver()
    for (let saves = 0; saves < 3; saves++) expect(session.save()).toEqual([])
    expect(session.finish('failed'), 'not shown').toEqual([{ kind: 'run', exercise: '1.1' }])
    expect(kinds(session.finish('passed'))).toEqual(['show report', 'say'])
  })

  test('saving a file of another exercise switches to that exercise', () => {
    const session = new SessionDriver()
    session.finish('failed')
    expect(kinds(session.save('1.3'))).toEqual(['say', 'run'])
    expect(session.current).toBe('1.3')
    expect(session.save('9.9'), 'an unknown exercise is ignored').toEqual([])
  })

  test('after a pass, the session names the next exercise, and n switches to it', () => {
    const session = new SessionDriver(['1.2'])
    expect(messagesIn(session.finish())).toContain('n to continue with 1.3')
    expect(session.press('n')).toContainEqual({ kind: 'run', exercise: '1.3' })
    expect(messagesIn(session.finish())).toContain('All exercises are done')
    expect(messagesIn(session.press('n'))).toContain('1.3 is the last exercise.')
  })

  test('p returns to the previous exercise, finished or not, and skips optional ones', () => {
    const session = new SessionDriver(['1.1', '1.2'], { all: lessonsWithOptional })
    session.finish('failed')
    expect(session.press('p')).toEqual([
      { kind: 'say', text: 'Back to 1.1.' },
      { kind: 'run', exercise: '1.1' },
    ])
    expect(messagesIn(session.press('p'))).toBe('1.1 is the first exercise.')
  })

  test('an optional exercise is skipped', () => {
    const session = new SessionDriver(['1.1'], { all: lessonsWithOptional })
    expect(session.current).toBe('1.3')
    expect(messagesIn(session.finish())).toContain(
      'You have finished the main reading path. To continue with the optional exercises, use npm run learn -- --all',
    )
    session.press('n')
    expect(session.current, 'there is no next exercise').toBe('1.3')
  })

  test('an optional exercise runs when it is named or saved, and n returns to the main path', () => {
    const session = new SessionDriver([], { all: lessonsWithOptional, asked: '1.2' })
    expect(session.effects).toEqual([{ kind: 'run', exercise: '1.2' }])
    expect(messagesIn(session.finish())).toContain('n to continue with 1.3')
    session.press('n')
    session.finish('failed')
    session.save('1.2')
    expect(session.current).toBe('1.2')
  })

  test('an exercise that fails again no longer counts as done', () => {
    const session = new SessionDriver()
    session.finish('passed')
    session.press('r')
    session.finish('failed')
    expect(messagesIn(session.press('s'))).toContain("1.1 isn't done yet")
  })

  test('h shows the hints in order, and then begins again', () => {
    const session = new SessionDriver()
    expect(session.press('h')).toEqual([{ kind: 'show hint', exercise: '1.1', hint: 1 }])
    expect(session.press('h')).toEqual([{ kind: 'show hint', exercise: '1.1', hint: 2 }])
    expect(session.press('h')).toEqual([{ kind: 'show hint', exercise: '1.1', hint: 1 }])
    session.save('1.3')
    expect(session.press('h'), 'for another exercise').toEqual([{ kind: 'show hint', exercise: '1.3', hint: 1 }])
  })

  test('output that was requested during a run is repeated below the report', () => {
    const session = new SessionDriver()
    session.press('h')
    session.press('h')
    session.press('l')
    const hints = [1, 2].map((hint) => ({ kind: 'show hint', exercise: '1.1', hint }))
    expect(session.finish('failed').slice(1)).toEqual([...hints, { kind: 'show list' }])
    session.save()
    expect(session.finish('failed').slice(1), 'the latest hint is repeated while checks fail').toEqual([
      { kind: 'repeat hint', exercise: '1.1', hint: 2 },
    ])
    session.save()
    expect(kinds(session.finish('passed'))).toEqual(['show report', 'say'])
  })

  test('a pending prompt is repeated below the report, and an answered one is not', () => {
    const session = new SessionDriver()
    session.press('x')
    expect(messagesIn(session.finish('failed'))).toContain('Reset 1.1 to its stub?')
    session.press('r')
    session.press('r')
    session.press('x')
    session.press('n')
    expect(messagesIn(session.finish('failed'))).not.toContain('Reset 1.1')
  })

  test('a save ends a question, and q quits during one', () => {
    const session = new SessionDriver()
    session.press('s')
    session.save()
    expect(messagesIn(session.press('s'))).toContain('Press s again')
    session.press('x')
    expect(session.press('q')).toEqual([{ kind: 'quit' }])
  })

  test('the location of the backup is still shown after the run that follows a reset', () => {
    const session = new SessionDriver()
    session.finish('failed')
    session.press('x')
    session.press('y')
    expect(messagesIn(session.done('kept as channel.ts.mine-backup'))).toBe('kept as channel.ts.mine-backup')
    session.save()
    expect(messagesIn(session.finish('failed'))).toContain('kept as channel.ts.mine-backup')
  })

  test('s shows the solution immediately after a pass, and otherwise asks for confirmation', () => {
    const session = new SessionDriver()
    expect(messagesIn(session.press('s'))).toContain('Press s again')
    expect(messagesIn(session.press('l')), 'another key cancels the prompt').toBe('')
    expect(kinds(session.press('s'))).toEqual(['say'])
    expect(session.press('s')).toEqual([{ kind: 'show solution', exercise: '1.1' }])
    session.finish('passed')
    expect(session.press('s')).toEqual([{ kind: 'show solution', exercise: '1.1' }])
  })

  test('a reset needs confirmation, and only y confirms it', () => {
    const session = new SessionDriver()
    expect(messagesIn(session.press('x'))).toContain('Reset 1.1')
    expect(messagesIn(session.press('n')), 'n answers the prompt').toContain('1.1 was not reset')
    expect(session.current).toBe('1.1')
    session.press('x')
    expect(session.press('y')).toEqual([{ kind: 'reset', exercise: '1.1' }])
    expect(kinds(session.press('y')), 'y has no effect without a prompt').toEqual(['say'])
  })

  test('q quits, r runs, l lists, and any other key shows the help line', () => {
    const session = new SessionDriver()
    session.finish('failed')
    expect(session.press('q')).toEqual([{ kind: 'quit' }])
    expect(session.press('l')).toEqual([{ kind: 'show list' }])
    expect(messagesIn(session.press('?'))).toContain('h hint')
    expect(session.press('r')).toEqual([{ kind: 'run', exercise: '1.1' }])
  })
})

describe('hints and solutions in the terminal', () => {
  const root = new URL('../../..', import.meta.url).pathname

  gateRuns().each(readBook(root).flatMap((chapter) => chapter.exercises))(
    '$number has three hints and a solution',
    (exercise) => {
      const { hints } = helpForExercise(root, exercise, 'press s')
      expect(hints.map((hint) => /^Hint (\d)/.exec(hint.title)?.[1])).toEqual(['1', '2', '3'])
      for (const hint of hints)
        expect(hint.text, 'Markdown links have no targets in a terminal').not.toMatch(/\]\([^)]/)
      expect(readSolution(root, exercise)).toMatch(new RegExp(`^// ${exercise.number.replace('.', '\\.')}[a-z] `, 'm'))
      expect(readSolution(root, exercise)).not.toContain('unimplemented')
    },
  )
})
