/** Gives a process random numbers that depend only on the seed. They are predictable, so they are no use as secrets. */

import crypto from 'node:crypto'
import type { HostProcess } from '#sim/host-process.node'
import { findCallback, type Patches } from '#sim/intercept/patches.node'
import type { Realm } from '#sim/intercept/realm.node'

type Bytes = ArrayBufferView | ArrayBuffer

/** Replaces `Math.random` and the Web Crypto functions. */
export function patchGlobalRandom(patches: Patches, realms: readonly Realm[]): void {
  for (const realm of realms) patches.inHosts(realm.Math, 'random', ({ random }) => random.uniform())
  const webCrypto: object = Object.getPrototypeOf(crypto.webcrypto)
  patches.inHosts(webCrypto, 'randomUUID', uuid)
  patches.inHosts<[Bytes]>(webCrypto, 'getRandomValues', (process, [array], _, real) => {
    real(array) // validates the argument
    return fill(process, array)
  })
}

/** Replaces the functions of `node:crypto`. Each calls the real function first, so that invalid arguments throw as usual. */
export function patchCryptoRandom(patches: Patches): void {
  const replace = <Args extends unknown[]>(
    name: string,
    draw: (process: HostProcess, ...args: Args) => unknown,
    sync = name,
  ) => {
    const validate = Reflect.get(crypto, sync)
    patches.inHosts(crypto, name, (process, args) => {
      const callback = findCallback(args)
      const values = (callback === undefined ? args : args.slice(0, -1)) as Args // `validate` rejects other types
      validate(...values)
      const result = draw(process, ...values)
      if (callback === undefined) return result
      return void process.schedule(0, () => callback(null, result))
    })
  }
  replace('randomUUID', uuid)
  replace('randomUUIDv7', uuidV7)
  replace('randomBytes', (process, size: number) => fill(process, Buffer.alloc(size)))
  replace('randomFill', fill, 'randomFillSync')
  replace('randomFillSync', fill)
  replace('randomInt', ({ random }, first: number, second?: number) => {
    const [least, end] = second === undefined ? [0, first] : [first, second]
    return least + Math.floor((random.uniform() + random.integer(0, 2 ** 16) / 2 ** 48) * (end - least))
  })
}

/** As in `crypto.randomFillSync`, `offset` and `size` count the elements of a typed array. */
function fill({ random }: HostProcess, target: Bytes, offset = 0, size?: number): Bytes {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target)
  const width = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1
  const end = size === undefined ? bytes.length : (offset + size) * width
  for (let index = offset * width; index < end; index++) bytes[index] = random.integer(0, 256)
  return target
}

function uuid({ random }: HostProcess): string {
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (place) =>
    (place === 'x' ? random.integer(0, 16) : random.integer(8, 12)).toString(16),
  )
}

/** Version 7 begins with 48 bits of the wall clock, and ends as version 4 does. */
function uuidV7(process: HostProcess): string {
  const time = process.wallMs.toString(16).padStart(12, '0')
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid(process).slice(15)}`
}
