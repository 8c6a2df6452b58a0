import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { RingfoldError } from '../core/errors.js';
import { expiryText, isExpired, isRenewalLate, type TlsStatus } from '../lib/network/certificate-status.js';
import { certificatesIn, checkTlsPem, type Validity, validityOf } from '../lib/network/pem.js';
import { defectOf, doubtAboutRenewal, objectionToRenewal } from '../lib/network/renewal-checks.js';
import { canBeReadAgain, type NodePem, type TlsSource, TlsWatcher } from '../lib/network/tls-watcher.js';
import { type Clock, wallMsOf } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { Ticker } from '../ports/ticker.js';

/** The paths of the TLS files. An empty path means that the option is not set. */
export interface TlsPaths {
  tlsCert: string;
  tlsKey: string;
  tlsCa: string;
}

const CHECK_INTERVAL_MS = 1000;
/** A doubtful renewal may be intended, so its warning ends by itself. */
const RENEWAL_WARNING_MS = 3_600_000;

export interface TlsPeers {
  /** The name or IP address at which other nodes reach this one. */
  readonly host: string;
  /** Whether the cluster has other nodes, or this one is joining some. */
  exist(): boolean;
}

/** The certificate files of a node, for all its ports and links. It follows renewals, and logs when one is late. */
export class NodeTls implements TlsSource {
  readonly #watcher: TlsWatcher;
  readonly #clock: Clock;
  #validities: readonly (Validity & { option: string })[] = [];
  /** The last logged text for each option. */
  readonly #logged = new Map<string, string>();
  #ticker: Ticker | undefined;
  /** The last files that passed the trial handshake. */
  #verified: NodePem | undefined;
  #defect: string | undefined;
  #renewal: { doubt: string | undefined; untilMs: number } = { doubt: undefined, untilMs: 0 };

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
      remainingMs: untilMs - Math.floor(wallMsOf(this.#clock)),
      lifetimeMs: untilMs - fromMs,
    }));
    return { certificates, refusal: this.#watcher.refusal ?? '', doubt: this.doubt ?? '' };
  }

  get doubt(): string | undefined {
    const { doubt, untilMs } = this.#renewal;
    return this.#defect ?? (this.#clock.monotonicMs() < untilMs ? doubt : undefined);
  }

  follow(listener: (pem: NodePem) => void): void {
    this.#watcher.follow(listener);
  }

  start(logger: Logger, peers: TlsPeers): void {
    this.#watcher.start({
      objectionTo: (next) => objectionToRenewal(this.current, next, peers.host),
      onRenewed: (previous) => {
        logger.info(
          {},
          `new connections use the changed TLS files; ${expiryText(this.status.certificates[0]!)}`,
        );
        void this.#checkRenewal(logger, previous, peers);
      },
      onRefused: (reason) =>
        logger.warn({}, `the TLS files have changed, but the node keeps its earlier certificates: ${reason}`),
    });
    const check = () => {
      this.#logExpiry(logger);
      void this.#checkCurrent(logger, peers);
    };
    check();
    this.#ticker = new Ticker(this.#clock, CHECK_INTERVAL_MS, check);
    this.#ticker.start();
  }

  stop(): void {
    this.#watcher.stop();
    this.#ticker?.stop();
  }

  async #checkRenewal(logger: Logger, previous: NodePem, { host }: TlsPeers): Promise<void> {
    const isRepair = this.#defect !== undefined;
    const doubt = isRepair ? undefined : await doubtAboutRenewal(previous, this.current, host);
    this.#renewal = { doubt, untilMs: this.#clock.monotonicMs() + RENEWAL_WARNING_MS };
    if (doubt !== undefined) logger.warn({}, doubt);
  }

  /** A single node is not checked: it may well have a public certificate, and a private authority for its clients. */
  async #checkCurrent(logger: Logger, peers: TlsPeers): Promise<void> {
    const { current } = this;
    if (current === this.#verified) return;
    const hasPeers = peers.exist();
    const defect = hasPeers ? await defectOf(current, peers.host) : undefined;
    if (current !== this.current) return;
    if (defect !== undefined && defect !== this.#defect) logger.warn({}, defect);
    this.#defect = defect;
    if (hasPeers && defect === undefined) this.#verified = current;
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
