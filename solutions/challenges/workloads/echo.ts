/** The `echo` workload: a node returns what it receives. */
import { canonicalJson, FIELD, formatValue, type WorkloadFactory } from '#challenges/harness/workload'

/** Endings that a program loses if it trims the text, or builds its JSON by hand. */
const ENDINGS = ['', '', '', ' ', ' It is for "Zoë".'] as const

/** Creates the workload. */
export const echoWorkload: WorkloadFactory = () => ({
  replies: { echo: { echo: FIELD.any } },
  act: (client, number, random) =>
    client.call({ type: 'echo', echo: `Is seat ${random.integer(1, 1_000)} free?${ENDINGS[number % ENDINGS.length]}` }),
  check({ operations }) {
    const wrong = operations.find(
      ({ outcome, request, reply }) => outcome === 'ok' && canonicalJson(reply?.echo) !== canonicalJson(request.echo),
    )
    if (wrong === undefined) return undefined
    const seen = `${wrong.node} received ${formatValue(wrong.request.echo)}, and returned ${formatValue(wrong.reply?.echo)}`
    return { rule: "a reply contains the request's text", seen, operations: [wrong] }
  },
})
