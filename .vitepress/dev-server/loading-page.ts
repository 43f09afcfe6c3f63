/** What a page shows under `npm start` until its scripts have been compiled. A built page contains its text instead. */
import type { Plugin } from 'vite'

/** Vue replaces this notice when the app mounts. It appears after a moment, so that a quick reload doesn't flash. */
const NOTICE = `<style>
  html:has(.loading) { color-scheme: light dark }
  .loading { margin: 30vh auto 0; max-width: 28rem; padding: 0 1.5rem; font: 1rem / 1.6 system-ui; animation: loading 0.3s steps(1) }
  @keyframes loading { from { opacity: 0 } }
</style>
<p class="loading" role="status">
  <strong>Quorum is compiling this page.</strong><br>
  The first page takes a few seconds. If this notice stays, look for an error in the terminal that runs npm start.
  <noscript>The page needs JavaScript, which is disabled in this browser.</noscript>
</p>`

/** Returns the Vite plugin. */
export function loadingPage(): Plugin {
  return {
    name: 'quorum:loading-page',
    apply: 'serve',
    transformIndexHtml: (html) =>
      html
        .replace('<title></title>', '<title>Quorum</title><link rel="icon" href="/favicon.svg" type="image/svg+xml">')
        .replace('<div id="app">', `$&${NOTICE}`),
  }
}
