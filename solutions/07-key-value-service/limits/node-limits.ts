/** A node's limits, timeouts and polling intervals. */
import { COMMAND_BYTES_MAX } from '#raft/core/messages'

/**
 * The election timeouts are twice those of the Raft paper, because a process on a busy machine can stall. In a
 * measurement with eight busy programs per core and 50 clients, the event loop lagged by at most 215 ms. Heartbeats are
 * sent every 50 ms, so even with that lag, one arrives within the minimum timeout of 300 ms. The cluster still recovers
 * from the loss of its leader within a second.
 */
export const ELECTION_TIMEOUT = { electionTimeoutMsMin: 300, electionTimeoutMsMax: 600 }

/** During an election, a member that is up responds to a candidate at least this often. */
export const SILENT_MS_MAX = 2 * ELECTION_TIMEOUT.electionTimeoutMsMax

/** The default timeout for client requests. It is long enough for several elections. */
export const REQUEST_TIMEOUT_MS = 5_000

/**
 * The maximum number of entries in one AppendEntries message. The limit is high enough for all entries that are created
 * in one turn of the event loop. Such a high limit is safe, because messages also have a byte limit.
 */
export const ENTRIES_MAX = 1_024

/**
 * How long the leader delays replication to a follower that is not needed for a majority. That follower's log lags by
 * this much. If another follower fails, a response can be delayed by the same amount.
 */
export const SPARE_FOLLOWER_DELAY_MS = 5

/** The maximum number of requests in flight. */
export const REQUESTS_MAX = 100_000

/** The maximum size of an encoded update. It leaves 4 KiB of a log entry for the header that the leader adds. */
export const UPDATE_BYTES_MAX = COMMAND_BYTES_MAX - 4_096

/** The interval between checks for a new leader during a leadership transfer. Requests wait until the transfer ends. */
export const TRANSFER_POLL_MS = 2

/** How often a replica fails the requests that have timed out, and tries to send unsent requests to the leader. */
export const TIMEOUT_CHECK_INTERVAL_MS = 100
