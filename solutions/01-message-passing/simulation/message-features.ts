/**
 * Describes the messages of an unknown protocol without their data, as feedback for `guidedSearch`. The features name no
 * node, so runs that differ only in which node plays which role have the same ones.
 */

/** A word such as `aborted`, or the prefix of a key such as `lock/12`. IDs and most data contain digits. */
const WORD = /^[a-z_-]{2,24}(?:$|[/:.])/i
/** Messages may wrap their content, as in `{ type: 'raft', message: { kind: 'vote' } }`. */
const DEPTH_MAX = 2
/** A larger object is a map of data. */
const FIELDS_MAX = 12

/** A message, as one node sees it. */
export interface Exchange {
  readonly node: string
  /** The message's other end. */
  readonly peer: string
  readonly isSent: boolean
}

/** Follows the messages of one run. */
export class MessageFeatures {
  readonly #ignored: readonly string[]
  /** By node and peer: the kind of the last message between them. */
  readonly #lastKinds = new Map<string, string>()
  /** By node and field: the highest number that the node has sent or received. A restart doesn't reset it. */
  readonly #highest = new Map<string, Map<string, number>>()

  /** `ignored` lists fields that mean nothing to the protocol, such as message IDs. */
  constructor(ignored: readonly string[] = []) {
    this.#ignored = ignored
  }

  /**
   * Returns two features. A message's *kind* consists of its words, its booleans and its error `code`. The first feature
   * is the kind together with the previous kind between the two nodes, which reveals a retry or a skipped step. The second
   * adds which lists are empty, and how each number compares with the highest so far, which reveals a stale term.
   */
  of({ node, peer, isSent }: Exchange, message: object): readonly [sequence: string, content: string] {
    const highest = this.#highest.get(node) ?? new Map<string, number>()
    this.#highest.set(node, highest)
    let kind = isSent ? 'sent' : 'received'
    let content = ''
    const describe = (fields: object, depth: number): void => {
      const names = Object.keys(fields)
      for (const name of depth > 1 && names.length > FIELDS_MAX ? [] : names) {
        if (this.#ignored.includes(name)) continue
        const value: unknown = Reflect.get(fields, name)
        if (typeof value === 'boolean' || name === 'code' || name === 'type') kind += ` ${value}`
        else if (typeof value === 'string') kind += WORD.exec(value)?.[0] ?? ''
        else if (Array.isArray(value)) content += value.length === 0 ? '0' : 'n'
        else if (typeof value === 'number') {
          const before = highest.get(name) ?? value
          content += value < before ? '<' : value > before ? '>' : '='
          if (value >= before) highest.set(name, value)
        } else if (typeof value === 'object' && value !== null && depth < DEPTH_MAX) describe(value, depth + 1)
      }
    }
    describe(message, 1)
    const link = `${node} ${peer}`
    const previous = this.#lastKinds.get(link) ?? 'nothing'
    this.#lastKinds.set(link, kind)
    return [`${previous}, then ${kind}`, `${kind} with ${content}`]
  }
}
