/** `npm start` on a copy of the project, so that a test may write into the reader's files. */
import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { ephemeralPort } from '../harness/ephemeral-ports.ts'
import { V8_FLAGS } from '../harness/v8-flags.ts'
import { copyProject } from './project-copy.ts'

export interface ServedSite {
  readonly address: string
  /** The folder of the copy. */
  readonly root: string
  read(file: string): string
  write(file: string, text: string): void
  delete(file: string): void
  close(): Promise<void>
}

export interface ServeOptions {
  /** Further words of the command line. */
  readonly words?: readonly string[]
  /** Called with the folder of the copy before the start. */
  prepare?(root: string): void
}

/** Starts it, and waits until it says where it is. */
export async function serveSite({ words = [], prepare }: ServeOptions = {}): Promise<ServedSite> {
  const copy = copyProject()
  prepare?.(copy.root)
  const port = await ephemeralPort()
  const started = ['chapters/commands/launch.mjs', '.vitepress/start.mjs', ...words, '--port', `${port}`]
  const env: NodeJS.ProcessEnv = { ...process.env, VITEST: '', NODE_ENV: '' }
  const server = spawn(process.execPath, [...V8_FLAGS, ...started], {
    cwd: copy.root,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  await opened(server)
  return {
    address: `http://127.0.0.1:${port}`,
    root: copy.root,
    read: (file) => readFileSync(join(copy.root, file), 'utf8'),
    write: (file, text) => writeFileSync(join(copy.root, file), text),
    delete: (file) => rmSync(join(copy.root, file), { force: true }),
    close: async () => {
      if (server.exitCode === null) {
        const ended = new Promise((resolve) => server.once('exit', resolve))
        server.kill('SIGTERM')
        await ended
      }
      // The server's checkers end after it, and may still be writing. Unlike `rmSync`, `rm` retries the whole folder.
      await rm(copy.root, { recursive: true, force: true, maxRetries: 20 })
    },
  }
}

function opened(server: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let said = ''
    const listen = (chunk: Buffer) => {
      said += chunk.toString()
      if (said.includes('Quorum is open at')) resolve()
    }
    server.stdout?.on('data', listen)
    server.stderr?.on('data', listen)
    server.once('exit', () => reject(new Error(`npm start ended by itself: ${said}`)))
  })
}
