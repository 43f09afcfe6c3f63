/** Undoes the steps of stage 6, last step first. */
import { declaration, line, lines, text, type Undo } from './edits.ts'

export const UNDO_RESILIENCE: Readonly<Record<string, Undo>> = {
  '6c': {
    'main.ts': [lines('for (const signal of', '    }')],
    'server.ts': [
      line('setTimeout as sleep'),
      text('import { errorReply, type Reply }', 'import type { Reply }'),
      declaration('const DRAIN_TIMEOUT_MS'),
      lines('readonly #inProgress', '#isStopping = false'),
      declaration('async stop()'),
      lines('const responding =', 'await responding', '        await this.#respond(socket, commands)'),
      lines('const replies =', ': await answer', '    const replies = await answer(this.#service, commands)'),
    ],
  },
  '6b': {
    'cluster.ts': [
      lines('const BACKOFF_MS_MIN', 'const BACKOFF_MS_MAX'),
      line('Proposes the same request', '  /** Proposes the request, and waits for its replies. */'),
      lines(
        'const deadline =',
        'if (!wasProposed)',
        "    if (!this.#propose(request)) return request.commands.map(() => errorReply('NOTDONE', 'no leader is available'))",
        '    const replies = await withTimeout(applied, DEADLINE_MS)',
        '    if (replies !== undefined) return replies',
      ),
    ],
    'replica.ts': [line('readonly #appliedIds'), lines('#appliedIds.has', '#appliedIds.add')],
  },
  '6a': {
    'cluster.ts': [
      lines('const WAITING_MAX', 'const DEADLINE_MS'),
      lines('if (this.#waiting.size', '    }'),
      lines('await withTimeout', "'UNCERTAIN'", '    return applied'),
      declaration('function withTimeout'),
    ],
  },
}
