/** Stores a large value, and reads it back. */
import { send } from './client.ts'

const plan = 'x'.repeat(200_000)
console.log('SET:', await send('SET', 'big', plan))
const stored = await send('GET', 'big')
console.log(`GET: ${stored.length} of ${plan.length} bytes`)
