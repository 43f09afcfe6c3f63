/** The dashboard's entry point. It polls a node for the cluster's state, and displays it. */
import { NodeCard } from './cards.js'
import { drawChart } from './charts.js'
import { clusterState } from './cluster-state.js'
import { Connection, originOf } from './connection.js'
import { Diagram } from './diagram.js'
import { doubleClickGuard, html, setContent } from './dom.js'
import { LoadPanel } from './load-panel.js'
import { showModules } from './modules.js'
import { electionsIn, formatCount, formatDuration, formatShort, mergedEvents, roundAbove } from './numbers.js'
import { showShardMap } from './shard-map.js'
import { showSlow } from './slow.js'

const POLL_INTERVAL_MS = 1_000
/** The interval during elections and shard moves, whose steps last less than a second. */
const FAST_POLL_INTERVAL_MS = 300
const BACKGROUND_POLL_INTERVAL_MS = 5_000
/** Longer than the six seconds that a node waits for a forwarded request. */
const ACTION_TIMEOUT_MS = 8_000
const EVENTS_SHOWN = 12

const byId = (id) => document.getElementById(id)
const formatTime = (atMs) => new Date(atMs).toLocaleTimeString()

const connection = new Connection(() => isDisconnected || pollNow())
const diagram = new Diagram(byId('diagram'), select, postAction)
const card = new NodeCard(byId('card'), postAction)
const loadPanel = new LoadPanel(byId('load'), connection, postAction)
/** The last `clusterState`, and when it arrived. */
let cluster
let updatedMs
let selectedId
let isDisconnected = false
/** Ends the wait before the next poll. */
let pollNow = () => {}

function show(overview) {
  showSource(overview.from, cluster?.from)
  cluster = clusterState(overview)
  updatedMs = Date.now()
  const { nodes, moments, events } = cluster
  setContent(byId('summary'), summarize(cluster))
  setContent(byId('hint'), ...hintFor(cluster))
  loadPanel.show(cluster)
  select(nodes.some(({ id }) => id === selectedId) ? selectedId : (cluster.leader ?? nodes[0].id))
  showShardMap(byId('shards'), cluster)
  if (moments.length > 0) showCharts(moments, electionsIn([events]))
  showEvents(mergedEvents([events], EVENTS_SHOWN))
  showSlow(
    byId('slow'),
    nodes.map(({ report }) => report?.slow ?? []),
  )
}

function select(id) {
  selectedId = id
  diagram.show(cluster, id)
  const node = cluster.nodes.find((each) => each.id === id)
  card.show(node, cluster, loadPanel.verificationOf(id))
}

/** Says which node the page reads from, and whether it has switched. */
function showSource(id, previousId) {
  if (id === previousId && !isDisconnected) return
  const hasSwitched = previousId !== undefined && id !== previousId
  const note = hasSwitched ? ` (switched from ${previousId})` : ''
  byId('source').classList.toggle('switched', hasSwitched)
  setContent(byId('source'), `Reading from ${id}${note}`)
}

function summarize({ nodes, leader, term, engine, shards }) {
  const responding = nodes.filter(({ report }) => report !== undefined).length
  const count = `${responding} of ${formatCount(nodes.length, 'node')} responding`
  if (shards === undefined)
    return `${leader ? `${leader} leads term ${term}` : engine ? `${engine} stores the keys` : 'No leader'} · ${count}`
  const led = shards.filter((shard) => shard.leader !== undefined).length
  return `${led} of ${shards.length} shards ${led === 1 ? 'has' : 'have'} a leader · ${count}`
}

function hintFor({ links, isPlayground }) {
  if (links.length === 0) return []
  if (isPlayground) return ['Click a node to select it. Click a link to cut it, and again to restore it.']
  return ['Click a node to select it. With ', html('code', {}, '--playground'), ', you can also cut links.']
}

function showCharts(samples, marks) {
  const line = (name, field = name) => ({ name, points: samples.map((sample) => [sample.atMs, sample[field]]) })
  const { atMs: nowMs, writes, reads, failed, half: p50, most: p99 } = samples.at(-1)
  byId('throughput-numbers').replaceChildren(
    ...legend([
      ['writes', formatCount(writes, 'write')],
      ['reads', formatCount(reads, 'read')],
      ...(failed > 0 ? [['errors', formatCount(Math.ceil(failed), 'error')]] : []),
    ]),
  )
  const top = roundAbove(Math.max(10, ...samples.map((sample) => Math.max(sample.writes, sample.reads))))
  const ticks = [0, top / 2, top].map((value) => [value, formatShort(value)])
  drawChart(byId('throughput'), {
    nowMs,
    marks,
    ticks,
    scale: (value) => value / top,
    lines: [
      line('reads'),
      line('writes'),
      ...(samples.some((sample) => sample.failed > 0) ? [line('errors', 'failed')] : []),
    ],
  })

  byId('latency-numbers').replaceChildren(
    ...legend([
      ['p50', `p50 ${formatDuration(p50)}`],
      ['p99', `p99 ${formatDuration(p99)}`],
    ]),
  )
  const times = [
    [0.1, '0.1 ms'],
    [1, '1 ms'],
    [10, '10 ms'],
    [100, '100 ms'],
    [1_000, '1 s'],
    [10_000, '10 s'],
  ]
  const scale = (value) => (Math.log10(value) + 1) / 5
  drawChart(byId('latency'), { nowMs, marks, ticks: times, scale, lines: [line('p99', 'most'), line('p50', 'half')] })
}

