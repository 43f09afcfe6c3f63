/** Tempting fixes of the locker service, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/02-serialization/lockers.node.ts'
const KEY = `\`parcel-v2:\${id}\``
const PARSE = `const { id, to } = JSON.parse(body)
    if (typeof id !== 'string')`
/** The label as version 1 sends it. */
const V1 = `(await (await fetch(url.replace('/v2/', '/v1/'))).text())`

export const mutants: readonly Mutant[] = [
  {
    name: 'converts a parcel’s ID to a bigint after parsing it',
    file,
    find: KEY,
    replace: `'parcel:' + BigInt(JSON.parse(${V1}).id)`,
    caughtBy: 'the morning of the complaint',
    sources: ['cockroachdb/cockroach#15721'],
  },
  {
    name: 'converts a parcel’s ID to a string in a reviver',
    file,
    find: 'JSON.parse(body)',
    replace: `JSON.parse(${V1}, (name, value) => (name === 'id' ? String(value) : value))`,
    caughtBy: 'the morning of the complaint',
  },
  {
    name: 'adds the recipient to a parcel’s rounded ID',
    file,
    find: KEY,
    replace: `'parcel:' + Number(id) + to`,
    caughtBy: 'two parcels on one day',
  },
  {
    name: 'identifies a parcel by its barcode',
    file,
    find: KEY,
    replace: `'parcel:' + barcode`,
    caughtBy: 'a parcel is moved',
  },
  {
    name: 'identifies a parcel by its label’s whole text',
    file,
    find: KEY,
    replace: `'parcel:' + body`,
    caughtBy: 'a parcel is moved',
  },
  {
    name: 'quotes every long number in a label, even inside a string',
    file,
    find: PARSE,
    replace: `const { id, to } = JSON.parse(${V1}.replace(/:\\s*(\\d{16,})/g, ':"$1"'))\nif (id === undefined)`,
    caughtBy: 'senders write what they like',
  },
  {
    name: 'rejects a parcel whose ID is no safe integer',
    file,
    find: `typeof id !== 'string'`,
    replace: '!Number.isSafeInteger(Number(id))',
    caughtBy: 'the morning of the complaint',
  },
  {
    name: 'keeps only the last digits of a parcel’s ID',
    file,
    find: KEY,
    replace: `'parcel-v2:' + id.slice(-15)`,
    caughtBy: 'many parcels',
  },
  {
    name: 'stores a parcel’s exact ID under the prefix of the rounded ones',
    file,
    find: KEY,
    replace: `'parcel:' + id`,
    caughtBy: 'equals an old parcel’s rounded one',
  },
  {
    name: 'abandons the locker codes that were sent before the fix',
    file,
    find: 'new Redis(redisUrl)',
    replace: `new Redis(redisUrl, { keyPrefix: 'v2:' })`,
    caughtBy: 'before your fix',
  },
  {
    name: 'keeps only the two latest codes of a parcel',
    file,
    find: 'return [201, { to, code: await createCode(key) }]',
    replace: `const code = await createCode(key)
    if ((await redis.rpush('codes:' + key, code)) > 2) await redis.del('code:' + (await redis.lpop('codes:' + key)))
    return [201, { to, code }]`,
    caughtBy: 'moved twice',
  },
]
