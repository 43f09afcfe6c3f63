/** Links that open a replay over the current page, so that the code and the report stay as they are. */
import { withBase } from 'vitepress'
import { type AnchorHTMLAttributes, type InjectionKey, inject, type Ref } from 'vue'

/** Each click makes a new request, so that the same run can be opened again. */
export interface ReplayRequest {
  readonly run: string
}

export const replayRequestKey: InjectionKey<Ref<ReplayRequest | undefined>> = Symbol('replay request')

/** Returns a function from a run's name to the attributes of its link. With a modifier key, the link opens a tab. */
export function useReplayLink(): (run: string) => AnchorHTMLAttributes {
  const request = inject(replayRequestKey, undefined)
  return (run) => ({
    href: withBase(`/replay.html?run=${run}`),
    target: '_blank', // the router leaves such links alone
    'aria-haspopup': 'dialog',
    onClick(event) {
      if (request === undefined || event.ctrlKey || event.metaKey || event.shiftKey) return
      event.preventDefault()
      request.value = { run }
    },
  })
}
