/** A progress file holds hashes of the reader's syntax, which must survive an upgrade of the parser. */
import { expect, test } from 'vitest'
import { fingerprintOfSyntax } from '../../chapters/commands/reader-files/format.ts'

test.for([
  ['const seen = new Map<string, Set<number>>()', '7d77518f-4f53cda1'],
  ['function first<Item>(items: Item[]) {}', '5d4398aa-4f53cda1'],
  ['class Queue extends Base<number> implements Sized {}', '739b5996-4f53cda1'],
  ['interface Queue extends Sized { push(item: number): void }', '765c257a-4f53cda1'],
  ['type Send = (to: string) => void', 'ad3b0f36-4f53cda1'],
  ['const limit = 0x7f_ffn', 'a6f50e62-4f53cda1'],
] as const)('%s has the hash that 0.19.0 stored', ([text, stored]) => {
  expect(fingerprintOfSyntax(text)).toBe(stored)
})
