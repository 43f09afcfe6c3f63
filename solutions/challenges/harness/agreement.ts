/** Checks the invariants that a design states with `node.agree`. */
import { canonicalJson, formatMs, formatValue, type Violation } from '#challenges/harness/workload'

/** A call of `node.agree`. */
interface Claim {
  readonly node: string
  readonly atMs: number
  readonly json: string
}

/** The first value that was claimed for each name. */
export class Agreements {
  readonly #first = new Map<string, Claim>()

  /** Records a claim. Returns a violation if it contradicts an earlier one. */
  add(name: string, claim: Claim): Violation | undefined {
    const first = this.#first.get(name) ?? claim
    this.#first.set(name, first)
    if (first.json === claim.json || canonicalJson(JSON.parse(first.json)) === canonicalJson(JSON.parse(claim.json)))
      return undefined
    const has = ({ node, json }: Claim): string => `${node} has ${formatValue(JSON.parse(json))}`
    const isElection = [first, claim].every(({ node, json }) => JSON.parse(json) === node) // each names itself
    return {
      rule: 'the nodes agree on each value that they pass to node.agree',
      seen: `they diverge on ${formatValue(name)}:${[first, claim].map((each) => `\n    at ${formatMs(each.atMs)}, ${has(each)}`).join('')}`,
      events: [first, claim].map(({ atMs, node }) => ({ atMs, text: `${node} decides ${formatValue(name)}` })),
      lesson: isElection ? '/05-raft/5.1-election' : '/05-raft/5.3-commit',
    }
  }
}
