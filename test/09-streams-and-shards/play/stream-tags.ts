/** `npx tsx test/09-streams-and-shards/play/stream-tags.ts --partitions 16` prints each partition and its tag. */
import { groupPartition } from '#streams-and-shards/workers/group-partition'
import { readNumbers } from '../../03-networking/play/flags.ts'

const { partitions } = readNumbers('npx tsx test/09-streams-and-shards/play/stream-tags.ts', {
  partitions: { meaning: 'number of partitions', usual: 16, least: 1, most: 16_384 },
})
if (!Number.isInteger(partitions)) throw new RangeError(`--partitions must be an integer, not ${partitions}`)
for (let partition = 0; partition < partitions; partition++)
  console.log(partition, groupPartition('orders', partition, partitions).tag)
