/** Describes each event of a trace in one line. */

import { NO_HOST } from '#message-passing/simulation/replay'
import { labelOf, type TraceEvent } from '#message-passing/simulation/trace'

const CHARS_MAX = 160

/** Formats a time as *12.5 ms*, in the unit that reports use. */
export function formatTime(atMs: number): string {
  return `${Math.round(atMs * 10) / 10} ms`
}

/** Describes an event, for example *client sends ‘increment’ to server*. */
export function describeEvent(event: TraceEvent): string {
  switch (event.kind) {
    case 'send':
      return `${event.host} sends ‘${short(event.message)}’ to ${event.to}`
    case 'receive':
      return `${event.host} receives ‘${short(event.message)}’ from ${event.from}`
    case 'lose':
      return event.why === 'lost'
        ? `a message from ${event.host} to ${event.to} is lost`
        : `a message from ${event.host} to ${event.to} is lost: ${event.why}`
    case 'crash':
      return `${event.host} crashes`
    case 'restart':
      return `${event.host} restarts`
    case 'pause':
      return `${event.host} is paused`
    case 'resume':
      return `${event.host} resumes`
    case 'end':
      return `${event.host}'s program ends`
    case 'cut':
      return `the link from ${event.host} to ${event.to} is cut`
    case 'repair':
      return `the link from ${event.host} to ${event.to} is restored`
    case 'hold':
      return `messages from ${event.host} to ${event.to} are held`
    case 'release':
      return `messages from ${event.host} to ${event.to} are released`
    case 'drift':
      return `${event.host}'s clock runs at ${event.rate} times the true speed`
    case 'jump':
      return `${event.host}'s wall clock jumps by ${event.byMs} ms`
    case 'note':
      return `${event.host === NO_HOST ? '' : `${event.host}: `}${cut(event.text, CHARS_MAX)}`
    case 'state':
      return `${event.host} reports ${short(event.state)}`
    case 'broken':
      return `invariant violated: ${event.rule}`
  }
}

function short(value: unknown): string {
  return cut(labelOf(value), CHARS_MAX)
}

export function cut(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`
}
