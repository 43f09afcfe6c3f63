/** The network and disk faults that `--playground` lets a node inject into itself. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Devices } from '#key-value-service/node/extension'
import type { Address, Transport } from '#networking/transport'
import { FillableFolders } from '#operations/dashboard/fault-injection/disk-full'
import { PartitionableTransport } from '#operations/dashboard/fault-injection/partitionable-transport'
import type { ServerId } from '#raft/core/messages'
import { NodeFolders } from '#raft/disk/folders.node'
import type { Folders } from '#raft/disk/generation-folder'

/** How long the disk stays full. The fault persists if the node exits and restarts during this time. */
export const FULL_MS = 5_000

/** A file in the data directory that holds the time until which the disk is full, in Unix milliseconds. */
const FULL_UNTIL = 'full-until'

/**
 * A file in the data directory that lists the nodes to which the links are cut. Both ends hold a cut, so a node that
 * forgot it at a restart would heal the link only until the other end next opens the connection.
 */
const CUT_LINKS = 'cut-links'
const CUT_LINKS_VERSION = 1

export class FaultInjector implements Devices {
  readonly network: PartitionableTransport
  readonly folders: FillableFolders
  readonly #path: string
  readonly #cutsPath: string
  readonly #members: ReadonlyMap<ServerId, Address>
  #timer: NodeJS.Timeout | undefined
  /** Other sets of folders on the same simulated disk. */
  readonly #others: FillableFolders[] = []
  #freeBytes = Infinity

  /** `path` is the node's data directory, and `members` has each node's peer address. */
  constructor(path: string, transport: Transport, members: ReadonlyMap<ServerId, Address>) {
    this.#members = members
    this.#path = join(path, FULL_UNTIL)
    this.network = new PartitionableTransport(transport)
    this.#cutsPath = join(path, CUT_LINKS)
    for (const to of readCuts(this.#cutsPath)) this.#setLink(to, true)
    this.folders = new FillableFolders(new NodeFolders(path))
    const leftMs = readDeadlineMs(this.#path) - Date.now()
    if (leftMs > 0) this.#fill(0, Math.min(leftMs, FULL_MS))
    else rmSync(this.#path, { force: true })
  }

  /** The nodes to which this node's outgoing link is cut. */
  get cutFrom(): readonly ServerId[] {
    return [...this.#members].flatMap(([id, address]) => (this.network.isLinkCut(address) ? [id] : []))
  }

  /**
   * Cuts or restores the link to another node. Call this method on both nodes, because a cut affects only outgoing
   * connections, and only one of the two nodes opens the connection between them.
   */
  cutLink(to: ServerId, isCut: boolean): void {
    this.#setLink(to, isCut)
    const { cutFrom } = this
    if (cutFrom.length === 0) rmSync(this.#cutsPath, { force: true })
    else writeFileSync(this.#cutsPath, JSON.stringify({ version: CUT_LINKS_VERSION, cutFrom }))
  }

  #setLink(to: ServerId, isCut: boolean): void {
    const address = this.#members.get(to)
    if (address !== undefined) this.network.cutLink(address, isCut) // otherwise the other node opens the connection
  }

  /** Limits the disk to `room` more bytes, for `FULL_MS`. */
  fillDisk(room: number): void {
    writeFileSync(this.#path, String(Date.now() + FULL_MS))
    this.#fill(room, FULL_MS)
  }

  /**
   * Applies disk faults to an additional set of folders. Each set gets as much free space as the node's own folders.
   */
  sharingDisk(folders: Folders): Folders {
    const filled = new FillableFolders(folders)
    filled.room = this.#freeBytes
    this.#others.push(filled)
    return filled
  }

  #fill(room: number, forMs: number): void {
    this.#setFreeBytes(room)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      this.#setFreeBytes(Infinity)
      rmSync(this.#path, { force: true })
    }, forMs).unref()
  }

  #setFreeBytes(room: number): void {
    this.#freeBytes = room
    for (const folders of [this.folders, ...this.#others]) folders.room = room
  }
}

/** Restores the links of the node whose data directory is at `path`. The node must not be running. */
export function restoreLinks(path: string): void {
  rmSync(join(path, CUT_LINKS), { force: true })
}

function readCuts(path: string): readonly ServerId[] {
  try {
    const { version, cutFrom } = JSON.parse(readFileSync(path, 'utf8'))
    return version === CUT_LINKS_VERSION ? [...cutFrom] : []
  } catch {
    return [] // no link is cut
  }
}

function readDeadlineMs(path: string): number {
  try {
    return Number(readFileSync(path, 'utf8')) || 0
  } catch {
    return 0 // no disk fault was injected
  }
}
