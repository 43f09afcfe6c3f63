/** The live run of the shards figure. */
import { advanceLiveRun } from '../reader-code/live-run.ts'
import { Nodes, type View } from './nodes.ts'

export type UserAction =
  { readonly kind: 'add' | 'overload' } | { readonly kind: 'remove' | 'toggle'; readonly name: string }

export const beginNodes = () =>
  advanceLiveRun<undefined, UserAction, Nodes, View>({
    create: () => Nodes.begin(),
    act(nodes, action) {
      switch (action.kind) {
        case 'add':
          return nodes.add()
        case 'overload':
          nodes.isHot = !nodes.isHot
          return
        case 'remove':
          return nodes.remove(action.name)
        case 'toggle':
          return nodes.toggle(action.name)
      }
    },
    pass: (nodes, durationMs) => nodes.pass(durationMs),
    view: (nodes) => nodes.view,
  })