function legend(entries) {
  return entries.map(([name, text]) => html('span', { class: `key ${name}` }, text))
}

function showEvents(events) {
  const items = events.map(({ atMs, text }) => {
    const time = html('time', { datetime: new Date(atMs).toISOString() }, formatTime(atMs))
    return html('li', {}, time, html('span', {}, text))
  })
  setContent(byId('events'), ...items)
}

/** Sends an action to the cluster, and polls for its effect. Resolves with whether the action succeeded. */
async function postAction(path, body) {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await connection.fetch(path, ACTION_TIMEOUT_MS, request).catch(() => undefined)
  pollNow()
  if (response?.ok) {
    showNotice()
    return true
  }
  const { detail = `${cluster.from} did not respond` } = (await response?.json().catch(() => undefined)) ?? {}
  showNotice(`The action failed: ${detail}.`)
  return false
}

/** Shows a notice, or hides it if there are no parts. */
function showNotice(...parts) {
  byId('notice').hidden = parts.length === 0
  setContent(byId('notice'), ...parts)
}

/** Reports that the page can reach no node, and links to the other dashboards, which may still load. */
function showDisconnected() {
  if (cluster === undefined) return showNotice('The node that served this page is not responding.')
  setContent(byId('source'), `Last update from ${cluster.from} at ${formatTime(updatedMs)}`)
  loadPanel.show(cluster, true)
  const others = cluster.nodes.filter((node) => node.id !== cluster.from && originOf(node) !== undefined)
  if (others.length === 0) return showNotice(`${cluster.from} is not responding.`)
  const links = others.flatMap(({ id, address }, index) => [
    index === 0 ? ' ' : ', ',
    html('a', { href: address }, `${id}’s dashboard`),
  ])
  showNotice(`${cluster.from} is not responding, and ${failoverObstacle()}. Try`, ...links, '.')
}

function failoverObstacle() {
  if (!connection.canFailOver) return `the other nodes don’t accept requests from a page at ${location.origin}`
  return connection.needsLogin ? 'each of the other nodes needs its own login' : 'this page can reach no other node'
}

async function refresh() {
  const overview = await connection.poll().catch(() => undefined)
  if (overview === undefined) showDisconnected()
  else {
    show(overview)
    if (isDisconnected) showNotice()
  }
  isDisconnected = overview === undefined
  document.body.classList.toggle('stale', isDisconnected)
}

function pollIntervalMs() {
  if (document.hidden) return BACKGROUND_POLL_INTERVAL_MS
  const isChanging = cluster?.hasLeader === false || cluster?.shards?.some(({ isMoving }) => isMoving)
  return isChanging && !isDisconnected ? FAST_POLL_INTERVAL_MS : POLL_INTERVAL_MS
}

async function pollForever() {
  for (;;) {
    const interrupted = new Promise((resolve) => {
      pollNow = resolve
    })
    await refresh().catch(reportError)
    await Promise.race([interrupted, new Promise((resolve) => setTimeout(resolve, pollIntervalMs()))])
  }
}

/** Loads the list of modules once. It doesn't change while the node runs. */
async function loadModules() {
  const response = await connection.fetch('/dashboard/modules', ACTION_TIMEOUT_MS)
  if (response.ok) showModules(byId('modules'), await response.json())
}

addEventListener('click', doubleClickGuard(), { capture: true })
addEventListener('pagehide', () => loadPanel.save())
// Every link leads to a node's dashboard, so pass the load's state along.
for (const name of ['click', 'auxclick', 'contextmenu']) {
  addEventListener(name, ({ target, ctrlKey, metaKey, shiftKey }) => {
    const link = target.closest('a')
    if (link) loadPanel.addToLink(link, name === 'click' && !ctrlKey && !metaKey && !shiftKey)
  })
}

void pollForever()
loadModules().catch(() => {}) // the section is optional
