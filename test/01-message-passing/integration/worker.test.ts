import { markAsUntransferable } from 'node:worker_threads'
import { describe, expect, test } from 'vitest'
import { CLOSED } from '#message-passing/channel'
import { VirtualClock } from '#message-passing/virtual-clock'
import { RemoteError, WorkerFailed } from '#message-passing/worker/frames'
import { WorkerThread } from '#message-passing/worker/worker.node'
import { observe } from '../../harness/observe.ts'

const entry = (name: string) => new URL(`../workers/${name}.ts`, import.meta.url)

describe('messages', () => {
  test('numbers, strings and objects come back in the order in which they were sent', async () => {
    await using worker = new WorkerThread<unknown, unknown>(new VirtualClock(), entry('echo'), { capacity: 16 })
    const jobs = Array.from({ length: 2_000 }, (_, n) => (n % 3 === 0 ? { n } : n % 3 === 1 ? `${n}` : n))
    const received = Array.fromAsync(worker.results)
    for (const job of jobs) await worker.jobs.send(job)
    worker.jobs.close()
    expect(await received).toEqual(jobs)
    await worker.join()
    expect(await worker.results.receive(), 'every receive after the last result must return CLOSED').toBe(CLOSED)
  })

  test('a whole buffer is transferred, and a view of part of one is copied', async () => {
    await using worker = new WorkerThread<unknown, unknown>(new VirtualClock(), entry('echo'))
    const large = new Uint8Array(1 << 12).fill(7)
    await worker.jobs.send({ name: 'photo', parts: [large] })
    expect(large.byteLength, 'the sender’s buffer must be detached').toBe(0)
    expect(await worker.results.receive()).toEqual({ name: 'photo', parts: [new Uint8Array(1 << 12).fill(7)] })

    const page = new Uint8Array([1, 2, 3, 4])
    await worker.jobs.send(page.subarray(1, 3))
    expect([...page], 'other code may use the rest of the buffer').toEqual([1, 2, 3, 4])
    expect(await worker.results.receive()).toEqual(new Uint8Array([2, 3]))

    const pooled = Buffer.from('hello')
    await worker.jobs.send(pooled)
    expect(pooled.toString(), 'a pooled Buffer shares its memory with others').toBe('hello')
    expect(await worker.results.receive()).toEqual(new Uint8Array(Buffer.from('hello')))
  })

  test('an untransferable buffer is copied, and other buffers in the message are transferred', {
    tags: 'exhaustive',
  }, async () => {
    await using worker = new WorkerThread<unknown, unknown>(new VirtualClock(), entry('echo'))
    const memory = new Uint8Array(new WebAssembly.Memory({ initial: 1 }).buffer)
    memory[0] = 1
    const marked = Uint8Array.of(2)
    markAsUntransferable(marked.buffer)
    const own = Uint8Array.of(3)
    await worker.jobs.send({ memory, marked, own })
    expect([memory[0], marked[0], own.length], 'only the transferable buffer may be detached').toEqual([1, 2, 0])
    expect(await worker.results.receive()).toEqual({ memory, marked, own: Uint8Array.of(3) })
  })

  test('a transferred buffer cannot be sent again', { tags: 'exhaustive' }, async () => {
    await using worker = new WorkerThread<unknown, unknown>(new VirtualClock(), entry('echo'))
    const photo = new Uint8Array(4)
    await worker.jobs.send(photo)
    for (const again of [photo, photo.buffer, { photo }])
      await expect(worker.jobs.send(again)).rejects.toThrow('is detached and could not be cloned')
    await worker.jobs.send(new Uint8Array(0))
    expect([await worker.results.receive(), await worker.results.receive()], 'an empty buffer is valid').toEqual([
      new Uint8Array(4),
      new Uint8Array(0),
    ])
  })

  test('the worker cannot send more than the main thread has room for', async () => {
    await using worker = new WorkerThread<never, number>(new VirtualClock(), entry('eager'), { capacity: 4 })
    expect(await Array.fromAsync(worker.results), 'four sends fit, and the fifth must wait').toEqual([0, 1, 2, 3, -4])
    await worker.join()
  })
})

