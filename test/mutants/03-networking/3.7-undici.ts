/** Planted mistakes in the bank's client, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/03-networking/bank-client.node.ts'
const CALL_START = `async #call(path: string, payload: { readonly order: string }): Promise<Decision> {
    const { attemptMs, attemptsMax } = this.#limits
    const request = { path, key: `

export const mutants: readonly Mutant[] = [
  {
    name: 'leaves the bank’s error page unread',
    file,
    find: 'await body.text()',
    replace: "statusCode < 500 ? await body.text() : ''",
    caughtBy: 'frees the connection after a large body',
  },
  {
    name: 'takes every 4xx status for a refusal by the bank',
    file,
    find: 'REFUSALS.has(statusCode)',
    replace: 'statusCode >= 400 && statusCode < 500',
    caughtBy: 'a status that is no decision',
  },
  {
    name: 'never aborts a request to the bank',
    file,
    find: '    signal,\n',
    replace: '',
    caughtBy: 'stops when its signal is aborted',
  },
  {
    name: 'relies on the signal to end a queued call to the bank',
    file,
    find: '      reject(error)\n',
    replace: '',
    caughtBy: 'even if the work ignores its signal',
  },
  {
    name: 'gives the work a signal from AbortSignal.timeout, which can’t be cleared',
    file,
    find: 'work(controller.signal)',
    replace: 'work(AbortSignal.timeout(timeoutMs))',
    caughtBy: 'never aborts its signal afterwards',
  },
  {
    name: 'keeps the deadline’s timer after the bank has responded',
    file,
    find: 'clearTimeout(timer)',
    replace: '',
    caughtBy: 'never aborts its signal afterwards',
  },
  {
    name: 'calls the bank without a deadline',
    file,
    find: 'withDeadline(attemptMs, (signal) => post(this.#pool, request, signal))',
    replace: 'post(this.#pool, request, new AbortController().signal)',
    caughtBy: 'gives each attempt its own timeout',
  },
  {
    name: 'sends the bank a random key with each attempt',
    file,
    find: 'post(this.#pool, request,',
    replace: 'post(this.#pool, { ...request, key: crypto.randomUUID() },',
    caughtBy: 'retries after a lost response',
  },
  {
    name: 'sends the bank a random key with each call',
    file,
    find: 'encodeURIComponent(payload.order)',
    replace: 'crypto.randomUUID()',
    caughtBy: 'another shop repeats the call',
  },
  {
    name: 'remembers a random key for each order in the process',
    file,
    find: 'encodeURIComponent(payload.order)',
    replace: '(BankClient.keys ??= {})[payload.order] ??= crypto.randomUUID()',
    caughtBy: 'doesn’t remember random ones',
  },
  {
    name: 'puts the order into the bank’s header unencoded',
    file,
    find: 'encodeURIComponent(payload.order)',
    replace: 'payload.order',
    caughtBy: 'any characters',
  },
  {
    name: 'reports the bank’s silence as a refusal',
    file,
    find: 'throw new OutcomeUnknown(path, error)',
    replace: 'return { approved: false, reason: String(error) }',
    caughtBy: 'reports an unknown outcome',
  },
  {
    name: 'cuts the bank’s idempotency key to 64 characters',
    file,
    find: '`, payload }',
    replace: '`.slice(0, 64), payload }',
    caughtBy: 'tells long orders apart',
  },
  {
    name: 'stops calling the bank after a body that is not JSON',
    file,
    find: 'if (attempt >= attemptsMax)',
    replace: 'if (error instanceof SyntaxError) throw error\nif (attempt >= attemptsMax)',
    caughtBy: 'any response that is no decision',
  },
  {
    name: 'escapes only the characters of an order that a header cannot carry',
    file,
    find: 'encodeURIComponent(payload.order)',
    replace: 'payload.order.replace(/[^!-~]/gu, encodeURIComponent)',
    caughtBy: 'accepts an order with any characters',
  },
  {
    name: 'skips the pause after an attempt that timed out',
    file,
    find: '        await this.#pauseUnlessClosed(path)',
    replace: "        if (!String(error).includes('no result within')) await this.#pauseUnlessClosed(path)",
    caughtBy: 'pauses after a timeout too',
  },
  {
    name: 'keeps one shared timer for all deadlines',
    file,
    find: '    return await Promise.race([work(controller.signal), expired])\n  } finally {\n    clearTimeout(timer)',
    replace:
      '    withDeadline.timer = timer\n    return await Promise.race([work(controller.signal), expired])\n  } finally {\n    clearTimeout(withDeadline.timer)',
    caughtBy: 'two calls at once their own deadlines',
  },
  {
    name: 'aborts a shared controller, which belongs to the latest call',
    file,
    find: '      controller.abort(error)\n    }, timeoutMs)',
    replace: '      withDeadline.controller.abort(error)\n    }, timeoutMs)\n    withDeadline.controller = controller',
    caughtBy: 'two calls at once their own deadlines',
  },
  {
    name: 'keeps the bank’s status in a shared variable while it reads the body',
    file,
    find: '  const text = await body.text()\n  if (statusCode === 200)',
    replace: '  post.status = statusCode\n  const text = await body.text()\n  if (post.status === 200)',
    caughtBy: 'two requests at once',
  },
  {
    name: 'counts the attempts of all calls in one shared field',
    file,
    find: 'for (let attempt = 1; ; attempt++) {\n      try {\n        return await withDeadline(attemptMs, (signal) => post(this.#pool, request, signal))\n      } catch (error) {\n        if (attempt >=',
    replace:
      'for (this.attempt = 1; ; this.attempt++) {\n      try {\n        return await withDeadline(attemptMs, (signal) => post(this.#pool, request, signal))\n      } catch (error) {\n        if (this.attempt >=',
    caughtBy: 'two calls at once their own attempts',
  },
  {
    name: 'adds the process’s random ID to the bank’s idempotency key',
    file,
    find: CALL_START,
    replace: `static id = crypto.randomUUID()\n${CALL_START}BankClient.id + `,
    caughtBy: 'another shop repeats the call',
  },
]
