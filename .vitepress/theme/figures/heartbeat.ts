/** The heartbeat of a figure's worker. It is apart from `recorder.ts`, so that a worker loads none of the page's code. */

/** A worker sends this once loaded, and a few times a second during a run unless its thread is blocked. */
export const ALIVE = 'alive'
