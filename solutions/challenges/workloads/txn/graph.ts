/** Finds short cycles in a directed graph whose vertices are numbers. */

/** An edge, and what it stands for. */
export interface Edge<T> {
  readonly from: number
  readonly to: number
  readonly label: T
}

/** A search tries this many edges as the start of a cycle, so its time is linear in the size of the graph. */
const STARTS_MAX = 64

/**
 * Returns the labels of a short cycle. If `isSpecial` is given, the cycle has exactly one special edge, and the search
 * may miss one in a graph with very many other cycles. Otherwise it finds a cycle whenever there is one.
 */
export function findCycle<T>(edges: readonly Edge<T>[], isSpecial?: (label: T) => boolean): T[] | undefined {
  const component = componentsOf(edges)
  const cyclic = edges.filter(({ from, to }) => component.get(from) === component.get(to))
  const outgoing = Map.groupBy(
    cyclic.filter(({ label }) => !isSpecial?.(label)),
    ({ from }) => from,
  )
  let shortest: T[] | undefined
  for (const start of cyclic.filter(({ label }) => isSpecial?.(label) ?? true).slice(0, STARTS_MAX)) {
    const back = shortestPath(outgoing, start.to, start.from)
    if (back !== undefined && back.length + 1 < (shortest?.length ?? Infinity)) shortest = [start.label, ...back]
  }
  return shortest
}

type Adjacency<T> = ReadonlyMap<number, readonly Edge<T>[]>

/** Breadth-first search. A `Map` also iterates over the entries that are added meanwhile, so it serves as the queue. */
function shortestPath<T>(outgoing: Adjacency<T>, source: number, target: number): T[] | undefined {
  const reachedBy = new Map<number, Edge<T> | undefined>([[source, undefined]])
  for (const vertex of reachedBy.keys()) {
    if (reachedBy.has(target)) break
    for (const edge of outgoing.get(vertex) ?? []) if (!reachedBy.has(edge.to)) reachedBy.set(edge.to, edge)
  }
  if (!reachedBy.has(target)) return undefined
  const path: T[] = []
  for (let edge = reachedBy.get(target); edge !== undefined; edge = reachedBy.get(edge.from)) path.push(edge.label)
  return path.reverse()
}

/** Maps each vertex to its strongly connected component, by Kosaraju's algorithm, without recursion. */
function componentsOf<T>(edges: readonly Edge<T>[]): ReadonlyMap<number, number> {
  const outgoing = Map.groupBy(edges, ({ from }) => from)
  const visited = new Set<number>()
  const finished: number[] = []
  for (const root of outgoing.keys()) {
    if (visited.has(root)) continue
    visited.add(root)
    const path = [{ vertex: root, next: 0 }]
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const edge = outgoing.get(top.vertex)?.[top.next++]
      if (edge === undefined) {
        finished.push(top.vertex)
        path.pop()
      } else if (!visited.has(edge.to)) {
        visited.add(edge.to)
        path.push({ vertex: edge.to, next: 0 })
      }
    }
  }
  const incoming = Map.groupBy(edges, ({ to }) => to)
  const component = new Map<number, number>()
  for (const root of finished.reverse()) {
    const members = [root]
    for (const vertex of members) {
      if (component.has(vertex)) continue
      component.set(vertex, root)
      for (const { from } of incoming.get(vertex) ?? []) members.push(from)
    }
  }
  return component
}
