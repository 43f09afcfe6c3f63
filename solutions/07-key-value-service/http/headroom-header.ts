/** The request header with which a write asks for the headroom of a full store (see `store/quota`). */
import type { RouteContext } from '#key-value-service/http/route'

/** Returns whether the request asks for the headroom, or an error message if the header is invalid. */
export function usesHeadroom({ headroom = 'false' }: RouteContext['headers']): boolean | string {
  if (headroom === 'true' || headroom === 'false') return headroom === 'true'
  return `Headroom must be true or false, got ${JSON.stringify(headroom.slice(0, 40))}`
}
