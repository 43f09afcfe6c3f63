/**
 * Checks a rule. Its answers decide exactly which scenarios can go wrong, because a cluster has at most 127 groups.
 * The servers then run such a scenario, so that the reader can watch it.
 */
import { serverNames } from '../cluster/setups.ts'
import type { Simulate } from '../recorder-worker.ts'
import { compileRule } from './compile.ts'
import { type Call, FIRST_SEAT, type OfficeEvent, seatSoldTwice } from './events.ts'
import { Office } from './office.ts'
import { formatCall, type Rule } from './rule.ts'
import { CHECKS, type Check, inputsOf, ORDER_MS, SCENARIO_MS, type Scenario, type Verdict } from './scenarios.ts'

/** A replay continues this long after the last answer, or after an order that gets none. */
const LINGER_MS = 150
const LUCKY = 'This run went well only by luck. With another leader, or with replies in another order, your rule fails.'

/** Runs the checks on the text of a rule, and emits one verdict for each. Rejects if the rule throws. */
export const checkRule: Simulate<string, never, Verdict> = async (text, _inputs, _untilMs, listen) => {
  const rule = await compileRule(text)
  for (const [index, check] of CHECKS.entries()) {
    if (!listen([await judge(rule, check)], (index + 1) * SCENARIO_MS)) return
  }
}

async function judge(rule: Rule, { scenarios }: Check): Promise<Verdict> {
  const first = await watch(rule, scenarios[0])
  if (!first.isPassed) return first
  let lucky: Verdict | undefined
  for (const scenario of scenarios) {
    const causes = findFault(rule, scenario)
    if (causes === undefined) continue
    const verdict = await watch(rule, scenario)
    if (!verdict.isPassed) return verdict
    lucky ??= { ...verdict, isPassed: false, sentence: LUCKY, calls: causes }
  }
  return lucky ?? first
}

/** Returns the calls with which a scenario can sell the seat twice, or fail to sell it. */
function findFault(rule: Rule, { servers, sides, sellers }: Scenario): readonly string[] | undefined {
  const cluster = serverNames(servers)
  const describe = (group: readonly string[], result: boolean) => `${formatCall(group, cluster)} returned ${result}`
  if (sides.length > 1 && sides.every((side) => rule(side, cluster))) return sides.map((side) => describe(side, true))
  // A group grows by one server at a time. It is stuck if the rule refuses it at every size, in some order of arrival.
  const canGetStuck = (group: readonly string[]): boolean =>
    !rule(group, cluster) &&
    (group.length === 1 || group.some((last) => canGetStuck(group.filter((id) => id !== last))))
  return sellers.length > 0 && sides.every(canGetStuck) ? [describe(sellers, false)] : undefined
}

async function watch(rule: Rule, scenario: Scenario): Promise<Verdict> {
  const office = new Office(rule, scenario.servers, inputsOf(scenario))
  await office.run(SCENARIO_MS)
  return verdictOf(scenario, office.events)
}

function verdictOf(scenario: Scenario, events: readonly OfficeEvent[]): Verdict {
  const calls = events.filter((event) => event.kind === 'call')
  const answers = events.filter((event) => event.kind === 'answer')
  const sales = answers.filter(({ customer, owner }) => customer === owner)
  const verdict = (isPassed: boolean, sentence: string, causes: readonly Call[] = []): Verdict => ({
    isPassed,
    scenario,
    sentence,
    calls: causes.map(({ group, result }) => `${formatCall(group, serverNames(scenario.servers))} returned ${result}`),
    endMs: Math.min((answers.at(-1)?.atMs ?? ORDER_MS + LINGER_MS) + LINGER_MS, SCENARIO_MS),
  })
  if (seatSoldTwice(events) !== undefined) {
    const causes = sales.flatMap(
      (sale) =>
        calls.findLast(({ server, atMs, result }) => result && server === sale.server && atMs <= sale.atMs) ?? [],
    )
    return verdict(
      false,
      `Seat ${FIRST_SEAT} was sold twice: two groups decided, and neither knew of the other.`,
      causes,
    )
  }
  const [sale] = sales
  if (sale !== undefined) {
    const isOldLeaderStuck = sale.customer === 'Ben' && answers.length === 1
    const crown = isOldLeaderStuck
      ? ' Server a still wears its crown, but your rule doesn’t let it confirm a sale.'
      : ''
    return verdict(true, `Seat ${FIRST_SEAT} was sold once, to ${sale.customer}.${crown}`)
  }
  const { sellers } = scenario
  if (sellers.length === 0) return verdict(true, 'Neither side sold the seat. That is safe, and allowed in a tie.')
  const refusals = calls.filter(({ server, atMs, result }) => !result && atMs >= ORDER_MS && sellers.includes(server))
  const largest = refusals.toSorted((one, other) => other.group.length - one.group.length).slice(0, 1)
  const sentence = `No customer could buy the seat, although ${sellers.join(', ')} were running and could reach each other.`
  return verdict(false, sentence, largest)
}
