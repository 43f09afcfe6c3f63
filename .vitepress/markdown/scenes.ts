/** Divides a demo's output into scenes, for the build and for the page. */

/** Returns each scene with its underlined heading. The suggestions at the end belong to none. */
export function scenesOf(output: string): readonly string[] {
  const [scenes = ''] = output.split('\nTry next:')
  return scenes
    .split(/^(?=.+\n-{3,}$)/m)
    .filter((scene) => /^.+\n-{3}/.test(scene))
    .map((scene) => scene.trimEnd())
}

/** Returns a scene's first line. */
export function headingOf(scene: string): string {
  return scene.slice(0, scene.indexOf('\n'))
}
