/** A process that starts one transfer, and kills itself before a given write: `NODES FROM TO WRITES`. */
import { connect } from '#client/connection/connect.node'
import { transactions } from '#client/transactions/transactions.node'
import { transfer } from '#transactions/simulated/bank'
import { beforeEachSet } from './intercepted-client.ts'

const [nodes = '', from = '', to = '', writes = ''] = process.argv.slice(2)
const client = await connect({ nodes: nodes.split(','), timeoutMs: 60_000 })
const remaining = Array.from({ length: Number(writes) }).keys()
const doomed = beforeEachSet(client, () => {
  if (remaining.next().done) process.kill(process.pid, 'SIGKILL')
})
await transactions(doomed).run((each) => transfer(each, from, to, 7))
await client.close()
