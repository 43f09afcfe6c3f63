/** Validates a request for a run, which may come from a page's address. */
import { type Action, LIMITS, modeOf, type RunRequest } from '#minikv-checks/playground/protocol'
import { isSituation, SITUATIONS } from '#minikv-checks/playground/situations'

const SEED_MAX = 2 ** 32 - 1
const TARGETS = ['a', 'b', 'c', 'leader', 'follower', 'isolated', 'down']

/** Throws a `RangeError` if the value is not valid. */
type Rule = (value: unknown, name: string) => void
type Fields = Readonly<Record<string, Rule>>

function reject(name: string, wanted: string, value: unknown): never {
  const text = (JSON.stringify(value) ?? 'nothing').replace(/\p{Cc}/gu, '?')
  throw new RangeError(`${name} must be ${wanted}, got ${text.length > 60 ? `${text.slice(0, 59)}…` : text}`)
}

function oneOf(choices: readonly string[]): Rule {
  return (value, name) => choices.some((each) => each === value) || reject(name, `one of ${choices.join(', ')}`, value)
}

function integer(least: number, most: number): Rule {
  return (value, name) =>
    (Number.isInteger(value) && Number(value) >= least && Number(value) <= most) ||
    reject(name, `an integer from ${least} to ${most}`, value)
}

function text(lengthMax: number): Rule {
  return (value, name) =>
    (typeof value === 'string' && value.length <= lengthMax) ||
    reject(name, `a text of at most ${lengthMax} characters`, value)
}

function listOf(rule: Rule, lengthMax: number): Rule {
  return (value, name) => {
    if (!Array.isArray(value)) reject(name, 'a list', value)
    if (value.length > lengthMax) throw new RangeError(`${name} may have ${lengthMax} items, got ${value.length}`)
    for (const [index, item] of value.entries()) rule(item, `${name}[${index}]`)
  }
}

function optional(rule: Rule): Rule {
  return (value, name) => value === undefined || rule(value, name)
}

function requireFields(value: unknown, name: string, fields: Fields): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) reject(name, 'an object', value)
  for (const [key, rule] of Object.entries(fields)) rule(Reflect.get(value, key), `${name}.${key}`)
  for (const key of Object.keys(value)) oneOf(Object.keys(fields))(key, `a field of ${name}`)
}

const TIME = integer(0, LIMITS.durationMs)
const ON_NODE: Fields = { node: optional(oneOf([...TARGETS, 'minikv'])) }
const ON_LINK: Fields = { from: oneOf(TARGETS), to: oneOf(TARGETS) }
const ON_PROGRAM = {
  command: { ...ON_NODE, text: text(LIMITS.commandLength), cuts: optional(listOf(integer(0, 2 ** 16), LIMITS.cuts)) },
  kill: ON_NODE,
  'power-failure': ON_NODE,
  stop: ON_NODE,
  restart: ON_NODE,
  pause: ON_NODE,
  resume: ON_NODE,
  flip: { ...ON_NODE, path: text(LIMITS.lineLength), offset: integer(0, 2 ** 32) },
  disk: { ...ON_NODE, state: oneOf(['working', 'full', 'stalled']) },
}
const ACTIONS: Readonly<Record<Action['kind'], Fields>> = {
  ...ON_PROGRAM,
  partition: { nodes: listOf(oneOf(TARGETS), TARGETS.length) },
  cut: ON_LINK,
  repair: ON_LINK,
  drop: ON_LINK,
  heal: {},
}

/** Returns the request, or throws a `RangeError` that names what is wrong. `steps` are the IDs that it may name. */
export function parseRequest(value: unknown, steps: readonly string[]): RunRequest {
  const request: RunRequest = Object(value)
  const mode = typeof request.step === 'string' ? modeOf(request.step) : undefined
  const kind = oneOf(Object.keys(mode === 'cluster' ? ACTIONS : ON_PROGRAM))
  const action: Rule = (each, name) => {
    const given: Action = Object(each)
    kind(given.kind, `${name}.kind`)
    requireFields(each, name, { kind, afterMs: TIME, ...ACTIONS[given.kind] })
  }
  requireFields(value, 'request', {
    step: oneOf(steps),
    program: optional(oneOf(['mine', 'ours', 'before'])),
    seed: optional(integer(1, SEED_MAX)),
    situation: optional(oneOf(Object.keys(SITUATIONS).filter((id) => isSituation(id) && SITUATIONS[id].mode === mode))),
    check: optional(
      (file, name) =>
        (typeof file === 'string' && /^minikv-[a-z0-9.-]{1,150}\.jsonl$/.test(file)) ||
        reject(name, "the name of a failed check's replay file", file),
    ),
    actions: optional(listOf(action, LIMITS.actions)),
    untilMs: optional(TIME),
  })
  if (request.check !== undefined && (request.situation !== undefined || request.actions?.length))
    throw new RangeError('a run that repeats a check can have no situation and no actions')
  return request
}
