/** An alternative line server, which queues commands and keeps each client's state in a closure. */

import { Lines, LineTooLong } from '#networking/lines'
import { detachString } from '#networking/tokenize-line'
import type { ConnectionHandler } from '#networking/transport'

export const COMMAND_BYTES_MAX = 65_536
export const ANSWERS_LENGTH_MAX = 65_536

const commands: Readonly<Record<string, (store: Map<string, string>, words: readonly string[]) => string | undefined>> =
  {
    GET: (store, [key, ...more]) => (key === undefined || more.length > 0 ? undefined : (store.get(key) ?? 'nil')),
    SET: (store, [key, value, ...more]) => {
      if (key === undefined || value === undefined || more.length > 0) return undefined
      store.set(detachString(key), detachString(value))
      return 'OK'
    },
  }

export function answerTo(line: string, store: Map<string, string>): string {
  const [name = '', ...words] = line.trim().split(/\s+/)
  if (line.includes('\ufffd') || !Object.hasOwn(commands, name)) return 'ERR'
  return commands[name]?.(store, words) ?? 'ERR'
}

export function lineServer(store: Map<string, string> = new Map()): ConnectionHandler {
  return (connection) => {
    const lines = new Lines({ lineBytesMax: COMMAND_BYTES_MAX })
    const queue: string[] = []
    let [mayWrite, mayRead] = [true, true]

    function answer(): void {
      while (mayWrite && queue.length > 0) {
        const answers: string[] = []
        for (let length = 0; length < ANSWERS_LENGTH_MAX && queue.length > 0;) {
          const next = answerTo(queue.shift() ?? '', store)
          answers.push(next, '\n')
          length += next.length + 1
        }
        mayWrite = connection.write(new TextEncoder().encode(answers.join('')))
        if (!mayWrite) connection.pause()
      }
      if (mayWrite && !mayRead) connection.end()
    }

    return {
      onBytes(bytes) {
        if (!mayRead) return
        try {
          queue.push(...lines.push(bytes))
        } catch (error) {
          if (!(error instanceof LineTooLong)) throw error
          queue.push(...error.linesBefore, '')
          mayRead = false
        }
        answer()
      },
      onDrain() {
        mayWrite = true
        connection.resume()
        answer()
      },
      onEnd() {
        mayRead = false
        answer()
      },
      onClose() {},
    }
  }
}
