/** Lets a run continue after a node has broken one of Raft's rules, to show what that does to a client. */
import type { Lab } from '#minikv-checks/harness/lab.node'
import type { Broken } from '#minikv-checks/harness/story'

/** A damaged cluster may never settle, so the run ends this many events after the first broken rule. */
const EVENTS_AFTER_RULE_MAX = 20_000

function isInternal({ turn, topic }: Broken): boolean {
  return turn !== undefined || topic === 'terms' || topic === 'one leader per term'
}

/** Calls `onRule` with the first broken rule, instead of ending the run. Any other failure still ends it. */
export function continuePastRules(lab: Lab, onRule: (rule: Broken) => void = () => {}): void {
  const end = lab.record.bind(lab)
  let hasBroken = false
  lab.record = (broken) => {
    if (!isInternal(broken)) return end(broken)
    if (hasBroken) return
    hasBroken = true
    onRule(broken)
    const lastEvent = lab.world.happened + EVENTS_AFTER_RULE_MAX
    lab.afterEachEvent(() => {
      if (lab.world.happened >= lastEvent) end(broken)
    })
  }
}
