/** Estimates, at build time, how long each route through the book takes. */
import { fileURLToPath } from 'node:url'
import { formatMinutes, minutesOnRoute, RATES, type RouteMinutes, readCosts, routeMinutesOf } from '../estimates.ts'

/** Each route's time in words, and the rates behind the estimates. */
export type Times = Readonly<Record<keyof RouteMinutes, string>> & {
  /** The recommended route, and each of its pages. */
  readonly route: string
  readonly routePages: readonly string[]
  readonly rates: typeof RATES
}

/** VitePress exports the result of `load` under this name. */
export declare const data: Times

const root = fileURLToPath(new URL('../..', import.meta.url))

export default {
  load(): Times {
    const costs = readCosts(root)
    const { start, shortPath, mainPath, optional, challenges } = routeMinutesOf(costs)
    const route = minutesOnRoute(costs)
    return {
      route: formatMinutes(route.reduce((total, minutes) => total + minutes)),
      routePages: route.map(formatMinutes),
      start: formatMinutes(start),
      shortPath: formatMinutes(shortPath),
      mainPath: formatMinutes(mainPath),
      optional: formatMinutes(optional),
      challenges: formatMinutes(challenges),
      rates: RATES,
    }
  },
}
