/** The load panel: shows how many writes were acknowledged, and whether any of them has been lost. */
import { html, onClick, setContent, setEnabled } from './dom.js'
import { Load } from './load.js'
import { formatCount, formatDuration } from './numbers.js'

/** The key for the load's state in session storage (for a reload), and in links to other nodes' dashboards. */
const STORAGE_KEY = 'load'

const count = (number) => number.toLocaleString('en')

export class LoadPanel {
  #section
  #button
  #kill
  #load
  #cluster
  #connection

  /** `postAction(path, body)` sends an action to the cluster. */
  constructor(section, connection, postAction) {
    this.#connection = connection
    this.#section = section
    this.#button = section.querySelector('.first')
    this.#button.addEventListener('click', () => this.#toggle())
    this.#kill = section.querySelector('.kill')
    onClick(this.#kill, () => postAction('/playground', { node: this.#kill.dataset.node, act: 'kill' }))
  }

  /** Saves the load's state for a reload. */
  save() {
    if (this.#load !== undefined) sessionStorage.setItem(STORAGE_KEY, String(this.#load))
  }

  /**
   * Adds the load's state to a link to another node's dashboard. If `isLeaving`, the user is leaving this page, so the
   * load stops writing.
   */
  addToLink(link, isLeaving) {
    if (this.#load === undefined) return
    link.hash = `${STORAGE_KEY}=${this.#load}`
    if (isLeaving) this.#load.stop()
  }

  /** Returns the result of the last verification through a node. */
  verificationOf(node) {
    return this.#load?.byNode.get(node)
  }

  #toggle() {
    if (this.#load?.isWriting) this.#load.stop()
    else {
      if (!this.#load?.canContinue) this.#setLoad(new Load(this.#connection))
      this.#load.start()
    }
    this.show(this.#cluster)
  }

  /** Resumes a load that a previous page started. */
  #resume(nodes) {
    const inLink = wasLinkedBy(nodes) ? new URLSearchParams(location.hash.slice(1)).get(STORAGE_KEY) : null
    if (location.hash !== '') history.replaceState(null, '', location.pathname)
    const load = new Load(this.#connection, inLink ?? sessionStorage.getItem(STORAGE_KEY) ?? '')
    if (load.started > 0 && load.isActive) this.#setLoad(load)
  }

  #setLoad(load) {
    this.#load = load
    void load.verify(() => {
      if (this.#load !== load) return []
      return this.#cluster?.nodes.filter(({ report }) => report !== undefined).map(({ id }) => id) ?? []
    })
  }

  /** Updates the panel from a `clusterState`. `isDisconnected` means that the page can reach no node. */
  show(cluster, isDisconnected = false) {
    if (this.#cluster === undefined) this.#resume(cluster.nodes)
    this.#cluster = cluster
    this.#section.hidden = false
    const load = this.#load
    setContent(this.#part('#about'), describeCluster(cluster))
    setContent(this.#button, load?.isWriting ? 'Stop load' : 'Start load')
    const target = isDisconnected ? undefined : chooseKillTarget(cluster)
    if (target?.isLocal) {
      this.#kill.dataset.node = target.id
      setContent(this.#kill, target.leads ? 'Kill the leader' : `Kill ${target.id}`)
    }
    this.#kill.hidden = !(load?.isWriting && cluster.isPlayground && this.#kill.dataset.node)
    setEnabled(this.#kill, target?.isLocal === true)
    const nextStep = isDisconnected ? [describeWait(load)] : suggestNextStep(cluster, load, target)
    setContent(this.#part('.next'), ...nextStep)
    this.#part('.counts').hidden = load === undefined
    if (load === undefined) return
    const { expected, lost } = load.last
    setContent(this.#part('.confirmed'), count(load.confirmed))
    setContent(this.#part('.found'), expected === 0 ? '–' : count(expected - lost.length))
    setContent(this.#part('.lost'), count(lost.length))
    this.#section.dataset.state = lost.length > 0 ? 'lost' : 'intact'
    setContent(this.#part('.verdict'), ...describeWrites(load))
  }

  #part(selector) {
    return this.#section.querySelector(selector)
  }
}

/** Whether the user came from another node's dashboard. A link on another site must not make this page write. */
function wasLinkedBy(nodes) {
  if (document.referrer === '') return false
  const { hostname, port } = new URL(document.referrer)
  const addresses = nodes.flatMap(({ address }) => (address === '' ? [] : new URL(address)))
  return addresses.some((own) => own.port === port && [own.hostname, 'localhost'].includes(hostname))
}

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven']
const spellOut = (number) => NUMBERS[number] ?? String(number)
const code = (text) => html('code', {}, text)

/** Returns a short description of the cluster and its fault tolerance. */
function describeCluster({ nodes, sparedMax: toleratedFailures, engine, shards }) {
  const several = `${spellOut(nodes.length)[0].toUpperCase()}${spellOut(nodes.length).slice(1)} nodes`
  if (engine !== undefined)
    return `${several} serve one database, whose data is stored in ${engine}. It stays available as long as one of them is up.`
  if (nodes.length === 1)
    return 'One node keeps all data on its disk. Kill it, and every confirmed write is still there after it restarts.'
  if (shards !== undefined)
    return `${several} serve one database, split into ${spellOut(shards.length)} shards. Each shard has a leader. When a node fails, others take over its shards, and no confirmed write is lost.`
  if (toleratedFailures === 0)
    return `${several} keep the same data. When one of them fails, the other waits for it, and no confirmed write is lost.`
  return `${several} keep the same data. Any ${spellOut(toleratedFailures)} of them may fail: the others keep serving, and no confirmed write is lost.`
}

/**
 * Picks the most instructive node to kill, provided that all nodes are up: the leader or, if there is no single leader,
 * a node that this page doesn't depend on.
 */
function chooseKillTarget({ nodes, from, leader }) {
  if (nodes.some(({ report }) => report === undefined)) return undefined
  const others = nodes
    .filter(({ id }) => id !== from)
    .sort((one, other) => (other.shardsLed ?? 0) - (one.shardsLed ?? 0))
  const leads = leader !== undefined
  const target = leads ? nodes.find(({ id }) => id === leader) : others[0]
  return target?.process && { ...target, leads, isLocal: target.process.state === 'runs' }
}

/** Returns the suggestion for what to do next. */
function suggestNextStep(cluster, load, target) {
  const { nodes, shards, isPlayground, canPause, hasLeader, hasMajority } = cluster
  if (load === undefined) {
    const which = target === undefined ? 'a node' : target.leads ? `the leader, ${target.id},` : target.id
    return [`Write small keys, and read them back. Then kill ${which} and see whether any is lost.`]
  }
  if (!load.isActive) return ['Start the load again to write new keys.']
  const noMajority = `No majority is left${shards === undefined ? '' : ' in at least one shard'}`
  if (!load.isWriting && !hasMajority) return [`${noMajority}, so the confirmed writes can't be read back.`]
  if (!load.isWriting) return ['Confirmed writes are read back repeatedly through each node.']
  const partition = describePartition(cluster)
  if (partition !== undefined) return [partition]
  if (!hasMajority) return [`${noMajority}: too few nodes can reach each other to confirm a write.`]
  if (nodes.some(({ report }) => report === undefined)) {
    const gone = nodes.filter(({ report }) => report === undefined || report.isCut).map(({ id }) => id)
    const without = `Without ${gone.join(' and ')}, the others`
    return [hasLeader ? `${without} keep serving.` : `${without} elect a leader.`]
  }
  if (target === undefined) return ['Confirmed writes are read back through each node.']
  if (isPlayground && target.isLocal) return ['See whether anything is lost.']
  const command = canPause ? `kill -9 ${target.process.pid}` : `taskkill /F /PID ${target.process.pid}`
  const which = target.leads ? `the leader, ${target.id}` : target.id
  return [
    `Now kill ${which}, and see whether anything is lost: `,
    code(command),
    target.isLocal ? ' in a terminal.' : ' on its machine.',
  ]
}

/** Says why the writes wait, if a cut separates the page's node from all other nodes, or from a leader. */
function describePartition({ nodes, links, from }) {
  const ownLinks = links.filter(({ ends }) => ends.includes(from))
  if (ownLinks.length === 0) return undefined
  const stateOf = (id) => nodes.find((node) => node.id === id).state
  const through = `The page writes through ${from}`
  if (stateOf(from) === 'cut') return `${through}, which is cut off, so the load waits.`
  const cut = ownLinks.filter(({ state }) => state === 'cut')
  if (cut.length === ownLinks.length) return `${through}, whose links are all cut.`
  const isCutFromLeader = cut.some(({ ends }) => ends.some((id) => id !== from && stateOf(id) === 'leader'))
  return isCutFromLeader ? `${through}, whose link to the leader is cut.` : undefined
}

function describeWait(load) {
  return load?.isWriting
    ? 'Writes wait until the page reaches a node.'
    : 'You can continue when the page reaches a node.'
}

/** Summarizes what is known about the writes. */
function describeWrites(load) {
  const { lost, node } = load.last
  if (lost.length > 0) {
    const which = lost.slice(0, 3).join(', ')
    return [
      `Not found through ${node}: ${which}${lost.length > 3 ? ' and more' : ''}. Unless a client deleted these keys, confirmed writes were lost.`,
    ]
  }
  if (load.error !== undefined) return [`Writing stopped: ${load.error}.`]
  const states = [...load.pending.values()]
  const [unknown, refused] = ['unknown', 'refused'].map((state) => states.filter((each) => each === state).length)
  if (unknown > 0) return [`${formatCount(unknown, 'write')} may or may not have taken effect. The page is retrying.`]
  if (refused > 0)
    return [`${formatCount(refused, 'write')} did not take effect: ${load.lastFailure}. The page is retrying.`]
  if (!load.isActive)
    return ['The five-minute run is over. The page has stopped reading, and the keys will expire soon.']
  return load.slowestMs > 0 ? [`The slowest write took ${formatDuration(load.slowestMs)}.`] : []
}
