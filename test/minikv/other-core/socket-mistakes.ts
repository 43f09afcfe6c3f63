/** A mistake for each clause of the tasks on sockets. `../socket-answers.ts` has further ones. */

const WRITE = 'if (!socket.write(piece)) await drained(socket);'

/** By task and clause: the text to find in this folder's file, and its replacement. */
export const SOCKET_MISTAKES = {
  '3a.1 connection.ts': {
    answers: ['write(piece)', 'write(Buffer.from(piece))'],
    oneAtATime: ['socket.pause();\n      enqueue(() => answer(chunk));', 'answer(chunk);'],
    writesFirst: [WRITE, 'setTimeout(() => socket.write(piece));'],
    staysOpen: ['socket.resume();', 'socket.writableEnded ? socket.destroy() : socket.resume();'],
  },
  '3b.3 connection.ts': {
    answersHalfClosed: ['enqueue(() => socket.end())', 'socket.end()'],
    ends: ['enqueue(() => socket.end())', 'enqueue(resolve)'],
    survivesReset: ['socket.on("error", () => {});', ''],
    hidesNoBug: ['catch(reject)', 'catch(() => {})'],
  },
  '3b.4 pipeline.ts': {
    oneRequest: ['await execute(commands)', '(await Promise.all(commands.map((c) => execute([c])))).flat()'],
    inPlace: ['replies.pop()', 'replies[at]'],
    noEmptyRequest: ['places.length === 0', 'items.length === 0'],
    hidesNoBug: ['execute(commands)', 'execute(commands).catch(() => [{ type: "error", text: "ERR" }])'],
  },
  '4b connection.ts': {
    waits: [`${WRITE}\n      }`, 'socket.write(piece) }\nif (socket.writableNeedDrain) await drained(socket);'],
    stopsReading: ['socket.pause();', ''],
    resumes: ['.off("close", done)', ''],
    endsOnClose: ['.on("close", done)', ''],
  },
  '5a.3 reconnector.ts': {
    onDemand: ['clearInterval(poll)', '[clearInterval(poll), setTimeout(() => (this.current = this.open()), 100)]'],
    keeps: ['socket.on("data", () => (heardAt = performance.now()));', ''],
    pauses: ['now() + 100', 'now()'],
    replaces: ['once("close"', 'once("error"'],
    detectsSilence: ['let heardAt = performance.now();', 'let heardAt = Infinity;'],
  },
  '6c shutdown.ts': {
    refuses: ['listener.close();', ''],
    finishes: ['isBusy || hangUp', 'hangUp'],
    waits: ['if (this.#isBusy.size === 0) this.#finish', 'this.#finish'],
    givesUp: ['socket.destroy()', 'socket'],
    forgets: ['this.#isBusy.delete(socket)', 'if (this.#finish) this.#isBusy.delete(socket)'],
  },
} as const
