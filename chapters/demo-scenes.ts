/** What the scenes of all demos share: text that fits a terminal, and waiting with a time limit. */
import { sleep } from '#message-passing/clock'
import type { Simulation } from '#message-passing/simulation'
import { wrap } from './commands/terminal/wrap.ts'
import type { DemoContext } from './demo-context.ts'

/** The width of a demo's output. */
export const COLUMNS = 80

/** Prints a label and its text. Text that doesn't fit continues on the next line, to the right of the label. */
export function printRow({ print }: Pick<DemoContext, 'print'>, label: string, text: string): void {
  const lines = wrap(text, COLUMNS - label.length).split('\n')
  for (const [index, line] of lines.entries())
    print(((index === 0 ? label : ' '.repeat(label.length)) + line).trimEnd())
}

/** Prints an event and its time. */
export function printEvent(context: DemoContext, atMs: number, text: string): void {
  printRow(context, `${String(Math.round(atMs)).padStart(8)} ms  `, text)
}

/** Prints a paragraph that says how to read the output below it. */
export function legend(context: DemoContext, ...sentences: readonly string[]): void {
  printRow(context, '', sentences.join(' '))
  context.print('')
}

/** Ends the demo in this chapter's folder: names its source file, and suggests variations, each with its purpose. */
export function suggest(context: DemoContext, folder: string, commands: Readonly<Record<string, string>>): void {
  const print = context.printVariation ?? context.print
  print('')
  print(`Try next: edit this demo, chapters/${folder}/demo.ts, or run`)
  for (const [command, purpose] of Object.entries(commands)) {
    print(`  ${command}`) // alone on its line, so that the line can be pasted
    print(`      ${purpose}`)
  }
}

/** Thrown if a scene waits for something that doesn't happen. The reader sees only the message. */
export class SceneStuck extends Error {
  override readonly name = 'SceneStuck'

  constructor(reason: string) {
    super(wrap(`The scene can't finish: ${reason}.`, COLUMNS))
  }
}

/** How a demo plays its simulation. */
export interface Playback {
  readonly stepMs: number
  /** The factor by which simulated time is slowed down, so that the output can be read. */
  readonly slowness: number
  /** The longest wait for one event, in simulated time. */
  readonly waitMsMax: number
}

/** After this much of the reader's time, the rest of a wait runs at full speed. */
const SLOW_MS_MAX = 8_000

/** Runs the simulation until the condition holds. At the limit, throws a `SceneStuck` that names what was `awaited`. */
export async function runUntil(
  { clock }: DemoContext,
  world: Pick<Simulation<unknown>, 'nowMs' | 'run'>,
  { stepMs, slowness, waitMsMax }: Playback,
  awaited: string,
  condition: () => boolean,
): Promise<void> {
  for (let waitedMs = 0; !condition(); waitedMs += stepMs) {
    if (waitedMs >= waitMsMax) throw new SceneStuck(`it waited ${waitMsMax / 1_000} simulated seconds for ${awaited}`)
    await world.run(world.nowMs + stepMs)
    await sleep(clock, waitedMs * slowness < SLOW_MS_MAX ? stepMs * slowness : 0)
  }
}
