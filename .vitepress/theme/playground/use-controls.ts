/** What the reader can do in every playground: aim at a node, cause a fault, send a command, and move in time. */
import { computed } from 'vue'
import type { Action } from '#minikv-checks/playground/protocol'
import { hasReached, stageOf } from '#minikv-checks/step-order'
import { faultsOf } from './faults.ts'
import { flightsAt } from './flights.ts'
import { useAim } from './use-aim.ts'
import { type View, WIDE_FROM_PX } from './use-view.ts'

export type Controls = ReturnType<typeof useControls>

type Aim = ReturnType<typeof useAim>

export function useControls(view: View) {
  const { session, states, links, prepared } = view
  const faultAim = useAim(states, links)
  const commandAim = useAim(states, links, prepared?.asksFollower ? 'follower' : 'leader')

  function act(action: Action): boolean {
    if (!session.act(action)) return false
    faultAim.follow(action)
    commandAim.follow(action)
    return true
  }
  function resetAims(): void {
    faultAim.reset()
    commandAim.reset()
  }
  function startOver(): void {
    resetAims()
    session.startOver()
  }
  function goTo(atMs: number): void {
    session.followsStory.value = session.story.value?.beats.some((beat) => beat.atMs === atMs) === true
    session.playback.pause()
    session.playback.scrub(atMs)
  }
  return { ...useFaults(view, faultAim), ...useConsole(view, commandAim, act), act, resetAims, startOver, goTo }
}

/** `mainFaults` has the props of the row of buttons that is always visible. */
function useFaults({ tag, session, run, mode, states, links, hasTerms }: View, { choice, aim }: Aim) {
  const message = computed(() => {
    const flights = session.timeline.value?.flights
    if (flights === undefined) return undefined
    const flight = flightsAt(flights, session.playback.nowMs.value).find(({ isLost }) => !isLost)
    return flight && flights.legs[flight.id]?.message
  })
  const faults = computed(() =>
    faultsOf({
      stage: stageOf(tag.step),
      situation: tag.situation,
      knowsSyncs: hasReached(tag.step, '2b'),
      aim: aim.value,
      states: states.value,
      links: links.value,
      message: message.value,
    }),
  )
  const aimedNode = computed(() => aim.value?.state.node)
  const mainFaults = computed(() => {
    const aims = [...(hasTerms.value ? ['leader'] : []), ...(run.value?.nodes ?? ['a', 'b', 'c'])]
    const isAtLeader = aim.value?.target === 'leader' || (choice.value === 'leader' && hasTerms.value)
    return {
      faults: faults.value.main,
      aims: mode.value === 'cluster' ? aims : [],
      chosen: isAtLeader ? 'leader' : aimedNode.value,
    }
  })
  function aimAt(target: string): void {
    choice.value = target
  }
  return { mainFaults, moreFaults: computed(() => faults.value.more), aimedNode, aimAt }
}

/** `terminal` has the props of `Console.vue`, and `receiver` is its model. */
function useConsole(view: View, { choice, aim }: Aim, act: (action: Action) => boolean) {
  const { run, mode, hasTerms, allKeyEvents } = view
  const receivers = computed(() => {
    if (mode.value !== 'cluster') return []
    return [...(hasTerms.value ? ['leader', 'follower'] : []), ...(run.value?.nodes ?? [])]
  })
  const receiver = computed({
    get: () => (receivers.value.includes(choice.value) ? choice.value : (aim.value?.state.node ?? 'leader')),
    set(chosen) {
      choice.value = chosen
    },
  })
  const keyReplies = computed(
    () => new Map(allKeyEvents.value.flatMap(({ replyMs, isWrong = false }) => (replyMs ? [[replyMs, isWrong]] : []))),
  )
  function send(command: Action & { readonly kind: 'command' }): boolean {
    const node = mode.value === 'cluster' ? aim.value?.target : undefined
    return act(node === undefined ? command : { ...command, node })
  }
  const terminal = computed(() => ({
    lines: run.value?.lines ?? [],
    nowMs: view.shownMs.value,
    mode: mode.value,
    suggestions: view.defaults.commands,
    receiver: mode.value === 'cluster' ? aim.value?.state.node : undefined,
    receivers: receivers.value,
    keyReplies: keyReplies.value,
    hasClock: view.hasClock,
    send,
  }))
  return { terminal, receiver }
}

/** Returns the keys that play a run, or its story. */
export function keysOf(player: () => { toggle(): void; step(direction: 1 | -1): void }) {
  return [
    { key: ' ', name: 'Space', does: 'play or pause', press: () => player().toggle() },
    { key: 'ArrowLeft', name: '←', does: 'go to the previous event', press: () => player().step(-1) },
    { key: 'ArrowRight', name: '→', does: 'go to the next event', press: () => player().step(1) },
  ]
}

/** Returns the props and listeners of `ClusterView.vue`, without its timeline and its name. */
export function ringOf({ tag, session, screen, ...view }: View, { aimedNode, aimAt, act }: Controls) {
  return {
    nowMs: session.playback.nowMs.value,
    states: view.states.value,
    links: view.links.value,
    hasTerms: view.hasTerms.value,
    showsVotes: stageOf(tag.step) <= 5,
    culprit: view.flag.value?.node,
    shouldPublish: session.answer.value?.program === 'mine' && hasReached(tag.step, '5b'),
    isWide: (screen.width.value ?? Infinity) >= WIDE_FROM_PX,
    live: view.canAct,
    chosen: aimedNode.value,
    onChoose: aimAt,
    onAct: act,
  }
}
