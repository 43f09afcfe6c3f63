/** The command line of a node in a cluster. */
import { CommandLineError } from '../../command-line.ts'

/** How a node is started. All but `logBytes` must be the same at each of its starts. */
export interface NodeSettings {
  readonly id: string
  readonly port: number
  readonly directory: string
  /** The ID and peer port of each member at the node's first start, including its own. */
  readonly peers: readonly (readonly [id: string, port: number])[]
  readonly isJoining: boolean
  readonly logBytes: number | undefined
}

/** The members of a new cluster. */
export const FIRST_IDS: readonly string[] = ['a', 'b', 'c']

/** Returns the flags. Those of stage 7 appear only if they are needed, because an earlier program rejects them. */
export function flagsOfNode({ id, port, directory, peers, isJoining, logBytes }: NodeSettings): readonly string[] {
  const addresses = peers.map(([peer, peerPort]) => `${peer}=${addressOf(peerPort)}`).join(',')
  return [
    ...['--port', `${port}`, '--dir', directory, '--id', id, '--peers', addresses],
    ...(isJoining ? ['--join'] : []),
    ...(logBytes === undefined ? [] : ['--log-bytes', `${logBytes}`]),
  ]
}

/** Returns the loopback address with this port. */
export function addressOf(port: number): string {
  return `127.0.0.1:${port}`
}

/** Converts a flag's value, if it has one. Throws unless it is an integer in the range. */
export function parseInteger(flag: string, text: string | undefined, min: number, max: number): number | undefined {
  if (text === undefined) return undefined
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
  throw new CommandLineError(`--${flag} must be an integer from ${min} to ${max}, not ${text}`)
}
