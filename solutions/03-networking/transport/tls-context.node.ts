/**
 * A program's TLS credentials and trusted CAs. Certificates can be replaced at run time: new connections use the new
 * ones, and established connections are not affected.
 */
import { createSecureContext, type SecureContext, type SecureContextOptions, type Server } from 'node:tls'

/** PEM-encoded TLS settings. Each string may contain several PEM blocks. */
export interface TlsSettings {
  /** The program's certificate, followed by any intermediate certificates. */
  readonly cert: string
  /** The certificate's private key. */
  readonly key: string
  /** The certificates of the trusted CAs. */
  readonly ca: string
}

export class TlsContext {
  #settings: TlsSettings
  #forClients: SecureContext
  readonly #servers = new Map<Server, SecureContextOptions>()

  /** Throws OpenSSL's error if the certificate and the key do not match, or if either cannot be parsed. */
  constructor(settings: TlsSettings) {
    this.#settings = settings
    this.#forClients = createSecureContext(settings)
  }

  get settings(): TlsSettings {
    return this.#settings
  }

  /** The context for outgoing connections. */
  get forClients(): SecureContext {
    return this.#forClients
  }

  /**
   * Switches to new settings. Throws OpenSSL's error if the certificate and the key do not match, or if either cannot
   * be parsed. The old settings then stay in effect.
   */
  renew(settings: TlsSettings): void {
    this.#forClients = createSecureContext(settings)
    this.#settings = settings
    for (const [server, options] of this.#servers) server.setSecureContext({ ...options, ...settings })
  }

  /**
   * Keeps `server` up to date: until the server closes, each call to `renew` also applies the new settings to it. The
   * server must have been created with the current settings. `options` are its other options, such as `minVersion`,
   * which Node would otherwise reset to their defaults.
   */
  follow(server: Server, options: SecureContextOptions = {}): void {
    this.#servers.set(server, options)
    server.once('close', () => this.#servers.delete(server))
  }
}
