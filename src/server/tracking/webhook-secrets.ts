import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RingfoldError } from '../../core/errors.js';
import { secretVariableOf } from '../../core/shop/write-keys.js';
import { WEBHOOK_LIMITS } from '../../features/write-keys/webhook-limits.js';
import type { Clock } from '../../ports/clock.js';

export interface SecretSources {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The directory of `--webhook-secrets`, or empty if there is none. */
  readonly directory: string;
}

/** The vendors' signing secrets. They are no part of the node's configuration or data, so nothing prints or stores them. */
export class WebhookSecrets {
  readonly #sources: SecretSources;
  readonly #clock: Clock;
  readonly #byName = new Map<string, Promise<string[]>>();
  #expiresAtMs = 0;

  constructor(sources: SecretSources, clock: Clock) {
    this.#clock = clock;
    this.#sources = sources;
  }

  /**
   * Returns a key's signing secrets.
   * @param keyName must name an existing key, which makes it safe as a file name
   * @throws UNAVAILABLE if there is no secret
   */
  of(keyName: string): Promise<string[]> {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#expiresAtMs) {
      this.#byName.clear();
      this.#expiresAtMs = nowMs + WEBHOOK_LIMITS.secretAgeMsMax;
    }
    const secrets = this.#byName.get(keyName) ?? this.#read(keyName);
    this.#byName.set(keyName, secrets);
    return secrets;
  }

  async #read(keyName: string): Promise<string[]> {
    const { environment, directory } = this.#sources;
    const variable = secretVariableOf(keyName);
    const path = directory && join(directory, keyName);
    const text = `${environment[variable] ?? ''}\n${path && (await textOf(path))}`;
    // Each line is one secret, and is not trimmed: WooCommerce's secrets may contain commas and spaces, also at their
    // ends.
    const secrets = text.split(/\r?\n/).filter((line) => line.trim() !== '');
    if (secrets.length > 0) return secrets;
    const file = path || `the file '${keyName}' in --webhook-secrets`;
    throw new RingfoldError(
      'UNAVAILABLE',
      `this node has no signing secret: put it into ${variable} or ${file}`,
    );
  }
}

async function textOf(path: string): Promise<string> {
  try {
    // The decoder drops a byte order mark.
    return new TextDecoder().decode(await readFile(path));
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'ENOENT') return '';
    throw new RingfoldError('UNAVAILABLE', `this node cannot read the signing secret in ${path}: ${code}`);
  }
}