describe('cancelling', () => {
  test('every task of a cancelled worker sees the signal, and messages sent during cleanup arrive', async () => {
    const controller = new AbortController()
    const clock = new VirtualClock()
    const options = { signal: controller.signal, capacity: 8 }
    await using worker = new WorkerThread<string, string>(clock, entry('cancellable'), options)
    expect(await worker.results.receive()).toBe('ready')
    const reason = new Error('deploying')
    controller.abort(reason)
    expect(await Array.fromAsync(worker.results)).toEqual(new Array(2).fill('a task ended: Error, deploying'))
    await expect(worker.join(), 'a cancelled worker has not done its work').rejects.toBe(reason)
    expect(clock.pending, 'no timer is left').toBe(0)
  })

  test('a worker that ignores its signal is terminated after the grace period', { tags: 'exhaustive' }, async () => {
    const clock = new VirtualClock()
    const worker = new WorkerThread<never, string>(clock, entry('stuck'), { graceMs: 300 })
    expect(await worker.results.receive()).toBe('ready')
    const joined = observe(worker.join())
    worker.cancel()
    await clock.advance(299)
    expect(joined.state).toBe('waiting')
    await clock.advance(1)
    await expect(worker.join()).rejects.toThrow('the worker was cancelled 300 ms ago but was still running')
    await worker[Symbol.asyncDispose]()
  })

  test('a worker that waits for jobs without its signal is cancelled too', { tags: 'exhaustive' }, async () => {
    const worker = new WorkerThread<number, number>(new VirtualClock(), entry('echo'))
    await worker.jobs.send(1)
    expect(await worker.results.receive()).toBe(1)
    await worker[Symbol.asyncDispose]()
    await expect(worker.join()).rejects.toMatchObject({ name: 'AbortError' })
  })

  test('an aborted signal starts no worker', () => {
    const signal = AbortSignal.abort(new Error('too late'))
    expect(() => new WorkerThread(new VirtualClock(), entry('echo'), { signal })).toThrow('too late')
  })

  test('leaving the block ends the worker and removes its abort listener', { tags: 'exhaustive' }, async () => {
    const controller = new AbortController()
    const listeners = new Set<unknown>()
    const { signal } = controller
    const add = signal.addEventListener.bind(signal)
    const remove = signal.removeEventListener.bind(signal)
    Object.assign(signal, {
      addEventListener: (type: 'abort', listener: () => void) => listeners.add(listener) && add(type, listener),
      removeEventListener: (type: 'abort', listener: () => void) =>
        listeners.delete(listener) && remove(type, listener),
    })
    const clock = new VirtualClock()
    const waiting = await (async () => {
      await using worker = new WorkerThread<string, string>(clock, entry('cancellable'), { signal })
      await worker.results.receive()
      return { send: worker.jobs, receive: worker.results }
    })()
    expect([listeners.size, clock.pending]).toEqual([0, 0])
    await expect(waiting.send.send('late')).rejects.toThrow('the channel is closed')
  })
})

describe('failing', () => {
  test('an error in the worker fails every wait, after the results that it had already sent', async () => {
    const worker = new WorkerThread<string, string>(new VirtualClock(), entry('failing'), { capacity: 2 })
    for (const job of ['one', 'throw']) await worker.jobs.send(job)
    const sends = ['never taken', 'nor this', 'not even sent'].map((job) => observe(worker.jobs.send(job)))
    expect(await worker.results.receive()).toBe('first: one')
    const failure = await worker.results.receive().catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(WorkerFailed)
    expect(failure).toMatchObject({ code: 'WORKER_FAILED', message: 'the worker failed: the disk is on fire' })
    const { cause } = failure as WorkerFailed // asserted two lines above
    expect(cause).toBeInstanceOf(RemoteError)
    expect(cause).toMatchObject({ name: 'Broken', code: 'BROKEN', message: 'the disk is on fire' })
    await expect(worker.join()).rejects.toBe(failure)
    expect(sends.map((send) => send.state)).toEqual(['done', 'done', 'failed'])
    expect(sends[2]?.error).toBe(failure)
    await worker[Symbol.asyncDispose]()
  })

  test('a premature exit is reported with its exit code', { tags: 'exhaustive' }, async () => {
    const worker = new WorkerThread<string, string>(new VirtualClock(), entry('failing'))
    for (const job of ['one', 'exit']) await worker.jobs.send(job)
    await expect(worker.join()).rejects.toThrow('the worker exited with code 3 before its work was done')
  })

  test('a missing entry file is reported by name', { tags: 'exhaustive' }, async () => {
    const worker = new WorkerThread(new VirtualClock(), entry('nowhere'))
    await expect(worker.results.receive()).rejects.toThrow('nowhere')
    await worker[Symbol.asyncDispose]()
  })

  test('leaving the block reports a failure that was not yet reported', { tags: 'exhaustive' }, async () => {
    const worker = new WorkerThread(new VirtualClock(), entry('nowhere'))
    await expect(worker[Symbol.asyncDispose]()).rejects.toBeInstanceOf(WorkerFailed)
  })
})
