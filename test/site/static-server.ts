/** Serves a built site as a plain web server does: its files, and the 404 page for any other path. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import { extname, join } from 'node:path'

/** A running server. */
export interface StaticServer {
  /** The origin, without a trailing slash. */
  readonly address: string
  close(): Promise<void>
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
}

/** Serves the folder under a base path, such as `'/shelf/quorum'`. Paths outside it, and `missing`, return 404. */
export async function serveFolder(folder: string, base = '', missing?: string): Promise<StaticServer> {
  const server = createServer((request, response) => {
    const whole = decodeURIComponent(new URL(request.url ?? '/', 'http://site').pathname)
    if (!whole.startsWith(`${base}/`)) {
      response.writeHead(whole === base ? 301 : 404, { location: `${base}/` }).end()
      return
    }
    const path = whole.slice(base.length)
    const requested = join(folder, path.endsWith('/') ? `${path}index.html` : path)
    const found =
      path !== missing && requested.startsWith(folder) && existsSync(requested) && statSync(requested).isFile()
    const file = found ? requested : join(folder, '404.html')
    // These names have a hash. The browser then keeps the scripts' compiled code for the next page or worker.
    if (found && /^\/assets\/.*\.js$/.test(path)) response.setHeader('cache-control', 'max-age=3600')
    response.writeHead(found ? 200 : 404, { 'content-type': types[extname(file)] ?? 'application/octet-stream' })
    response.end(readFileSync(file))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as { readonly port: number } // a listening server has a port
  return {
    address: `http://127.0.0.1:${port}`,
    close: () =>
      new Promise((resolve) => {
        server.closeAllConnections()
        server.close(() => resolve())
      }),
  }
}
