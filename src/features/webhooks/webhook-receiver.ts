/**
 * Receives the webhooks of shops and payment providers. After the signature is checked, `vendors/` translates the
 * payload into writes, and `delivery-writer.ts` carries them out.
 *
 * Vendors repeat and reorder their webhooks, so every write can be repeated. Once a delivery has passed the checks of
 * size, signature and rate, it fails only if sending it again may help. One that can never be stored is acknowledged
 * and listed for the operator, because vendors disable a webhook that keeps failing. A signed delivery that is not
 * applied, and will not come again, is recorded in `lost-webhooks.ts`.
 */

import { LRUCache } from 'lru-cache';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { VENDORS } from '../../core/shop/vendors.js';
import type { LossCause } from '../../core/webhook-losses.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import { sleep, within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { DeliveryResult } from '../write-keys/delivery-counts.js';
import { KeyRates } from '../write-keys/key-rate-limits.js';
import { postponedBy } from '../write-keys/model-faults.js';
import { Rejection } from '../write-keys/rejections.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import type { DeliverySource } from '../write-keys/webhook-key.js';
import { sourceOf } from '../write-keys/webhook-key.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';
import type { WriteKeys } from '../write-keys/write-keys.js';
import type { StoredKey } from '../write-keys/write-keys-aggregate.js';
import { checkSite, numberScopeOf, type SiteCheck } from './check-site.js';
import { isListFull } from './deletion-requests.js';
import { listNotices } from './delivery-notices.js';
import { type DeliveryParts, DeliveryWriter } from './delivery-writer.js';
import { changeTimeOf, lossCauseOf } from './loss-of-reading.js';
import { UnverifiedDeliveries, type UnverifiedDelivery } from './unverified-deliveries.js';
import type { Delivery, Reading } from './vendors/delivery.js';
import { readDelivery } from './vendors/read-delivery.js';
import { isPing, signatureFault } from './vendors/signatures.js';

const RETRY_MS = 250;

export interface ReceiverParts extends DeliveryParts {
  readonly keys: WriteKeys;
  readonly logger: Logger;
  readonly secrets: { of(keyName: string): Promise<string[]> };
}

/** A webhook with a valid signature. */
interface Received {
  key: StoredKey;
  readonly delivery: Delivery;
  readonly receivedAtMs: number;
  /** Whether the vendor sends it again after a failure. */
  readonly isRepeated: boolean;
  /** Absent until it is needed, so that a refused webhook costs little. */
  reading?: Reading;
  isLost?: true;
}

/** Checks vendors' webhooks, and stores them. docs/reference/webhooks.md has the rules. */
export class WebhookReceiver {
  readonly #parts: ReceiverParts;
  readonly #rates: KeyRates;
  readonly #unverified: UnverifiedDeliveries;
  /** The deliveries in progress that their vendor will not repeat. */
  readonly #unanswered = new Set<Received>();
  /** Caches each key's parsed settings, by the key's digest, which changes with them. */
  readonly #sources = new LRUCache<string, DeliverySource>({ max: TRACKING_LIMITS.keysMax });

