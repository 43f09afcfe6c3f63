/**
 * The Kubernetes manifests for a cluster. Every field that differs from the default has a comment with the reason.
 *
 * Each node is a pod of one `StatefulSet`, which gives it a stable name (`quorum-0` and so on) and a persistent disk. A
 * node's settings come from the Secret that has its pod's name.
 */

/** A Kubernetes object, as `kubectl apply` accepts it. */
export interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string }
  readonly [field: string]: unknown
}

/** The parameters of one cluster's deployment. */
export interface Deployment {
  /** The container image, such as `registry.example/quorum:1`. */
  readonly image: string
  /** The content of each pod's files, by pod name and file name. */
  readonly pods: ReadonlyMap<string, Readonly<Record<string, string>>>
  readonly ports: Readonly<Record<'redis' | 'http' | 'peers', number>>
  /**
   * Set if the nodes keep their data in etcd, and so need no volume. `credentials` is the path, relative to a pod's
   * mounted Secret, that the node receives as `--etcd-as`.
   */
  readonly etcd?: { readonly credentials: string | undefined } | undefined
}

/** The Service through which clients reach any node. */
export const SERVICE = 'quorum'
/** The headless Service through which nodes reach each other, as in `quorum-0.quorum-peers`. */
export const PEERS = 'quorum-peers'

const LABELS = { app: 'quorum' }
const SETTINGS = '/etc/quorum'
const DATA = '/data'

/** The memory of each pod: what the memory rule asks for one shard and a quota of 448 MiB. */
const MEMORY = '2752Mi'

/** The image's user. It is also the group that owns the volume, and so may write to it. */
const USER = 65_532

/** How long it may take until new clients are no longer routed to a terminating pod. */
const LEAVE_MS = 5_000

/** The minimum time that Kubernetes allows a node for starting before it restarts the node. */
const STARTUP_SECONDS_MAX = 600

/** Returns all manifests that the cluster needs. */
export function manifestsOf(deployment: Deployment): readonly Manifest[] {
  const secrets = Array.from(deployment.pods, ([name, stringData]) => ({ ...object('v1', 'Secret', name), stringData }))
  return [...secrets, ...services(deployment), budget(), nodes(deployment)]
}

function object(apiVersion: string, kind: string, name: string): Manifest {
  return { apiVersion, kind, metadata: { name } }
}

function services({ ports: { redis, http, peers } }: Deployment): readonly Manifest[] {
  const port = (name: string, number: number) => ({ name, port: number, targetPort: name })
  const forClients = { selector: LABELS, ports: [port('redis', redis), port('http', http)] }
  const forPeers = {
    selector: LABELS,
    clusterIP: 'None', // each pod has its own address
    publishNotReadyAddresses: true, // a node needs these addresses to find its peers and become ready
    ports: [port('peers', peers)],
  }
  return [
    { ...object('v1', 'Service', SERVICE), spec: forClients },
    { ...object('v1', 'Service', PEERS), spec: forPeers },
  ]
}

/** Allows only one node to be down at a time while machines are drained for maintenance. */
function budget(): Manifest {
  const spec = { maxUnavailable: 1, selector: { matchLabels: LABELS } }
  return { ...object('policy/v1', 'PodDisruptionBudget', SERVICE), spec }
}

function nodes(deployment: Deployment): Manifest {
  const { pods, etcd } = deployment
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } }
  const spec = {
    serviceName: PEERS,
    replicas: pods.size,
    podManagementPolicy: 'Parallel', // the first pod is not ready until a majority runs, so don't wait for it
    // A rolling update replaces pods in numerical order, but the leader should be replaced last. So only nodes on etcd,
    // which have no leader, use a rolling update.
    updateStrategy: { type: etcd === undefined ? 'OnDelete' : 'RollingUpdate' },
    selector: { matchLabels: LABELS },
    template: { metadata: { labels: LABELS }, spec: pod(deployment) },
    ...(etcd === undefined && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] }),
  }
  return { ...object('apps/v1', 'StatefulSet', SERVICE), spec }
}

function pod(deployment: Deployment) {
  const apart = { labelSelector: { matchLabels: LABELS }, topologyKey: 'kubernetes.io/hostname' }
  return {
    enableServiceLinks: false, // variables such as QUORUM_PORT would look like settings
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 30,
    // Together with the container's security context, this meets the Pod Security Standard "restricted".
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER,
      runAsGroup: USER,
      fsGroup: USER,
      fsGroupChangePolicy: 'OnRootMismatch', // The default makes the private data files group-writable at every mount.
      seccompProfile: { type: 'RuntimeDefault' },
    },
    // One pod per machine, so that a machine failure takes down only one node.
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } },
    containers: [container(deployment)],
    // A pod template cannot select a Secret by pod name, so every pod mounts all of them.
    volumes: Array.from(deployment.pods.keys(), (name) => ({
      name,
      secret: { secretName: name, defaultMode: 0o440 },
    })),
  }
}

function container({ image, pods, ports, etcd }: Deployment) {
  const httpProbe = (path: string, more: object) => ({ httpGet: { path, port: 'http', scheme: 'HTTPS' }, ...more })
  return {
    name: 'quorum',
    image,
    env: [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'QUORUM_SETTINGS', value: `${SETTINGS}/$(POD)/node.json` },
      ...(etcd === undefined ? [{ name: 'QUORUM_DATA', value: DATA }] : []),
      ...(etcd?.credentials ? [{ name: 'QUORUM_ETCD_AS', value: `${SETTINGS}/$(POD)/${etcd.credentials}` }] : []),
      { name: 'QUORUM_RELEASE', value: image }, // reported at `/cluster`
    ],
    ports: Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort })),
    // Kubernetes starts the liveness probe only after the startup probe succeeds, so a slow start doesn't kill the
    // node.
    startupProbe: httpProbe('/health', {
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: STARTUP_SECONDS_MAX / 2,
    }),
    readinessProbe: httpProbe('/ready', { periodSeconds: 2, timeoutSeconds: 5 }),
    // Checks only that the process responds, because restarting a node does not restore a majority.
    livenessProbe: httpProbe('/health', { periodSeconds: 10, timeoutSeconds: 5 }),
    // Delay the stop, because clients keep arriving until the pod's termination has propagated. The image has no
    // `sleep` command, so Node does the waiting.
    lifecycle: { preStop: { exec: { command: ['/usr/bin/node', '-e', `setTimeout(() => {}, ${LEAVE_MS})`] } } },
    securityContext: {
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
    },
    // The node derives its storage quota from the limit. The request equals the limit, so that this memory is reserved.
    resources: { requests: { cpu: '100m', memory: MEMORY }, limits: { memory: MEMORY } },
    volumeMounts: [
      ...(etcd === undefined ? [{ name: 'data', mountPath: DATA }] : []),
      ...Array.from(pods.keys(), (name) => ({ name, mountPath: `${SETTINGS}/${name}`, readOnly: true })),
    ],
  }
}
