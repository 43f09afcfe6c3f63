/**
 * Draws the links between nodes. With fault injection, a click on a link cuts or restores it. Each link then also has a
 * button on its line, for the keyboard and for places where lines cross. The buttons share one tab stop, and the arrow
 * keys move between them.
 */
import { html, moveTo, onClick, setEnabled, svg } from './dom.js'

const ARROW_STEPS = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }

export class Links {
  #canvas
  #toolbar
  #postAction
  /** The elements of each link, in the order of `clusterState`'s links. */
  #views = []

  /** `postAction(path, body)` sends an action to the cluster, and resolves with whether it succeeded. */
  constructor(canvas, toolbar, postAction) {
    this.#canvas = canvas
    this.#toolbar = toolbar
    this.#postAction = postAction
    toolbar.addEventListener('keydown', (event) => this.#moveFocus(event))
    toolbar.addEventListener('focusin', ({ target }) => this.#setTabStop(target))
  }

  /** Creates the elements. `positions` has each node's point, in percent. */
  layOut(links, positions, canCut) {
    this.#views = links.map(({ ends }) => this.#createView(ends, positions))
    this.#canvas.replaceChildren(...this.#views.map(({ line }) => line))
    this.#canvas.classList.toggle('clickable', canCut)
    this.#toolbar.replaceChildren(...this.#views.map(({ button }) => button))
    this.#toolbar.hidden = !canCut || links.length === 0
    this.#setTabStop(this.#toolbar.firstElementChild)
  }

  /** Shows the state of each link. A link can't be cut or restored while either node is unresponsive. */
  show(links) {
    for (const [index, { name, state, canToggle }] of links.entries()) {
      const { line, button } = this.#views[index]
      line.dataset.state = state
      line.classList.toggle('disabled', !canToggle)
      button.dataset.state = state
      button.title = `${state === 'cut' ? 'Restore' : 'Cut'} link ${name}`
      button.ariaLabel = button.title
      setEnabled(button, canToggle)
    }
    const broken = links.filter(({ state }) => state === 'cut' || state === 'down')
    const summary = broken.map(({ name, state }) => `${name} is ${state}`).join(', ')
    this.#canvas.ariaLabel = `Links: ${summary || 'all up'}`
  }

  #createView(ends, positions) {
    const [from, to] = ends.map((id) => positions.get(id))
    const coordinates = { x1: `${from.x}%`, y1: `${from.y}%`, x2: `${to.x}%`, y2: `${to.y}%` }
    const line = svg('g', {}, ...['wire', 'target'].map((name) => svg('line', { class: name, ...coordinates })))
    const button = html('button', { type: 'button' })
    for (const element of [line, button]) element.dataset.link = ends.join(' ')
    // With an even number of nodes, the lines between opposite nodes all cross in their middle.
    const isDiameter = positions.size > 2 && from.x + to.x === 100 && from.y + to.y === 100
    const share = isDiameter ? 0.37 : 0.5
    moveTo(button, { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) })
    onClick(button, () => this.#toggle(ends, button.dataset.state === 'cut'))
    line.addEventListener('click', () => button.click())
    const highlight = (isOn) => () => line.classList.toggle('highlighted', isOn)
    for (const name of ['pointerenter', 'focus']) button.addEventListener(name, highlight(true))
    for (const name of ['pointerleave', 'blur']) button.addEventListener(name, highlight(false))
    return { line, button }
  }

  /** Sends the action to both nodes, because only one of them opened the connection. */
  async #toggle([one, other], isCut) {
    const act = isCut ? 'join' : 'cut'
    if (await this.#postAction('/playground', { node: one, act, from: other }))
      await this.#postAction('/playground', { node: other, act, from: one })
  }

  #moveFocus(event) {
    const step = ARROW_STEPS[event.key]
    if (step === undefined) return
    event.preventDefault()
    const buttons = [...this.#toolbar.children]
    buttons.at((buttons.indexOf(event.target) + step) % buttons.length).focus()
  }

  #setTabStop(current) {
    for (const button of this.#toolbar.children) button.tabIndex = button === current ? 0 : -1
  }
}
