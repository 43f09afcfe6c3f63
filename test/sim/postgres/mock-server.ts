/** Replaces the private PostgreSQL server, and records what the simulator sends it. */
import type { Turn } from '#sim/postgres/catalog'
import { loadLibpgQuery } from '#sim/postgres/libpg-query.node'
import { Parser } from '#sim/postgres/parser'
import { Routines } from '#sim/postgres/routines'
import type { PostgresServer } from '#sim/postgres/server.node'
import { type Frame, frame, readQuery } from '#sim/postgres/wire'

const parser = new Parser(await loadLibpgQuery())

/** The end of a reply outside a transaction. */
export const READY = frame('Z', Buffer.from('I'))

export class MockServer {
  folder = '/private'
  programs = '/programs'
  readonly parser = parser
  readonly routines = new Map([['db', new Routines(parser)]])
  /** The clients' statements, each with the turn in which it ran. */
  readonly statements: (Partial<Turn> & { readonly sql: string })[] = []
  /** The simulator's own statements. */
  readonly queries: string[] = []
  /** Each login as `user@database`, each signal, and each rewritten `EXECUTE`. */
  readonly events: string[] = []
  /** Returns the rows for one of the simulator's own statements. */
  rowsOf = (_sql: string): string[][] => []
  /** Returns the result of a client's statement, unless it is only a tag. After `'waits'`, the tag follows `SIGCONT`. */
  resultOf = (_sql: string): Frame[] | 'waits' | undefined => undefined
  readonly admin = {
    query: async (...queries: string[]) => {
      this.queries.push(...queries)
      return queries.flatMap(this.rowsOf)
    },
  }
  #turn: Turn | undefined
  #lastPid = 100

  get asReal(): PostgresServer {
    return Object(this)
  }

  /** Returns the databases whose settings were copied since the last call. */
  sourcesOfSettings(): string[] {
    return this.queries.splice(0).flatMap((sql) => /^with settings.*?datname = e'(\w+)'/s.exec(sql)?.[1] ?? [])
  }

  connect() {
    let sql = ''
    const tag = () => frame('C', sql.toUpperCase().split(' ', 2).join(' '))
    const backend = {
      ...this.admin,
      pid: ++this.#lastPid,
      onFrame: (_: Frame) => {},
      start: async ({ user, database }: Record<string, string>) => {
        this.events.push(`${user}@${database}`)
        return [frame('R', 0), frame('K', 0, 0), READY]
      },
      ask: async ([request]: Frame[]) => {
        const rows = request?.type === 'S' || !request ? [] : await this.admin.query(readQuery(request).sql)
        return rows.map(rowFrame)
      },
      send: (batch: Frame[]) => {
        for (const request of batch) {
          if ('QP'.includes(request.type)) sql = readQuery(request).sql
          const executes = 'QE'.includes(request.type)
          if (executes) this.statements.push({ ...this.#turn, sql })
          const result = executes ? (this.resultOf(sql) ?? [tag()]) : []
          if (result === 'waits') return
          const end = { P: frame('1'), B: frame('2'), D: frame('n'), Q: READY, S: READY }[request.type]
          for (const reply of result.concat(end ?? [])) backend.onFrame(reply)
        }
      },
      signal: (name: string) => {
        this.events.push(name)
        if (name === 'SIGCONT') for (const reply of [tag(), READY]) backend.onFrame(reply)
      },
    }
    return backend
  }

  inDatabase(_: string, use: (backend: object) => unknown): unknown {
    return use(this.admin)
  }

  setTurn(turn: Turn): void {
    this.#turn = turn
  }

  setRewritten(md5: string, sql: string): void {
    this.events.push(`${md5} ${sql}`)
  }

  retire({ pid }: { pid: number }): void {
    this.events.push(`end ${pid}`)
  }
}

export function rowFrame(values: readonly string[]): Frame {
  return frame('D', Uint8Array.of(0, values.length), ...values.flatMap((each) => [each.length, Buffer.from(each)]))
}
