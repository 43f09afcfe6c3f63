/**
 * Tells etcd servers apart that were started alike. etcd derives its IDs from the peer URLs and the cluster token, so
 * two separate servers with the same settings have the same cluster ID. They also have the same member ID, which two
 * members of one cluster never have.
 */

/** Lets each member ID be used at only one address. */
export class MemberIds {
  /** The ID with which each address was last accepted. An address keeps it while its server is down. */
  readonly #held = new Map<string, bigint>()

  /** Returns the other address that holds this ID, if there is one. */
  otherHolder(address: string, id: bigint | undefined): string | undefined {
    for (const [holder, held] of this.#held) if (held === id && holder !== address) return holder
    return undefined
  }

  /**
   * Gives an address the ID that it reports, or returns the other address that holds this ID. In both cases, the
   * address gives up its earlier ID, so that two members can swap their addresses.
   */
  claim(address: string, id: bigint): string | undefined {
    const holder = this.otherHolder(address, id)
    if (holder === undefined) this.#held.set(address, id)
    else this.#held.delete(address)
    return holder
  }
}
