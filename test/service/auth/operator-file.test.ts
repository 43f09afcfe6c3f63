import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { readOperatorDigests } from '#production/auth/operator-file.node'
import { constantTimeEqual, digestOf, newToken } from '#production/auth/token.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { ProtectedService } from './protected-service.ts'

const [one, other] = [digestOf('one'), digestOf('other')]

function fileWith(content: string | Uint8Array): string {
  const folder = temporaryFolder('operator')
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'operator.sha256'), content)
  return join(folder, 'operator.sha256')
}

test.each([
  ['as a program writes it', `${one}\n`, [one]],
  ['as sha256sum writes it', `${one}  -\n`, [one]],
  ['as sha256sum writes it for a path with a backslash', `\\${one}  me\\\\token\n`, [one]],
  ['as Windows saves it', `${one.toUpperCase()}\r\n`, [one]],
  ['with a byte order mark', `\ufeff${one}`, [one]],
  ['as UTF-16', Buffer.from(`\ufeff${one}\r\n`, 'utf16le'), [one]],
  ['with an old and a new digest', `${one}\n\n${other}\n`, [one, other]],
])('the operator file is read %s', (_, content, digests) => {
  expect(readOperatorDigests(fileWith(content))).toEqual(digests)
})

test('a file that contains the token itself is rejected, and the error does not reveal the token', () => {
  const token = newToken()
  const path = fileWith(`${token}\n`)
  const message = `--operator ${path} is invalid: it must contain the SHA-256 of a token, as 64 hexadecimal digits`
  expect(() => readOperatorDigests(path)).toThrow(new UsageError(message))
  expect(() => readOperatorDigests(fileWith(`${one}\n${token}\n`)), 'a partly valid file is rejected too').toThrow(
    UsageError,
  )
  expect(() => readOperatorDigests(fileWith('\n'))).toThrow('is empty')
  expect(() => readOperatorDigests(join(path, 'missing'))).toThrow(/cannot read --operator/)
})

test('a token has 256 random bits, and a digest equals only itself', () => {
  expect(Buffer.from(newToken(), 'base64url').length).toBe(32)
  expect(newToken()).not.toBe(newToken())
  expect([constantTimeEqual(one, one), constantTimeEqual(one, other), constantTimeEqual(one, one.slice(1))]).toEqual([
    true,
    false,
    false,
  ])
})

test.each([
  ['a line feed', 'secret\n'],
  ['CRLF', 'secret\r\n'],
  ['a byte order mark', '\ufeffsecret'],
  ['big-endian UTF-16', Buffer.from('\ufeffsecret', 'utf16le').swap16()],
  ['UTF-16 and CRLF', Buffer.from('\ufeffsecret\r\n', 'utf16le')],
])('the SHA-256 of a token file with %s admits that token and no other', async (_, content) => {
  const service = new ProtectedService(undefined, 1, createHash('sha256').update(content).digest('hex'))
  expect(await service.ask('GET /users', 'secret')).toEqual([200, { users: [] }])
  expect((await service.ask('GET /users', 'secre'))[0]).toBe(401)
})

test.each([
  ['nothing', '', ''],
  ['a line feed', '\n', ''],
  ['a line feed, which the client sends too', '\n', '\n'],
  ['a space', ' \n', ' '],
  ['an empty line in UTF-16', Buffer.from('\ufeff\r\n', 'utf16le'), ''],
])('the SHA-256 of a token file with %s rejects a blank login', async (_, content, password) => {
  const service = new ProtectedService(undefined, 1, createHash('sha256').update(content).digest('hex'))
  const quoted = JSON.stringify(password)
  const replies = await service.connect()(`AUTH ${quoted}`, `HELLO 3 AUTH operator ${quoted}`, 'GET salary')
  expect(replies.match(/-[A-Z]+/g)).toEqual(['-WRONGPASS', '-WRONGPASS', '-NOAUTH'])
  const authorization = `Basic ${btoa(`operator:${password}`)}`
  expect((await service.send('GET /users', { authorization })).status).toBe(401)
})
