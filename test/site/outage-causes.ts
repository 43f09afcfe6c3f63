/** How a reader causes each outage. The test of the first screen and the preview images both follow these steps. */
import type { Page } from 'playwright-core'
import { figureIsLive } from './browser.ts'

interface Cause {
  /** The buttons to click, in order. */
  readonly buttons: readonly string[]
  /** Text that the figure shows once the outage has begun. */
  readonly effect: RegExp
}

const DEPLOY = 'Deploy a day’s changes'

const CAUSES: Readonly<Record<string, Cause>> = {
  'circleci-2015': { buttons: ['An hour of pushes at once'], effect: /No machine is building/ },
  'cloudflare-2020': { buttons: ['Break half of c’s switch'], effect: /of the last 8 writes failed/ },
  'cloudflare-2025': { buttons: ['Send a file with 240 features'], effect: /the proxy gave up/ },
  'crowdstrike-2024': { buttons: ['Send file 2'], effect: /No ticket has been sold for [1-9]/ },
  'dynamodb-2015': { buttons: ['Cut the network for a moment', 'Wait'], effect: /none of them serves its clients/ },
  'github-2018': {
    buttons: ['Cut the network', 'Write', 'Write', 'Restore the network'],
    effect: /No read can find them/,
  },
  'kinesis-2020': { buttons: ['Add a server', 'Add a server'], effect: /None of them knows where a shard is/ },
  'knight-2012': { buttons: ['Send each server an order'], effect: /an instruction to keep buying/ },
  'openai-2023': { buttons: ['Ada Cancel'], effect: /4 people see another user’s titles/ },
  'roblox-2021': { buttons: [DEPLOY, DEPLOY, DEPLOY], effect: /Now a write takes 2\.0 s/ },
}

/** Waits until the open outage page is interactive, causes its outage, and waits for the effect. */
export async function causeOutage(page: Page, slug: string): Promise<void> {
  const cause = CAUSES[slug]
  if (cause === undefined) throw new Error(`add the steps that cause the outage "${slug}" to outage-causes.ts`)
  await figureIsLive(page)
  const figure = page.locator('.figure')
  const effect = figure.locator('.figure-sentence, .cluster-status').filter({ hasText: cause.effect })
  if ((await effect.count()) > 0) throw new Error(`${slug} shows ${cause.effect} before its outage`)
  for (const name of cause.buttons) await figure.getByRole('button', { name }).click()
  await effect.waitFor()
}
