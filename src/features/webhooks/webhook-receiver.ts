/**
 * Receives the webhooks of shops and payment providers. After the signature is checked, `vendors/` translates the
 * payload into writes, and `delivery-writer.ts` carries them out.
 *
 * Vendors repeat and reorder their webhooks, so every write can be repeated. Once a delivery has passed the checks of
 * size, signature and rate, it fails only if sending it again may help. One that can never be stored is acknowledged
 * and listed for the operator, because vendors disable a webhook that keeps failing.
 */

import { LRUCache } from 'lru-cache';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { VENDORS } from '../../core/shop/vendors.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { momentText } from '../../lib/time/moment.js';
import { sleep, within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { KeyRates } from '../tracking/key-rate-limits.js';
import { TRACKING_LIMITS } from '../tracking/limits.js';
import { postponedBy } from '../tracking/model-faults.js';
import { Rejection } from '../tracking/rejections.js';
import type { WriteKeys } from '../tracking/write-keys.js';
import type { StoredKey } from '../tracking/write-keys-aggregate.js';
import type { DeliveryResult } from './delivery-counts.js';
import { listNotices } from './delivery-notices.js';
import { type DeliveryParts, DeliveryWriter } from './delivery-writer.js';
import { WEBHOOK_LIMITS } from './limits.js';
import type { Delivery, DeliverySource, Reading } from './vendors/delivery.js';
import { readDelivery } from './vendors/read-delivery.js';
import { isPing, signatureFault } from './vendors/signatures.js';
import { sourceOf } from './webhook-key.js';

const RETRY_MS = 250;

export interface ReceiverParts extends DeliveryParts {
  readonly keys: WriteKeys;
  readonly logger: Logger;
  readonly secrets: { of(keyName: string): Promise<string[]> };
}

/** A webhook whose turn has come. */
interface Started {
  readonly key: StoredKey;
  readonly delivery: Delivery;
  readonly reading: Reading;
  /** Whether the vendor sends it again after a failure. */
  readonly isRepeated: boolean;
  readonly connection: { readonly destroyed: boolean };
}

/** Checks vendors' webhooks, and stores them. docs/reference/webhooks.md has the rules. */
export class WebhookReceiver {
  readonly #parts: ReceiverParts;
  readonly #rates: KeyRates;
  /** Caches each key's parsed settings, by the key's digest, which changes with them. */
  readonly #sources = new LRUCache<string, DeliverySource>({ max: TRACKING_LIMITS.keysMax });

  constructor(parts: ReceiverParts) {
    this.#parts = parts;
    this.#rates = new KeyRates(parts.clock);
  }

  /**
   * Checks a delivery's signature and the key's rate. Returns false for a ping, which is unsigned.
   * @throws UNAUTHENTICATED, UNAVAILABLE without a secret, RESOURCE_EXHAUSTED
   */
  async admit(key: StoredKey, delivery: Delivery): Promise<boolean> {
    const { keys, secrets, clock } = this.#parts;
    const { vendor } = this.#sourceOf(key);
    if (isPing(vendor, delivery)) return false;
    const known = await secrets.of(key.name).catch((thrown) => {
      keys.rejected.addOnce(
        key.digest,
        { reason: 'refused-request', detail: thrown.message },
        { status: 503 },
      );
      throw thrown;
    });
    const fault = signatureFault(vendor, delivery, known, clock.nowMs());
    if (fault !== undefined) throw new RingfoldError('UNAUTHENTICATED', fault);
    keys.deliveries.recordSigned(key, clock.nowMs());
    // The path is public, so unsigned requests must not use up the rate.
    this.#rates.take(key, 1);
    return true;
  }

  /**
   * Resolves when an admitted delivery is durable, or can never be stored and is listed.
   * @throws a failure after which the vendor should send it again
   */
  async store(
    key: StoredKey,
    delivery: Delivery,
    connection: { readonly destroyed: boolean },
    trace?: RequestTrace,
  ): Promise<DeliveryResult> {
    const { keys, clock } = this.#parts;
    const source = this.#sourceOf(key);
    const receivedAtMs = clock.nowMs();
    const isRepeated = VENDORS[source.vendor].webhooks.repeats;
    const deadlineMs =
      clock.monotonicMs() + (isRepeated ? WEBHOOK_LIMITS.storingMsMax : WEBHOOK_LIMITS.queuedMsMax);
    const request = {
      deadlineMs,
      isRefusedLast: !isRepeated,
      sizeBytes: () => delivery.body.length,
      isCancelled: () => isRepeated && connection.destroyed,
    };
    let hasStarted = false;
    try {
      return await this.#parts.admission.webhooks.run(request, (place) => {
        hasStarted = true;
        const reading = readDelivery(source, delivery, receivedAtMs);
        const context = { principal: `write-key:${key.name}`, deadlineMs, trace, place };
        return this.#write({ key, delivery, reading, isRepeated, connection }, context);
      });
    } catch (thrown) {
      // A refused webhook is read only if it is lost, so that the operator can see which record is missing.
      if (!hasStarted && !isRepeated) {
        const reading = readDelivery(source, delivery, receivedAtMs);
        listNotices(
          keys,
          key,
          { delivery, reading },
          { rejections: [], warnings: [postponed(thrown)], names: [] },
        );
      }
      throw thrown;
    }
  }

  async #write(
    { key, delivery, reading, isRepeated, connection }: Started,
    context: CallContext,
  ): Promise<DeliveryResult> {
    const { keys, clock } = this.#parts;
    const retryUntilMs = clock.monotonicMs() + (isRepeated ? 0 : WEBHOOK_LIMITS.retryingMsMax);
    const name = `${reading.topic} ${reading.reference}`;
    for (;;) {
      const deadlineMs = isRepeated ? context.deadlineMs : clock.monotonicMs() + WEBHOOK_LIMITS.storingMsMax;
      const writer = new DeliveryWriter(this.#parts, key.name, { ...context, deadlineMs });
      try {
        const result = await this.#inTime(writer.write(reading), deadlineMs);
        if (writer.faults.length > 0) throw writer.faults[0];
        keys.faults.recordAnswered(key, name);
        if (result !== 'suppressed') listNotices(keys, key, { delivery, reading }, writer);
        return result;
      } catch (thrown) {
        const { retryable } = RingfoldError.from(thrown);
        if (!retryable || connection.destroyed || clock.monotonicMs() >= retryUntilMs) {
          // A 503 would not bring the webhook back, and WooCommerce disables a webhook that keeps failing.
          const isLost = !isRepeated && isModelFault(thrown);
          if (isLost) this.#recordLoss(key, reading, writer);
          else writer.warnings.push(postponed(thrown));
          listNotices(keys, key, { delivery, reading }, writer);
          if (isLost) return 'rejected';
          if (!isModelFault(thrown)) throw thrown;
          keys.faults.recordPostponed(key, thrown, name);
          throw postponedBy(key, thrown);
        }
      }
      await sleep(clock, RETRY_MS);
    }
  }

  #recordLoss(key: StoredKey, reading: Reading, { faults, rejections }: DeliveryWriter): void {
    const { keys, clock, logger } = this.#parts;
    const error = faults[0]!;
    rejections.push(new Rejection('refused-by-model', error.message));
    const changedAtMs = Math.min(clock.nowMs(), changeTimeOf(reading) ?? clock.nowMs());
    const { cause, lostSinceMs } = keys.faults.recordLost(key, error, changedAtMs);
    // Log when the losses began, because the restart that fixes the model also clears the finding in `ringfold status`.
    if (lostSinceMs === changedAtMs)
      logger.warn(
        { code: error.code },
        `webhooks of '${key.name}' are lost: ${cause}. Mend the model, then import what has changed in the shop since ${momentText(lostSinceMs)}`,
      );
  }

  /**
   * Fails the write at the time limit. The store checks a deadline only between its steps, and a step can wait for an
   * election.
   */
  async #inTime(writing: Promise<DeliveryResult>, deadlineMs: number): Promise<DeliveryResult> {
    const { clock } = this.#parts;
    const result = await within(clock, Math.max(0, Math.ceil(deadlineMs - clock.monotonicMs())), writing);
    if (result === undefined)
      throw new RingfoldError('DEADLINE_EXCEEDED', 'the webhook was not stored in time');
    return result;
  }

  #sourceOf({ digest, webhook }: StoredKey): DeliverySource {
    const source = this.#sources.get(digest) ?? sourceOf(webhook!);
    this.#sources.set(digest, source);
    return source;
  }
}

function postponed(thrown: unknown) {
  return { code: 'postponed', message: `it was answered with 503: ${RingfoldError.from(thrown).message}` };
}

/** Returns when the record has changed at the vendor. That can be long before its delivery. */
function changeTimeOf(reading: Reading): number | undefined {
  const [write] = reading.kind === 'writes' ? reading.writes : [];
  if (write?.kind === 'sale') return write.report.asOfMs;
  return write?.kind === 'profile' ? write.statement.asOfMs : undefined;
}
