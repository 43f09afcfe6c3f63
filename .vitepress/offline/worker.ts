/**
 * The service worker that caches a published site for offline use. The build prepends `manifest`.
 *
 * Pages come from the network when possible, so that a new release is visible immediately. Other files have a content
 * hash in their names, so they come from the cache.
 */

/** The files to cache. */
declare const manifest: {
  /** Changes whenever any file does. */
  readonly version: string
  /** URLs relative to this worker. */
  readonly files: readonly string[]
  /** Further URLs, which are cached once a page has sent the message `'cache-deferred'`. */
  readonly deferred: readonly string[]
}

/**
 * The parts of `ServiceWorkerGlobalScope` that are used here. TypeScript's worker types conflict with the DOM types.
 */
interface Scope {
  readonly location: Location
  skipWaiting(): Promise<void>
  addEventListener(name: 'install' | 'activate', listener: (event: Extendable) => void): void
  addEventListener(name: 'message', listener: (event: Extendable & { readonly data: unknown }) => void): void
  addEventListener(name: 'fetch', listener: (event: Fetching) => void): void
}

interface Extendable {
  waitUntil(work: Promise<unknown>): void
}

interface Fetching {
  readonly request: Request
  respondWith(response: Promise<Response>): void
}

const scope = self as unknown as Scope // see `Scope`
const folder = new URL('./', scope.location.href).href
/** Includes the folder, so that two copies of the book on one host use separate caches. */
const name = `quorum ${folder} ${manifest.version}`

/** A cache entry that records the request for the deferred files, so that the next release caches them too. */
const deferredMarker = new URL('deferred-files-requested', folder).href

scope.addEventListener('install', (event) => {
  event.waitUntil(install())
})

scope.addEventListener('activate', (event) => {
  event.waitUntil(clear())
})

scope.addEventListener('message', (event) => {
  if (event.data === 'cache-deferred') event.waitUntil(fillDeferred())
})

scope.addEventListener('fetch', (event) => {
  const { request } = event
  if (request.method !== 'GET' || !request.url.startsWith(folder)) return
  const isPage = request.mode === 'navigate' || /\.html$/.test(new URL(request.url).pathname)
  event.respondWith(isPage ? pageFor(request) : cached(request.url).then((found) => found ?? fetch(request)))
})

/** Deletes a partly filled cache, which the next release would otherwise keep as its predecessor. */
async function install(): Promise<void> {
  try {
    await fill(manifest.files)
    if ((await caches.match(deferredMarker)) !== undefined) await fillDeferred()
  } catch (error) {
    await caches.delete(name)
    throw error
  }
  await scope.skipWaiting()
}

async function fillDeferred(): Promise<void> {
  const cache = await caches.open(name)
  if ((await cache.match(deferredMarker)) !== undefined) return
  await fill(manifest.deferred)
  await cache.put(deferredMarker, new Response())
}

async function fill(files: readonly string[]): Promise<void> {
  const cache = await caches.open(name)
  await Promise.all(
    files.map(async (file) => {
      const address = new URL(file, folder).href
      const isImmutable = file.startsWith('assets/') // has a hash in its name
      const response = (isImmutable && (await caches.match(address))) || (await fetch(address, { cache: 'no-cache' }))
      if (!response.ok) throw new Error(`${address} returned status ${response.status}`)
      // browsers reject a redirected response for a navigation, so it is copied
      await cache.put(address, response.redirected ? new Response(response.body, response) : response)
    }),
  )
}

/** Deletes old caches except the previous one. Open pages still request its files, which the host no longer has. */
async function clear(): Promise<void> {
  const old = (await caches.keys()).filter((each) => each.startsWith(`quorum ${folder} `) && each !== name)
  await Promise.all(old.slice(0, -1).map((each) => caches.delete(each)))
}

async function pageFor(request: Request): Promise<Response> {
  try {
    return await fetch(request)
  } catch (error) {
    const address = new URL(request.url)
    const path = address.origin + address.pathname
    const found =
      (await cached(path)) ?? (await cached(`${path}.html`)) ?? (await cached(new URL('404.html', folder).href))
    if (found === undefined) throw error
    return found
  }
}

async function cached(address: string): Promise<Response | undefined> {
  const cache = await caches.open(name)
  // With the option `ignoreSearch`, Chromium would read every entry of the cache.
  return (await cache.match(address.replace(/\?.*/, ''))) ?? caches.match(address)
}
