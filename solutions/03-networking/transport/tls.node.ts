/**
 * TLS connections, built on Node's `tls`. Traffic cannot be read or modified undetected in transit, and each side can
 * authenticate itself.
 *
 * This transport checks only that a certificate is signed by a trusted CA. The connection's handler decides whether the
 * identity in the certificate is authorized.
 */
import type { X509Certificate } from 'node:crypto'
import { type LookupFunction, Socket } from 'node:net'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { type Certificate, CertificateRefused } from '#networking/certificate'
import type { Listener, Transport } from '#networking/transport'
import {
  type Address,
  type Connection,
  type ConnectionHandler,
  ConnectionLost,
  formatAddress,
} from '#networking/transport'
import { createLookup } from '#networking/transport/host-lookup.node'
import { listenAt } from '#networking/transport/listener.node'
import { parseUriNames } from '#networking/transport/subject-names'
import { describeSystemError } from '#networking/transport/system-errors'
import { SOCKET_OPTIONS, TcpConnection } from '#networking/transport/tcp.node'
import type { TlsContext } from '#networking/transport/tls-context.node'
import type { WriteCoalescer } from '#networking/transport/write-coalescer.node'

/** Timeout for a client's TLS handshake. */
const HANDSHAKE_MS_MAX = 10_000

export interface TlsOptions {
  /** Whether clients must present a valid certificate too (mutual TLS). If false, client certificates are optional. */
  readonly isMutual: boolean
  /**
   * Collects writes until the end of the event loop turn. Give all of a program's transports the same instance, so that
   * all writes of a turn are sent at the end of that turn.
   */
  readonly endOfTurn: WriteCoalescer
  /** Called when the handshake with a client at `remote` fails. */
  onRefused?(remote: string, reason: string): void
}

/** A transport over TLS. */
export class TlsTransport implements Transport {
  readonly #context: TlsContext
  readonly #options: TlsOptions
  readonly #lookup: LookupFunction

  constructor(context: TlsContext, options: TlsOptions, lookup: LookupFunction = createLookup()) {
    this.#lookup = lookup
    this.#context = context
    this.#options = options
  }

  listen(address: Address, onConnection: ConnectionHandler): Promise<Listener> {
    const { isMutual, endOfTurn, onRefused } = this.#options
    const rawSockets = new Map<string, Socket>()
    const clientAuth = {
      requestCert: true,
      rejectUnauthorized: isMutual,
      ...(isMutual && { minVersion: 'TLSv1.3' as const }),
    }
    const options = { ...SOCKET_OPTIONS, ...clientAuth, handshakeTimeout: HANDSHAKE_MS_MAX, ...this.#context.settings }
    const server = createServer(options, (socket) => {
      const carrier = rawSockets.get(connectionKey(socket))
      if (carrier === undefined) return void socket.destroy() // a disconnected socket has no address to look up
      const encryption = { certificate: peerCertificate(socket), rawSocket: carrier }
      new TcpConnection(socket, remoteOf(socket), endOfTurn, onConnection, encryption)
    })
    server.on('tlsClientError', (error, socket) => {
      const reason = describeHandshakeFailure(error, socket)
      if (reason !== undefined) onRefused?.(remoteOf(socket), reason)
    })
    server.on('connection', (socket: Socket) => {
      const key = connectionKey(socket)
      rawSockets.set(key, socket)
      socket.once('close', () => rawSockets.delete(key))
    })
    this.#context.follow(server, clientAuth)
    return listenAt(server, address)
  }

  connect(address: Address, onConnection: ConnectionHandler, signal?: AbortSignal): Promise<Connection> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const remote = formatAddress(address)
      const rawSocket = new Socket(SOCKET_OPTIONS)
      const giveUp = () => {
        rawSocket.destroy()
        reject(signal?.reason)
      }
      const fail = (error: unknown) => {
        signal?.removeEventListener('abort', giveUp)
        rawSocket.destroy()
        reject(new ConnectionLost(remote, describeSystemError(error)))
      }
      signal?.addEventListener('abort', giveUp)
      rawSocket.once('error', fail)
      rawSocket.once('connect', () => {
        rawSocket.off('error', fail)
        const socket = connect({ socket: rawSocket, secureContext: this.#context.forClients, ...PEER })
        const refuse = (error: Error) => {
          const reason = `its certificate was rejected: ${error.message}`
          fail(socket.authorizationError ? new CertificateRefused(reason) : error)
        }
        socket.once('error', refuse)
        socket.once('secureConnect', () => {
          signal?.removeEventListener('abort', giveUp)
          socket.off('error', refuse)
          const encryption = { certificate: peerCertificate(socket), rawSocket }
          resolve(new TcpConnection(socket, remote, this.#options.endOfTurn, onConnection, encryption))
        })
      })
      try {
        rawSocket.connect({ port: address.port, host: address.host, lookup: this.#lookup })
      } catch (error) {
        fail(error) // an invalid port throws synchronously
      }
    })
  }
}

/**
 * Options for connecting to a server. They disable the host name check, because a server is identified by the name in
 * its certificate, not by its address.
 */
const PEER = { ...SOCKET_OPTIONS, minVersion: 'TLSv1.3' as const, checkServerIdentity: () => undefined }

function remoteOf({ remoteAddress: host = 'disconnected peer', remotePort: port = 0 }: Socket): string {
  return formatAddress({ host, port })
}

/** Describes why a client's handshake failed. Returns `undefined` if the client only disconnected. */
function describeHandshakeFailure(error: Error, { authorizationError }: TLSSocket): string | undefined {
  if (authorizationError) return `its certificate was rejected: ${authorizationError}`
  const code = 'code' in error ? String(error.code) : ''
  if (/WRONG_VERSION_NUMBER|HTTP_REQUEST|PACKET_LENGTH/.test(code))
    return 'it is not using TLS, which this server requires'
  if (code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return 'it presented no certificate'
  return code.startsWith('ERR_SSL_') ? error.message : undefined
}

/** Returns a key made of both addresses and ports, which is unique among open connections. */
function connectionKey({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join(' ')
}

/** Returns the peer's certificate if it passed verification. */
function peerCertificate(socket: TLSSocket): Certificate | undefined {
  const shown = socket.authorized ? socket.getPeerX509Certificate() : undefined
  return shown && certificateOf(shown)
}

/** Extracts the fields that this project uses from an X.509 certificate. */
export function certificateOf({ subjectAltName, validFrom, validTo, raw: der }: X509Certificate): Certificate {
  return { uris: parseUriNames(subjectAltName ?? ''), fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo), der }
}
