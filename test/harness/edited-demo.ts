/** Runs a copy of a chapter's demo in which one line is changed, as a reader would change it. */
import type { DemoEdit } from '../../.vitepress/markdown/demo-edits.ts'
import { editOf, sceneOf } from '../../.vitepress/markdown/demos.ts'
import type { Demo } from '../../chapters/demo-context.ts'
import { SceneStuck } from '../../chapters/demo-scenes.ts'
import { importEdited } from './edited-module.ts'
import { outputOf } from './program.ts'

/** Returns the edit's scene, with the message that ends it if it can't finish. The default is the page's edit. */
export async function editedScene(folder: string, edit: DemoEdit = editOf(folder)): Promise<string> {
  const { demo } = await importEdited<{ readonly demo: Demo }>(`chapters/${folder}/demo.ts`, [edit])
  const output = await outputOf(async ({ clock, print }) => {
    try {
      await demo({ clock, print, seed: 1, options: {} })
    } catch (error) {
      if (!(error instanceof SceneStuck)) throw error
      print(`\n${error.message}`)
    }
  })
  return `${sceneOf(output, edit.scene)}\n`
}
