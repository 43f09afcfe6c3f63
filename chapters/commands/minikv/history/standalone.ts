/** Undoes the steps of stages 1 to 4, last step first. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { declaration, line, lines, NEW_FILE, text, type Undo } from './edits.ts'

export const UNDO_STANDALONE: Readonly<Record<string, Undo>> = {
  '4b': {
    'server.ts': [
      line('import type { Reply }'),
      text('await send(socket, reply)', "socket.write(encodeReply(reply), 'latin1')"),
      declaration('function send('),
    ],
  },
  '4a': {
    'actor.ts': NEW_FILE,
    'log.ts': [
      declaration('const LOG_BYTES_MAX'),
      lines('readonly #path', '#syncedBytes: number'),
      text('new Log(file, path, length)', 'new Log(file)'),
      text(', path: string, syncedBytes: number', ''),
      lines('this.#path = path', 'this.#syncedBytes = syncedBytes'),
      text(' After a failure, the caller must close the log.', ''),
      line('> LOG_BYTES_MAX'),
      line('this.#syncedBytes +='),
      declaration('async close()'),
    ],
    'standalone.ts': [
      line('type Actor, supervise'),
      text('import { errorReply, type Reply }', 'import type { Reply }'),
      line(
        'return supervise(',
        '    const owner = await StoreOwner.start(this.#directory)',
        '    while (true) await owner.handle(await this.#mailbox.receive())',
      ),
      text(' implements Actor<Request>', ''),
      lines('    try {', 'throw error', '    await this.#log.append(writes)'),
      text('append(writes)\n    }', 'append(writes)'),
      declaration('stop(): Promise<void>'),
    ],
  },
  '3b': {
    'resp.ts': [
      text('COMMAND_BYTES_MAX, quote', 'quote'),
      text('import { errorReply, type Reply }', 'import type { Reply }'),
      declaration('const HEADER_BYTES_MAX'),
      line('this.#commandBytes = 0'),
      line('#commandBytes = 0'),
      text('After an error, the rest of the input is unusable.', 'Throws if the input is malformed.'),
      text('; error?: Reply', ''),
      lines(
        '    try {',
        'Protocol error',
        '    this.#parsing.next()',
        '    return { commands: this.#commands.splice(0) }',
      ),
      text('splice(0) }\n    }', 'splice(0) }'),
      lines('while (!this.#input.includes', '    }', "    while (!this.#input.includes('\\n')) yield"),
      lines('const length = Number(', 'return length', '    return Number(line.slice(1))'),
      lines('this.#commandBytes +=', 'command is over'),
    ],
    'server.ts': [
      text(', allowHalfOpen: true', ''),
      text('socket.iterator({ destroyOnReturn: false })', 'socket'),
      line('socket.writableEnded'),
      text('{ commands, error }', '{ commands }'),
      line('if (error !== undefined)'),
      line('socket.end()'),
    ],
  },
  '3a': {
    'resp.ts': NEW_FILE,
    'server.ts': NEW_FILE,
    'command.ts': [
      text(', info: string', ''),
      lines("case 'INFO'", 'return OK'),
      text('errorReply, OK,', 'errorReply,'),
    ],
    'service.ts': [declaration('readonly info'), text(', service.info', '')],
    'standalone.ts': [line('readonly info')],
    'options.ts': [
      lines('  host: string', '  port: number'),
      lines("host: { type: 'string'", 'port: {'),
      lines('host: values.host', 'port: values.port'),
      declaration('function parsePort'),
    ],
    'main.ts': [
      line('import { Server }'),
      text('directory, host, port', 'directory'),
      lines(
        'if (port === undefined)',
        'await service.run()',
        '  runPrompt(service).catch(fail)',
        '  await service.run()',
      ),
    ],
  },
  '2b': {
    'log.ts': [
      text(', truncate }', ' }'),
      text('{ dirname, join, resolve }', '{ join }'),
      line('import { existsSync }'),
      text('createDirectory(resolve(directory))', 'mkdir(directory, { recursive: true })'),
      text('const { records, length } = recover', 'const { records } = recover'),
      lines('await truncate(', 'await syncDirectory(directory)'),
      text('are on disk', 'are in the file'),
      line('this.#file.datasync()'),
      lines('// A torn write', 'const end ='),
      line(
        'return decodeRecords',
        '    const decoded = decodeRecords<T>(bytes)',
        '    if (decoded.length < bytes.length) throw new Error(`incomplete record at byte ${decoded.length}`)',
        '    return decoded',
      ),
      declaration('async function createDirectory'),
      declaration('async function syncDirectory'),
    ],
  },
  '2a': {
    'record.ts': NEW_FILE,
    'log.ts': NEW_FILE,
    'options.ts': NEW_FILE,
    'standalone.ts': [
      line('import { Log }'),
      line('readonly #directory'),
      declaration('constructor(directory'),
      text('await StoreOwner.start(this.#directory)', 'new StoreOwner()'),
      line('readonly #log'),
      declaration('static async start'),
      declaration('constructor(log'),
      lines('const writes =', 'append(writes)'),
    ],
    'main.ts': [
      line('import { parseOptions }'),
      line('= parseOptions('),
      text('Standalone(directory)', 'Standalone()'),
    ],
  },
  '1b': {
    'channel.ts': NEW_FILE,
    'service.ts': NEW_FILE,
    'standalone.ts': NEW_FILE,
    'prompt.ts': [
      text('{ COMMAND_BYTES_MAX }', '{ COMMAND_BYTES_MAX, parseCommand }'),
      line('answer, type Service', "import type { Store } from './store.ts'"),
      text('service: Service', 'store: Store'),
      line(
        'await answer(',
        '      const parsed = parseCommand(words)',
        "      print('name' in parsed ? store.apply(parsed) : parsed)",
      ),
    ],
    'main.ts': [
      line('import { Standalone }', "import { Store } from './store.ts'"),
      lines('const service =', 'await service.run()', '  await runPrompt(new Store())'),
    ],
  },
  '1a': {
    'reply.ts': NEW_FILE,
    'command.ts': NEW_FILE,
    'store.ts': NEW_FILE,
    'prompt.ts': NEW_FILE,
    'main.ts': [
      lines('import { runPrompt }', 'import { Store }'),
      line('await runPrompt(', '  // Step 1a: read commands from standard input, and print their replies.'),
    ],
  },
}