  constructor(parts: ReceiverParts) {
    this.#parts = parts;
    this.#rates = new KeyRates(parts.clock);
    this.#unverified = new UnverifiedDeliveries(parts.clock);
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
      this.recordUnverified(key.name, delivery);
      throw thrown;
    });
    const fault = signatureFault(vendor, delivery, known, clock.nowMs());
    if (fault !== undefined) {
      this.recordUnverified(key.name, delivery);
      throw new RingfoldError('UNAUTHENTICATED', fault);
    }
    keys.deliveries.recordSigned(key, clock.nowMs());
    this.#unverified.recordSigned(key.name);
    try {
      // The path is public, so unsigned requests must not use up the rate.
      this.#rates.take(key, 1);
    } catch (thrown) {
      const received = this.#received(key, delivery);
      if (!received.isRepeated) this.#recordLoss(received, 'rate');
      throw thrown;
    }
    return true;
  }

  /** Keeps a refused delivery whose signature may yet turn out to be right. */
  recordUnverified(keyName: string, delivery: Delivery): void {
    this.#unverified.add(keyName, delivery);
  }

  /** Records a loss for each refused delivery whose signature is right now. It never rejects. */
  async verifyAgain(): Promise<void> {
    await Promise.allSettled(this.#unverified.list().map((sample) => this.#verifyAgain(sample)));
  }

  /** Records the deliveries that a stopping node has not finished. */
  close(): void {
    for (const received of this.#unanswered) this.#recordLoss(received, 'unavailable');
  }

  /**
   * Resolves when an admitted delivery is durable, or can never be stored and is listed.
   * @throws UNAUTHENTICATED if the key is revoked while the delivery waits, or a failure after which the vendor should
   *   send it again
   */
  async store(
    key: StoredKey,
    delivery: Delivery,
    connection: { readonly destroyed: boolean },
    trace?: RequestTrace,
  ): Promise<DeliveryResult> {
    const { keys, clock, losses } = this.#parts;
    const received = this.#received(key, delivery);
    const { isRepeated } = received;
    if (!isRepeated) this.#unanswered.add(received);
    const deadlineMs =
      clock.monotonicMs() + (isRepeated ? WEBHOOK_LIMITS.storingMsMax : WEBHOOK_LIMITS.queuedMsMax);
    const request = {
      deadlineMs,
      isRefusedLast: !isRepeated,
      sizeBytes: () => delivery.body.length,
      isCancelled: () => isRepeated && connection.destroyed,
      checkAfterWait: () => keys.checkNotRevoked(key),
    };
    let hasStarted = false;
    try {
      return await this.#parts.admission.webhooks.run(request, (place) => {
        hasStarted = true;
        const context = {
          principal: `write-key:${key.name}`,
          deadlineMs,
          trace,
          place,
          isHistory: key.isHistory,
        };
        return this.#write(received, connection, context);
      });
    } catch (thrown) {
      const isRevoked = !hasStarted && RingfoldError.from(thrown).code === 'UNAUTHENTICATED';
      if (!isRepeated) this.#recordLoss(received, isRevoked ? 'revoked' : 'unavailable');
      // A refused webhook is read only if it is lost, so that the operator can see which record is missing.
      if (!hasStarted && !isRepeated && !isRevoked) {
        const reading = this.#readingOf(received);
        listNotices(
          keys,
          key,
          { delivery, reading },
          { rejections: [], warnings: [postponed(thrown)], names: [] },
        );
      }
      throw thrown;
    } finally {
      this.#unanswered.delete(received);
      // Store the finding before the answer, so that it survives a crash.
      if (received.isLost) await losses.store();
    }
  }

  async #write(
    received: Received,
    connection: { readonly destroyed: boolean },
    context: CallContext,
  ): Promise<DeliveryResult> {
    const { keys, clock } = this.#parts;
    const site = await checkSite(keys, received.key, received.delivery, this.#readingOf(received));
    if (site.other !== undefined) return this.#rejectSite(received, site.other);
    if (site.key !== received.key) {
      // The scope of customer numbers may have changed, so the payload is read again.
      received.key = site.key;
      delete received.reading;
    }
    const { key, delivery, isRepeated } = received;
    const reading = this.#readingOf(received);
    const onLoss = () => this.#recordLoss(received, 'rejected');
    const retryUntilMs = clock.monotonicMs() + (isRepeated ? 0 : WEBHOOK_LIMITS.retryingMsMax);
    for (;;) {
      const deadlineMs = isRepeated ? context.deadlineMs : clock.monotonicMs() + WEBHOOK_LIMITS.storingMsMax;
      const writer = new DeliveryWriter(this.#parts, key.name, onLoss, { ...context, deadlineMs });
      if (site.warning !== undefined) writer.warnings.push(site.warning);
      try {
        const result = await this.#inTime(writer.write(reading), deadlineMs);
        if (writer.faults.length > 0) throw writer.faults[0];
        keys.faults.recordAnswered(key, nameOf(reading));
        if (result !== 'suppressed') listNotices(keys, key, { delivery, reading }, writer);
        return result;
      } catch (thrown) {
        const mayPass = RingfoldError.from(thrown).retryable && !isListFull(thrown);
        if (!mayPass || connection.destroyed || clock.monotonicMs() >= retryUntilMs)
          return this.#giveUp(received, writer, thrown);
      }
      await sleep(clock, RETRY_MS);
    }
  }

  /** The answer is 200, because a shop that has moved would disable a webhook that keeps failing. */
  #rejectSite(received: Received, { address, rejection }: NonNullable<SiteCheck['other']>): 'rejected' {
    const { keys, losses } = this.#parts;
    const { key, delivery, receivedAtMs } = received;
    const reading = this.#readingOf(received);
    listNotices(keys, key, { delivery, reading }, { rejections: [rejection], warnings: [], names: [] });
    received.isLost = true;
    losses.record(key.name, 'other-site', changeTimeOf(reading, receivedAtMs), address);
    return 'rejected';
  }

  /** @throws the failure, unless it will last and the vendor never repeats */
  #giveUp(received: Received, writer: DeliveryWriter, thrown: unknown): 'rejected' {
    const { keys } = this.#parts;
    const { key, delivery, isRepeated } = received;
    const reading = this.#readingOf(received);
    // A vendor that repeats may give up before somebody makes room, so this is recorded for all vendors.
    if (isListFull(thrown)) this.#recordLoss(received, 'deletion-request');
    // A 503 would not bring the webhook back, and WooCommerce disables a webhook that keeps failing.
    const isRejected = !isRepeated && (isModelFault(thrown) || isListFull(thrown));
    if (isRejected) writer.rejections.push(new Rejection('refused-by-model', thrown.message));
    else writer.warnings.push(postponed(thrown));
    listNotices(keys, key, { delivery, reading }, writer);
    if (isModelFault(thrown)) this.#recordFault(received, thrown);
    if (isRejected) return 'rejected';
    throw isModelFault(thrown) ? postponedBy(key, thrown) : thrown;
  }

  #recordFault(received: Received, error: RingfoldError): void {
    const { keys, logger } = this.#parts;
    const { key, receivedAtMs, isRepeated } = received;
    const reading = this.#readingOf(received);
    if (isRepeated) {
      keys.faults.recordPostponed(key, error, nameOf(reading));
      return;
    }
    const { cause, failures } = keys.faults.recordRejected(key, error, changeTimeOf(reading, receivedAtMs));
    if (failures === 1) logger.warn({ code: error.code }, `a webhook of '${key.name}' is rejected: ${cause}`);
    this.#recordLoss(received, 'model');
  }

  #recordLoss(received: Received, failure: LossCause): void {
    const reading = this.#readingOf(received);
    const cause = lossCauseOf(reading, failure);
    if (cause === undefined || received.isLost) return;
    received.isLost = true;
    this.#parts.losses.record(received.key.name, cause, changeTimeOf(reading, received.receivedAtMs));
  }

  /** @throws UNAVAILABLE while the key or its secret cannot be read */
  async #verifyAgain(sample: UnverifiedDelivery): Promise<void> {
    const { keys, secrets, clock } = this.#parts;
    const { keyName, delivery, sinceMs } = sample;
    const key = await keys.findWebhook(keyName);
    const received = key && this.#received(key, delivery);
    if (received === undefined || received.isRepeated) {
      this.#unverified.delete(sample);
      return;
    }
    const { vendor } = this.#sourceOf(received.key);
    const fault = signatureFault(vendor, delivery, await secrets.of(keyName), clock.nowMs());
    if (fault !== undefined || !this.#unverified.delete(sample)) return;
    this.#recordLoss(
      { ...received, reading: this.#readingOf(received), receivedAtMs: sinceMs },
      'unverified',
    );
  }

  #received(key: StoredKey, delivery: Delivery): Received {
    const isRepeated = VENDORS[this.#sourceOf(key).vendor].webhooks.repeats;
    return { key, delivery, receivedAtMs: this.#parts.clock.nowMs(), isRepeated };
  }

  #readingOf(received: Received): Reading {
    const { key, delivery, receivedAtMs } = received;
    received.reading ??= readDelivery(
      { ...this.#sourceOf(key), numberScope: numberScopeOf(key, delivery) },
      delivery,
      receivedAtMs,
    );
    return received.reading;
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

/** Returns a name that stays the same when the vendor repeats the webhook. */
function nameOf({ topic, reference }: Reading): string {
  return `${topic} ${reference}`;
}
