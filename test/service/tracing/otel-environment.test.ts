import { expect, onTestFinished, test, vi } from 'vitest'
import { observabilitySettings } from '#observability/settings.node'
import { loadOtelConfig } from '#observability/tracing/otel-config.node'
import { readOtelEnvironment } from '#observability/tracing/otel-environment'

/** Prefixes the names that don't begin with `OTEL_` as exporter options. */
function environmentOf(variables: Readonly<Record<string, string>>): Record<string, string> {
  const named = (name: string) => (name.startsWith('OTEL_') ? name : `OTEL_EXPORTER_OTLP_${name}`)
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [named(name), value]))
}

const read = (variables: Readonly<Record<string, string>>, flag?: string) =>
  readOtelEnvironment(environmentOf(variables), flag === undefined ? undefined : new URL(flag))

const ENDPOINT = 'http://collector:4318'

test.each<[Record<string, string>, string | undefined]>([
  [{}, undefined],
  [{ ENDPOINT }, `${ENDPOINT}/v1/traces`],
  [{ ENDPOINT: `${ENDPOINT}/mycollector/` }, `${ENDPOINT}/mycollector/v1/traces`],
  [{ ENDPOINT, TRACES_ENDPOINT: 'https://other' }, 'https://other/'],
  [{ ENDPOINT, TRACES_ENDPOINT: '' }, `${ENDPOINT}/v1/traces`],
  [{ ENDPOINT, OTEL_SDK_DISABLED: 'TRUE' }, undefined],
  [{ ENDPOINT, OTEL_TRACES_EXPORTER: 'none' }, undefined],
])('the variables %j select the URL %s', (variables, url) => {
  const { target, warnings } = read(variables)
  expect([target?.url.href, warnings]).toEqual([url, []])
})

test('options for traces take precedence over the general ones, and values are percent-decoded', () => {
  const headers = { HEADERS: 'a=1', TRACES_HEADERS: 'Authorization=Basic%20YQ==, x = a%2Cb' }
  const service = { OTEL_SERVICE_NAME: 'seats', OTEL_RESOURCE_ATTRIBUTES: 'service.name=x,team=box%20office' }
  const { target, resource } = read({ ENDPOINT, ...headers, ...service, TIMEOUT: '250', COMPRESSION: 'GZIP' })
  expect(target).toMatchObject({ timeoutMs: 250, isGzipped: true })
  expect(target?.headers).toEqual({ authorization: 'Basic YQ==', x: 'a,b' })
  expect(resource).toEqual({ 'service.name': 'seats', team: 'box office' })
})

test('--traces takes precedence, and does not receive the headers that are meant for another collector', () => {
  const { target, warnings } = read({ ENDPOINT, HEADERS: 'key=secret', OTEL_SDK_DISABLED: 'true' }, 'http://own')
  expect([target?.url.href, target?.headers, warnings.length]).toEqual(['http://own/v1/traces', {}, 1])
  expect(read({ HEADERS: 'key=secret' }, 'http://own').target?.headers).toEqual({ key: 'secret' })
})

test.each([
  ['PROTOCOL', 'grpc', false],
  ['PROTOCOL', 'http/json', true],
  ['TRACES_ENDPOINT', 'collector:4318/secret', false],
  ['OTEL_TRACES_EXPORTER', 'zipkin', false],
  ['HEADERS', 'secret', true],
  ['HEADERS', 'key=secret%0D%0Ahost: x', true],
  ['TIMEOUT', '10s', true],
  ['COMPRESSION', 'zstd', true],
  ['METRICS_ENDPOINT', ENDPOINT, true],
  ['LOGS_ENDPOINT', ENDPOINT, true],
  ['OTEL_BSP_SCHEDULE_DELAY', '1', true],
  ['OTEL_TRACES_SAMPLER', 'always_on', true],
  ['OTEL_RESOURCE_ATTRIBUTES', 'a=100%', true],
])('%s=%s causes a warning that names the variable and no secret', (name, value, isExporting) => {
  const { target, warnings } = read({ ENDPOINT, [name]: value })
  expect([target !== undefined, warnings]).toEqual([isExporting, [expect.stringContaining(name)]])
  expect(warnings[0]).not.toContain('secret')
})

test.each(['missing.pem', import.meta.filename])('an unusable CA file turns the export off (%#)', (file) => {
  const { target, warnings } = loadOtelConfig(undefined, environmentOf({ ENDPOINT: 'https://c', CERTIFICATE: file }))
  expect([target, warnings]).toEqual([undefined, [expect.stringContaining(file)]])
})

test.each([
  ['https://collector:4318/other', { key: 'secret' }],
  ['https://collector:4319', {}],
  ['http://collector:4318', {}],
])('--traces %s gets the headers only if scheme, host and port are those of the endpoint', (flag, headers) => {
  for (const name of ['ENDPOINT', 'TRACES_ENDPOINT'])
    expect(read({ [name]: 'https://collector:4318', HEADERS: 'key=secret' }, flag).target?.headers).toEqual(headers)
})

test('--traces exports although the variables ask for grpc', () => {
  expect(read({ PROTOCOL: 'grpc' }, ENDPOINT).target?.url.href).toBe(`${ENDPOINT}/v1/traces`)
})

test('a timeout of 0 means none, each TLS variable names its own file, and the instance is not configurable', () => {
  const files = { CERTIFICATE: 'ca', CLIENT_CERTIFICATE: 'cert', TRACES_CLIENT_KEY: 'key' }
  const { target, resource } = read({
    ENDPOINT,
    TIMEOUT: '0',
    ...files,
    OTEL_RESOURCE_ATTRIBUTES: 'service.instance.id=x',
  })
  expect(target).toMatchObject({
    timeoutMs: 2 ** 31 - 1,
    isGzipped: false,
    tlsFiles: { ca: 'ca', cert: 'cert', key: 'key' },
  })
  expect(resource).toEqual({})
})

test.each([
  ['TIMEOUT', '1'],
  ['COMPRESSION', 'gzip'],
  ['CERTIFICATE', 'a'],
  ['CLIENT_CERTIFICATE', 'a'],
  ['CLIENT_KEY', 'a'],
  ['PROTOCOL', 'http/protobuf'],
])('the trace-specific %s overrides the general one without a warning', (name, value) => {
  expect(read({ ENDPOINT, [name]: 'other', [`TRACES_${name}`]: value })).toEqual({
    ...read({ ENDPOINT, [name]: value }),
    warnings: [],
  })
})

test.each([
  [{ ENDPOINT: 'not a URL' }, 'OTEL_EXPORTER_OTLP_ENDPOINT'],
  [{ ENDPOINT: 'https://c', CLIENT_KEY: import.meta.filename }, 'needs both a certificate and a key'],
])('an unusable value turns off the export, and npm run kv warns of it too: case %#', async (variables, text) => {
  const print = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => void vi.restoreAllMocks().unstubAllEnvs())
  for (const name of Object.keys(process.env)) if (name.startsWith('OTEL_')) vi.stubEnv(name, undefined)
  for (const [name, value] of Object.entries(environmentOf(variables))) vi.stubEnv(name, value)
  await observabilitySettings.preflight?.({})
  expect([loadOtelConfig().target, print.mock.calls]).toEqual([undefined, [[expect.stringContaining(text)]]])
})
