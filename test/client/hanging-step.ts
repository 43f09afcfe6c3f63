/** `hanging-step.ts NODES` closes its client during a step that never ends, and should then exit by itself. */
import { connect, saga } from '../../chapters/client.ts'

const kv = await connect({ nodes: (process.argv[2] ?? '').split(','), timeoutMs: 60_000 })
const run = () => new Promise<never>(() => void kv.close().then(() => console.log('closed')))
void saga(kv, 'hanging', [{ name: 'hang', run, compensate: async () => {} }])
