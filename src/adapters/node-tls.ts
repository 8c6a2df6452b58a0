import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { RingfoldError } from '../core/errors.js';
import { expiryText, isExpired, isRenewalLate, type TlsStatus } from '../lib/network/certificate-status.js';
import { certificatesIn, checkTlsPem, type Validity, validityOf } from '../lib/network/pem.js';
import { canBeReadAgain, type NodePem, type TlsSource, TlsWatcher } from '../lib/network/tls-watcher.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { Ticker } from '../ports/ticker.js';

/** The paths of the TLS files. An empty path means that the option is not set. */
export interface TlsPaths {
  tlsCert: string;
  tlsKey: string;
  tlsCa: string;
}

const EXPIRY_CHECK_INTERVAL_MS = 1000;

/** The certificate files of a node, for all its ports and links. It follows renewals, and logs when one is late. */
export class NodeTls implements TlsSource {
  readonly #watcher: TlsWatcher;
  readonly #clock: Clock;
  #validities: readonly (Validity & { option: string })[] = [];
  /** The last logged text for each option. */
  readonly #logged = new Map<string, string>();
  #ticker: Ticker | undefined;

  /** Returns undefined if no file is named. @throws INVALID_CONFIGURATION */
  static async open(paths: TlsPaths, clock: Clock): Promise<NodeTls | undefined> {
    const { tlsCert, tlsKey, tlsCa } = paths;
    if (tlsCert === '' && tlsKey === '' && tlsCa === '') return undefined;
    try {
      if (tlsCert === '' || tlsKey === '')
        throw new Error('--tls-cert and --tls-key go together: set both or neither');
      const first = await readFiles(paths);
      checkTlsPem(first);
      const read = canBeReadAgain([tlsCert, tlsKey, tlsCa]) ? () => readFiles(paths) : async () => first;
      return new NodeTls(new TlsWatcher(first, read), clock);
    } catch (cause) {
      throw new RingfoldError('INVALID_CONFIGURATION', (cause as Error).message, { cause });
    }
  }

  private constructor(watcher: TlsWatcher, clock: Clock) {
    this.#watcher = watcher;
    this.#clock = clock;
    watcher.follow((pem) => {
      this.#validities = validitiesOf(pem);
    });
  }

  get current(): NodePem {
    return this.#watcher.current;
  }

  /** Whether callers and other nodes must present a certificate. */
  get isMutual(): boolean {
    return this.current.certificateAuthorities !== undefined;
  }

  get status(): TlsStatus {
    const certificates = this.#validities.map(({ option, fromMs, untilMs }) => ({
      option,
      expiresAtMs: untilMs,
      remainingMs: untilMs - Math.floor(this.#clock.nowMs()),
      lifetimeMs: untilMs - fromMs,
    }));
    return { certificates, refusal: this.#watcher.refusal ?? '' };
  }

  follow(listener: (pem: NodePem) => void): void {
    this.#watcher.follow(listener);
  }

  start(logger: Logger): void {
    this.#watcher.start({
      onRenewed: () =>
        logger.info(
          {},
          `new connections use the changed TLS files; ${expiryText(this.status.certificates[0]!)}`,
        ),
      onRefused: (reason) =>
        logger.warn({}, `the TLS files have changed, but the node keeps its earlier certificates: ${reason}`),
    });
    this.#logExpiry(logger);
    this.#ticker = new Ticker(this.#clock, EXPIRY_CHECK_INTERVAL_MS, () => this.#logExpiry(logger));
    this.#ticker.start();
  }

  stop(): void {
    this.#watcher.stop();
    this.#ticker?.stop();
  }

  #logExpiry(logger: Logger): void {
    for (const certificate of this.status.certificates.filter(isRenewalLate)) {
      const text = expiryText(certificate);
      if (this.#logged.get(certificate.option) === text) continue;
      this.#logged.set(certificate.option, text);
      logger[isExpired(certificate) ? 'error' : 'warn'](
        {},
        `${text}. Replace the file; no restart is needed`,
      );
    }
  }
}

/**
 * Returns the validity of the node's certificate, and of the authority that expires last. During a rotation the file
 * holds two authorities, and the older one's expiry does no harm.
 */
function validitiesOf({ certificate, certificateAuthorities }: NodePem) {
  const own = { option: '--tls-cert', ...validityOf(new X509Certificate(certificate)) };
  if (certificateAuthorities === undefined) return [own];
  const last = certificatesIn(certificateAuthorities)
    .map(validityOf)
    .reduce((one, other) => (other.untilMs > one.untilMs ? other : one));
  return [own, { option: '--tls-ca', ...last }];
}

async function readFiles({ tlsCert, tlsKey, tlsCa }: TlsPaths): Promise<NodePem> {
  const certificate = await readPem('--tls-cert', tlsCert);
  const privateKey = await readPem('--tls-key', tlsKey);
  if (tlsCa === '') return { certificate, privateKey };
  return { certificate, privateKey, certificateAuthorities: await readPem('--tls-ca', tlsCa) };
}

async function readPem(option: string, path: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (cause) {
    throw new Error(`${option} cannot be read: ${(cause as Error).message}`, { cause });
  }
}
