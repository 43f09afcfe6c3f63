/** Validates a request for a run, which may come from a page's address. */
import { type Action, LIMITS, modeOf, type RunRequest } from '#minikv-checks/playground/protocol'
import { isSituation, nodesOf, SITUATIONS } from '#minikv-checks/playground/situations'

const SEED_MAX = 2 ** 32 - 1
const ROLES = ['leader', 'follower', 'isolated', 'down']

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

/** Returns the fields of each kind of action that a run allows. */
function actionsOf(isCluster: boolean, nodes: readonly string[]): Partial<Record<Action['kind'], Fields>> {
  const targets = [...nodes, ...ROLES]
  const onNode: Fields = { node: optional(oneOf([...targets, 'minikv'])) }
  const onLink: Fields = { from: oneOf(targets), to: oneOf(targets) }
  const onProgram = {
    command: { ...onNode, text: text(LIMITS.commandLength), cuts: optional(listOf(integer(0, 2 ** 16), LIMITS.cuts)) },
    kill: onNode,
    'power-failure': onNode,
    stop: onNode,
    restart: onNode,
    pause: onNode,
    resume: onNode,
    flip: { ...onNode, path: text(LIMITS.lineLength), offset: integer(0, 2 ** 32) },
    disk: { ...onNode, state: oneOf(['working', 'full', 'stalled']) },
  }
  if (!isCluster) return onProgram
  return {
    ...onProgram,
    partition: { nodes: listOf(oneOf(targets), targets.length) },
    cut: onLink,
    repair: onLink,
    drop: onLink,
    'drop-next': {},
    heal: {},
  }
}

/** Returns the request, or throws a `RangeError` that names what is wrong. `steps` are the IDs that it may name. */
export function parseRequest(value: unknown, steps: readonly string[]): RunRequest {
  const request: RunRequest = Object(value)
  const mode = typeof request.step === 'string' ? modeOf(request.step) : undefined
  const actions = actionsOf(mode === 'cluster', nodesOf(typeof request.situation === 'string' ? request.situation : ''))
  const kind = oneOf(Object.keys(actions))
  const action: Rule = (each, name) => {
    const given: Action = Object(each)
    kind(given.kind, `${name}.kind`)
    requireFields(each, name, { kind, afterMs: TIME, ...actions[given.kind] })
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
