/**
 * The node that the buttons or the console address. Each has its own aim, so that killing a node doesn't send the next
 * command there. An action names the node by its role where it has one, because another program, or the same one after
 * a save, may elect another leader.
 */
import { computed, type Ref, ref } from 'vue'
import type { Action, Cuts, NodeState } from '#minikv-checks/playground/protocol'
import { isCutOff, leadersOf, membersOf } from './cluster-scene.ts'

/** A node, as an action names it, and as a button does. */
export interface Aim {
  readonly target: string
  readonly label: string
  readonly state: NodeState
}

export function useAim(
  states: Readonly<Ref<readonly NodeState[]>>,
  links: Readonly<Ref<Cuts['links']>>,
  firstChoice: 'leader' | 'follower' = 'leader',
) {
  /** `leader`, `follower`, `isolated` or a node's name. */
  const choice = ref<string>(firstChoice)

  const aim = computed((): Aim | undefined => {
    const [leader] = leadersOf(states.value)
    const members = membersOf(states.value)
    const running = states.value.filter(
      ({ node, condition }) => condition !== 'down' && members?.includes(node) !== false,
    )
    const follower = leader && running.find((state) => state !== leader)
    if (choice.value === 'follower' && follower) return { target: 'follower', label: 'a follower', state: follower }
    const cutOff = states.value.filter(({ node }) => isCutOff(node, states.value.length, links.value))
    const isolated = cutOff.length === 1 ? cutOff[0] : undefined
    const chosen = choice.value === 'isolated' ? isolated : states.value.find(({ node }) => node === choice.value)
    if (chosen === undefined && leader !== undefined) return { target: 'leader', label: 'the leader', state: leader }
    const state = chosen ?? running[0] ?? states.value[0]
    return state && { target: state === isolated ? 'isolated' : state.node, label: `node ${state.node}`, state }
  })

  /** A leader that the reader cuts off stays their aim for one command, even if the others replace it first. */
  function follow(action: Action): void {
    const isAimedAt = (node: string) => node === 'leader' || node === aim.value?.state.node
    const cutsOffAim = action.kind === 'partition' && action.nodes.length === 1 && action.nodes.every(isAimedAt)
    if (cutsOffAim && choice.value === 'leader') choice.value = 'isolated'
    if ((action.kind === 'heal' || action.kind === 'command') && choice.value === 'isolated') choice.value = 'leader'
  }

  function reset(): void {
    choice.value = firstChoice
  }
  return { choice, aim, follow, reset }
}
