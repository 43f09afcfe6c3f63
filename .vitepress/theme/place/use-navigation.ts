/** Connects a `Navigation` to the router and to the browser's events. */
import { useRouter } from 'vitepress'
import { type InjectionKey, inject, nextTick, onMounted, provide } from 'vue'
import { Navigation } from './navigation.ts'
import { protectKeys } from './saved-places.ts'

const navigationKey: InjectionKey<Navigation> = Symbol('navigation')

/** The result says whether the reader has come back to a place. A component must then not scroll to what the address names. */
export function useHasReturned(): () => boolean {
  const navigation = inject(navigationKey, undefined)
  return () => navigation?.hasReturned ?? false
}

/** Call this once, in the layout. `onLeave` runs at the start of each navigation, also within a page. */
export function useNavigation(onLeave: () => void): void {
  const router = useRouter()
  const navigation = new Navigation(router.route)
  provide(navigationKey, navigation)

  function leave(): void {
    navigation.leave()
    onLeave()
  }

  onMounted(() => {
    protectKeys()
    history.scrollRestoration = 'manual'
    navigation.start()
    let isFollowedLink = false
    router.onBeforeRouteChange = () => {
      isFollowedLink = true
      leave()
    }
    router.onAfterRouteChange = async (to) => {
      await nextTick()
      const isSuperseded = new URL(to, location.href).pathname !== router.route.path
      if (!isSuperseded) navigation.arrive(isFollowedLink)
    }
    addEventListener('popstate', ({ state }) => {
      isFollowedLink = false
      leave()
      navigation.recall()
      if (state === null) navigation.arrive(false) // the reader has typed another fragment, which the router ignores
    })
    // A duplicate of the tab gets a copy of the storage, without any event in this tab.
    document.addEventListener('scrollend', () => navigation.save())
    document.addEventListener('toggle', () => navigation.save(), { capture: true })
    // A phone may discard a hidden tab without a `pagehide`.
    document.addEventListener('visibilitychange', () => navigation.save())
    addEventListener('pagehide', () => {
      navigation.save()
      navigation.saveForReload()
      // A built page shows its text before its scripts run, and the browser's guess is better than the top.
      if (import.meta.env.PROD) history.scrollRestoration = 'auto'
    })
    addEventListener('pageshow', () => {
      history.scrollRestoration = 'manual'
    })
  })
}
