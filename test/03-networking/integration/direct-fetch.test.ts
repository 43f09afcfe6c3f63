/** `fetchDirect` when the global dispatcher uses a proxy, as it does with `NODE_USE_ENV_PROXY`. */
import { createServer } from 'node:http'
import { getGlobalDispatcher, ProxyAgent, setGlobalDispatcher } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { fetchDirect } from '#networking/http/direct-fetch.node'
import { listenOnLoopback } from '#networking/http/loopback.node'

function serve(text: string): Promise<string> {
  const server = createServer((_request, response) => response.end(text))
  onTestFinished(() => void server.close().closeAllConnections())
  return listenOnLoopback(server)
}

test('a request to this machine bypasses the proxy, and a request to another host uses it', async () => {
  const [proxy, own] = [await serve('the proxy'), await serve('our server')]
  const before = getGlobalDispatcher()
  onTestFinished(() => setGlobalDispatcher(before))
  setGlobalDispatcher(new ProxyAgent({ uri: proxy, proxyTunnel: false }))
  const responses = [await fetch(own), await fetchDirect(own, {}), await fetchDirect('http://node.invalid', {})]
  expect(await Promise.all(responses.map((each) => each.text()))).toEqual(['the proxy', 'our server', 'the proxy'])
})
