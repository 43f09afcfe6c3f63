/**
 * `npx tsx test/07-key-value-service/play/pipelines.ts` simulates three nodes with 2,000 orders in flight each, and one
 * pipeline per node that totals what customers owe. The nodes crash and restart in turn.
 */
import '../../../chapters/commands/require-node.mjs'
import { runPipelines } from '../fixtures/three-pipelines.ts'

const { outcomes, pipelines } = await runPipelines({ inFlight: 2_000, orders: 15_000, log: console.log })
const confirmed = [...outcomes].filter(([, kind]) => kind === 'done').map(([order]) => order)
console.log(`${confirmed.length} of ${outcomes.size} orders were acknowledged. Of these,`)
for (const [index, { seen, owed }] of pipelines.entries()) {
  const lost = confirmed.filter((order) => !seen.has(order)).length
  const repeated = [...seen.values()].filter((times) => times > 1).length
  const sum = [...owed.values()].reduce((total, each) => total + each, 0)
  console.log(`  pipeline ${index + 1} lost ${lost}, and processed ${repeated} twice; customers owe ${sum}`)
}
