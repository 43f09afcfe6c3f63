/**
 * Emulates what a process sees of Kubernetes. Each pod gets its files, environment and address, and is probed and
 * stopped as the manifests specify.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Manifest } from '#operations/deployment/kubernetes'

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string; readonly scheme: string }
}

/** The fields of a container that are used here. */
interface Container {
  readonly env: readonly { readonly name: string; readonly value?: string }[]
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[]
  readonly startupProbe: Probe
  readonly readinessProbe: Probe
  readonly livenessProbe: Probe
  readonly lifecycle: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } }
}

interface StatefulSet {
  readonly replicas: number
  readonly template: {
    readonly spec: { readonly terminationGracePeriodSeconds: number; readonly containers: readonly Container[] }
  }
}

const POLL_MS = 100

export class Pods {
  readonly #folder: string
  readonly #program: string
  readonly #set: StatefulSet
  readonly #container: Container
  readonly #running = new Map<string, ChildProcessByStdio<null, Readable, Readable>>()

  /** `program` is what the image runs. */
  constructor(folder: string, program: string, manifests: readonly Manifest[]) {
    this.#folder = folder
    this.#program = program
    this.#set = manifests.find(({ kind }) => kind === 'StatefulSet')?.spec as StatefulSet // the Kubernetes API's shape
    const [container] = this.#set.template.spec.containers
    if (container === undefined) throw new Error('the pods have no container')
    this.#container = container
    for (const { kind, metadata, stringData } of manifests) {
      if (kind !== 'Secret') continue
      mkdirSync(join(folder, 'etc/quorum', metadata.name), { recursive: true })
      const files = Object.entries(stringData as Readonly<Record<string, string>>) // a Secret's shape
      for (const [name, value] of files) writeFileSync(join(folder, 'etc/quorum', metadata.name, name), value)
    }
    writeFileSync(join(folder, 'names.cjs'), NAMES)
  }

  get names(): readonly string[] {
    return Array.from({ length: this.#set.replicas }, (_, place) => `quorum-${place}`)
  }

  start(pod: string): void {
    const variables = new Map([['POD', pod]])
    for (const { name, value } of this.#container.env)
      if (value !== undefined)
        variables.set(name, value.replace('$(POD)', pod).replace(/^\/etc/, join(this.#folder, 'etc')))
    const data = join(this.#folder, pod)
    mkdirSync(data, { recursive: true })
    // A real pod listens on all interfaces. Here each pod listens on its own loopback address.
    for (const [name, port] of [
      ['LISTEN', 'redis'],
      ['HTTP', 'http'],
      ['LISTEN_PEERS', 'peers'],
    ] as const)
      variables.set(`QUORUM_${name}`, `${addressOf(pod)}:${this.#portOf(port)}`)
    const env = { ...process.env, ...Object.fromEntries(variables), QUORUM_DATA: data }
    const args = ['--require', join(this.#folder, 'names.cjs'), this.#program]
    this.#running.set(pod, spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'] }))
  }

  /** Resolves when the probe succeeds. */
  async passes(pod: string, probe: 'startupProbe' | 'readinessProbe' | 'livenessProbe'): Promise<void> {
    const { path, port, scheme } = this.#container[probe].httpGet
    if (scheme !== 'HTTPS') throw new Error(`the probe uses ${scheme}, but the nodes serve HTTPS`)
    while ((await statusOf(addressOf(pod), this.#portOf(port), path)) !== 200) {
      if (this.#running.get(pod)?.exitCode !== null) throw new Error((await this.end(pod)).said)
      await pause(POLL_MS)
    }
  }

  /** Stops a pod as `kubectl delete pod` does. Returns the time from SIGTERM to exit, and the exit code. */
  async stop(pod: string): Promise<{ readonly tookMs: number; readonly exitCode: number | null }> {
    const [, ...args] = this.#container.lifecycle.preStop.exec.command
    await once(spawn(process.execPath, args), 'exit')
    const beganMs = performance.now()
    this.#running.get(pod)?.kill('SIGTERM')
    const { exitCode } = await this.end(pod)
    return { tookMs: performance.now() - beganMs, exitCode }
  }

  /** Resolves when the pod's process has exited. */
  async end(pod: string): Promise<{ readonly exitCode: number | null; readonly said: string }> {
    const child = this.#running.get(pod)
    if (child === undefined) throw new Error(`${pod} is not running`)
    const [said] = await Promise.all([text(child.stderr), child.exitCode ?? once(child, 'exit')])
    return { exitCode: child.exitCode, said }
  }

  loseVolume(pod: string): void {
    rmSync(join(this.#folder, pod), { recursive: true })
  }

  kill(): void {
    for (const child of this.#running.values()) child.kill('SIGKILL')
  }

  #portOf(name: string): number {
    return this.#container.ports.find((port) => port.name === name)?.containerPort ?? 0
  }
}

function addressOf(pod: string): string {
  return `127.0.0.${Number(pod.replace('quorum-', '')) + 2}`
}

/** A preload script that resolves pod names to addresses, as Kubernetes DNS does. */
const NAMES = `// A node looks up names in a helper process, and slow names in another. Both need this file too.
const processes = require('node:child_process')
for (const name of ['spawn', 'execFile']) {
  const start = processes[name]
  processes[name] = (program, args, ...rest) =>
    start(program, args[0] === '-e' ? ['--require', __filename, ...args] : args, ...rest)
}
const dns = require('node:dns')
for (const api of [dns, dns.promises]) {
  const { lookup } = api
  api.lookup = (name, ...rest) => {
    const [, place] = /^quorum-(\\d+)\\.quorum-peers$/.exec(name) ?? []
    return lookup(place === undefined ? name : '127.0.0.' + (Number(place) + 2), ...rest)
  }
}
require('node:module').syncBuiltinESMExports()
`

/** Returns a probe's HTTP status. Like the kubelet, it does not verify the certificate. */
function statusOf(host: string, port: number, path: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    const asked = request({ host, port, path, rejectUnauthorized: false, agent: false }, (response) => {
      response.resume()
      resolve(response.statusCode)
    })
    asked.on('error', () => resolve(undefined)).end()
  })
}
