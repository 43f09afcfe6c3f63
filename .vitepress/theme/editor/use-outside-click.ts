/** Closes a menu when the reader clicks elsewhere. */
import { onBeforeUnmount, onMounted, type Ref } from 'vue'

/** Calls `close` for each press of a pointer outside `menu`. */
export function useOutsideClick(menu: Readonly<Ref<HTMLElement | null>>, close: () => void): void {
  const onPress = (event: Event) => {
    if (menu.value !== null && !event.composedPath().includes(menu.value)) close()
  }
  onMounted(() => document.addEventListener('pointerdown', onPress))
  onBeforeUnmount(() => document.removeEventListener('pointerdown', onPress))
}
