import type { ModelFault } from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { xxHash32 } from '../../core/hash.js';
import { failedPartOf } from '../../core/model/model-fault.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import { shorten } from '../../lib/text/shorten.js';
import type { Clock } from '../../ports/clock.js';
import { TRACKING_LIMITS } from './tracking-limits.js';
import type { StoredKey } from './write-keys-aggregate.js';

const EVENT_TYPE_LENGTH_MAX = 80;

interface OpenFault {
  readonly fault: ModelFault;
  /** Hashes of the messages that their senders will send again, oldest first. */
  readonly awaited: Set<number>;
}

/**
 * The faults of the model that keep the messages of write keys out, for `ringfold status`. A restart ends them, because
 * it is how a model is fixed. A model can also recover while this node runs: another node has run the faulty code, or a
 * stage's service is back. So a fault also ends when its messages are stored, or have not come again for a while.
 */
export class ModelFaults {
  readonly #clock: Clock;
  /** By the key's digest, and then by the part of the model. */
  readonly #byKey = new Map<string, Map<string, OpenFault>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get open(): ModelFault[] {
    const oldestMs = this.#clock.nowMs() - TRACKING_LIMITS.faultMsMax;
    return [...this.#byKey.values()]
      .flatMap((faults) => [...faults.values()].map(({ fault }) => fault))
      .filter(({ lastAtMs }) => lastAtMs > oldestMs);
  }

  /** @param messageName is the same when the sender repeats the message */
  recordPostponed(key: StoredKey, error: RingfoldError, messageName: string): void {
    const { awaited } = this.#record(key, error, 0);
    awaited.add(hashOf(messageName));
    if (awaited.size > TRACKING_LIMITS.faultMessagesMax) awaited.delete(awaited.values().next().value!);
  }

  /**
   * Records a fault whose sender never retries. It ends in time like any other, and `LostWebhooks` keeps the loss.
   * @param changedAtMs when the record has changed at its source
   */
  recordRejected(key: StoredKey, error: RingfoldError, changedAtMs: number): ModelFault {
    return this.#record(key, error, changedAtMs).fault;
  }

  has({ digest }: StoredKey): boolean {
    return this.#byKey.has(digest);
  }

  /** Records that the model has accepted or refused a message. A fault ends once none of its messages is awaited. */
  recordAnswered({ digest }: StoredKey, messageName: string): void {
    const faults = this.#byKey.get(digest);
    if (faults === undefined) return;
    const hash = hashOf(messageName);
    for (const [part, { awaited }] of faults)
      if (awaited.delete(hash) && awaited.size === 0) faults.delete(part);
    if (faults.size === 0) this.#byKey.delete(digest);
  }

  /** Drops the faults of other keys than the given ones. */
  retain(keyDigests: ReadonlyMap<string, unknown>): void {
    for (const digest of this.#byKey.keys()) if (!keyDigests.has(digest)) this.#byKey.delete(digest);
  }

  #record(key: StoredKey, error: RingfoldError, changedAtMs: number): OpenFault {
    const faults = this.#byKey.get(key.digest) ?? new Map<string, OpenFault>();
    this.#byKey.set(key.digest, faults);
    const part = failedPartOf(error)!;
    const known = faults.get(part);
    const earlier = known && this.open.includes(known.fault) ? known : undefined;
    const fault = {
      keyName: key.name,
      isBrowser: key.isBrowser,
      cause: causeOf(key, error),
      failures: (earlier?.fault.failures ?? 0) + 1,
      lastAtMs: this.#clock.nowMs(),
      lostSinceMs: Math.min(earlier?.fault.lostSinceMs ?? changedAtMs, changedAtMs),
    };
    const open = { fault, awaited: earlier?.awaited ?? new Set<number>() };
    faults.set(part, open);
    return open;
  }
}

/** The error for the sender's request. It reaches the log, so it must not quote what the model has thrown. */
export function postponedBy(key: StoredKey, error: RingfoldError): RingfoldError {
  return new RingfoldError('UNAVAILABLE', causeOf(key, error), {
    retryAfterMs: error.retryAfterMs || undefined,
  });
}

/**
 * Describes a fault for the log. It omits the event's name for a browser's key, because anybody can choose that name.
 * It gives a reason only for a stage, because other reasons may quote data.
 */
function causeOf({ isBrowser }: StoredKey, error: RingfoldError): string {
  const { eventType, stage, reason } = error.details;
  const event =
    isBrowser || eventType === undefined
      ? ''
      : ` on event '${shorten(String(eventType), EVENT_TYPE_LENGTH_MAX)}'`;
  return `${failedPartOf(error)} failed${event}${stage === undefined ? '' : ` (${reason})`}`;
}

function hashOf(messageName: string): number {
  return xxHash32(utf8Bytes(messageName));
}
