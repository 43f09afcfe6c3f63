/** Writes 2,000 keys in pipelines of 100, and prints the rate. */
import { connect } from './client.ts'

const client = await connect()
const startMs = performance.now()
for (let row = 1; row <= 20; row++) {
  const seats = Array.from({ length: 100 }, (_, at) => `seat:${row}-${at}`)
  const replies = await client.pipeline(seats.map((seat) => ['SET', seat, 'free']))
  for (const reply of replies) if (reply !== 'OK') throw new Error(reply)
}
const seconds = (performance.now() - startMs) / 1000
console.log(`${Math.round(2000 / seconds)} writes a second`)
client.close()
