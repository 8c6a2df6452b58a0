/**
 * Tracking accepts the messages of Segment's HTTP API, because shops already send events with Segment's libraries. Each
 * message is parsed (`message.ts`), limited to what its key allows (`tracked-message.ts`), and then identified and
 * written (`message-group.ts`).
 *
 * A request succeeds only when each message is durable, dropped or rejected. A bad message does not fail its batch.
 * Append ids derive from message ids, so a retry does not store a message twice if it has a `messageId`. A browser's
 * key is public, so it can only add activity and make unconfirmed links to devices.
 *
 * A batch is not atomic, and a retry completes it. An order message is a report to the ledger, so tracking has no rules
 * of its own for matching sales.
 */

import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { batchesOf } from '../../lib/async/batches.js';
import type { RequestTrace } from '../../lib/async/request-trace.js';
import type { Clock } from '../../ports/clock.js';
import { Deadlines } from '../../ports/deadlines.js';
import type { Metrics } from '../../ports/metrics.js';
import type { AdmissionRequest } from '../base/admission/admission-queue.js';
import type { AdmissionQueues } from '../base/admission/admission-queues.js';
import { KeyRates } from '../write-keys/key-rate-limits.js';
import { mentionedNames } from '../write-keys/mentioned-identifiers.js';
import { postponedBy } from '../write-keys/model-faults.js';
import { Rejection } from '../write-keys/rejections.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import type { WriteKeys } from '../write-keys/write-keys.js';
import type { StoredKey } from '../write-keys/write-keys-aggregate.js';
import { agentKindOf, userAgentOf } from './crawlers.js';
import { DroppedShares } from './dropped-shares.js';
import type { Envelope, Fields, MessageType } from './message.js';
import { choicesOfBatch } from './message-choices.js';
import { type GroupParts, type GroupResult, MessageGroup } from './message-group.js';
import { skewOf } from './message-time.js';
import type { WriterParts } from './message-writer.js';
import { type Repaired, repairFields } from './repair-message.js';
import { SenderCache } from './sender-cache.js';
import { TrackingMeters } from './tracking-meters.js';
import { MOSTLY_DROPPED } from './warnings.js';

/** Messages of a request that are stored at a time, so that other callers still fit into a partition's mailbox. */
const MESSAGES_AT_ONCE_MAX = 200;

export interface TrackerParts extends WriterParts {
  readonly keys: WriteKeys;
  readonly admission: AdmissionQueues;
  readonly clock: Clock;
  readonly metrics: Metrics;
}

/** What the port knows about a request. */
export interface Upload extends Pick<AdmissionRequest, 'sizeBytes' | 'isCancelled'> {
  readonly userAgent?: string | undefined;
}

const NO_UPLOAD: Upload = { sizeBytes: () => 0, isCancelled: () => false };

/** Turns the requests of Segment's HTTP API into identifiers, links and events. */
export class Tracker {
  readonly meters: TrackingMeters;
  readonly #parts: TrackerParts & GroupParts;
  readonly #rates: KeyRates;
  readonly #droppedShares: DroppedShares;
  readonly #deadlines: Deadlines;

  constructor(parts: TrackerParts, deadlines = new Deadlines(parts.clock)) {
    this.#deadlines = deadlines;
    this.#parts = { ...parts, senders: new SenderCache() };
    this.#rates = new KeyRates(parts.clock);
    this.#droppedShares = new DroppedShares(parts.clock);
    this.meters = new TrackingMeters(parts.metrics);
  }

  /** Refuses a key that is over its rate, before its body is read. @throws RESOURCE_EXHAUSTED */
  checkRate(key: StoredKey): void {
    this.#rates.take(key, 0);
  }

  /**
   * Resolves when every message is durable, dropped or rejected. After a failure, the request can be sent again.
   *
   * @param type undefined for a batch
   * @returns the rejections, by the index of their message
   * @throws INVALID_ARGUMENT and REQUEST_TOO_LARGE for a bad batch, RESOURCE_EXHAUSTED, UNAUTHENTICATED if the
   *   key is revoked while the request waits, and the store's failures
   */
  async track(
    key: StoredKey,
    type: MessageType | undefined,
    body: Fields,
    trace?: RequestTrace,
    { sizeBytes, isCancelled, userAgent } = NO_UPLOAD,
  ): Promise<Map<number, Rejection>> {
    const { clock, keys, admission } = this.#parts;
    const messages = type === undefined ? messagesOf(body, key) : [body];
    const agent = key.dropsCrawlers ? agentKindOf(userAgent) : 'visitor';
    const hasUserAgent = (message: unknown) => userAgentOf(message, body) !== undefined;
    // This comes before the rate, so that a crawl does not use up the share of real visitors.
    if (agent === 'crawler' || (agent === 'program' && !messages.some(hasUserAgent))) {
      for (const _ of messages) this.meters.countMessage('crawler');
      this.#recordDrops(key, messages.length, messages, body, userAgent);
      return new Map();
    }
    const items = Math.max(1, messages.length);
    this.#rates.take(key, items);
    const receivedAtMs = clock.nowMs();
    const skewMs = body.sentAt == null ? undefined : skewOf(body.sentAt, receivedAtMs);
    const shared = type === undefined ? sharedContextOf(body, messages.length) : undefined;
    const sharedChoices = type === undefined ? choicesOfBatch(body, items) : undefined;
    const envelope = { type, shared, sharedChoices, agent, isBrowser: key.isBrowser, receivedAtMs, skewMs };
    const deadlineMs = clock.monotonicMs() + TRACKING_LIMITS.storingMsMax;
    const rounds = Math.ceil(items / MESSAGES_AT_ONCE_MAX);
    const request = {
      deadlineMs,
      items,
      rounds,
      sizeBytes,
      isCancelled,
      checkAfterWait: () => keys.checkNotRevoked(key),
    };
    const result = await admission.tracking.run(request, async (place) => {
      const context = {
        principal: `write-key:${key.name}`,
        deadlineMs,
        trace,
        place,
        isHistory: key.isHistory,
      };
      const storing = this.#storeAll(key, messages, envelope, context);
      // Enforce the deadline with a timer. The store checks it only between its steps, and a step can wait for an
      // election.
      const stored = await this.#deadlines.race(deadlineMs, storing, tooSlow);
      this.#recordFaults(key, messages, stored);
      const { failure } = stored;
      if (failure !== undefined) throw isModelFault(failure) ? postponedBy(key, failure) : failure;
      return stored;
    });
    const rejections = new Map<number, Rejection>();
    for (const [index, outcome] of result.outcomes.entries()) {
      this.meters.countMessage(outcome);
      if (outcome instanceof Rejection) rejections.set(index, outcome);
    }
    if (key.dropsCrawlers) {
      const dropped = messages.filter((_, index) => result.outcomes[index] === 'crawler');
      this.#recordDrops(key, messages.length, dropped, body, userAgent);
    }
    for (const [index, rejection] of [...rejections].slice(-TRACKING_LIMITS.noticesMax))
      keys.rejected.add(key.digest, rejection, messages[index]);
    for (const [, warning] of result.warnings) this.meters.countWarning(warning);
    for (const [index, warning] of result.warnings.slice(-TRACKING_LIMITS.noticesMax))
      keys.warnings.add(key.digest, warning, messages[index], withoutTraits(messages[index]));
    return rejections;
  }

  #recordDrops(
    key: StoredKey,
    messageCount: number,
    dropped: readonly unknown[],
    body: Fields,
    header: string | undefined,
  ): void {
    if (!this.#droppedShares.record(key, messageCount, dropped.length)) return;
    this.meters.countWarning(MOSTLY_DROPPED);
    const shown = { 'User-Agent': header, context: { userAgent: userAgentOf(dropped[0], body) } };
    this.#parts.keys.warnings.addOnce(key.digest, MOSTLY_DROPPED, shown);
  }

  #recordFaults(key: StoredKey, messages: readonly unknown[], { outcomes, faults }: GroupResult): void {
    const { keys } = this.#parts;
    if (keys.faults.has(key))
      for (const [index, message] of messages.entries())
        if (outcomes[index] !== undefined) keys.faults.recordAnswered(key, messageNameOf(message));
    for (const [index, error] of faults)
      keys.faults.recordPostponed(key, error, messageNameOf(messages[index]));
    for (const [index, { message }] of [...faults].slice(-TRACKING_LIMITS.noticesMax)) {
      const cause = { reason: 'postponed', detail: `it was answered with 503: ${message}` };
      keys.warnings.addOnce(
        key.digest,
        cause,
        withoutTraits(messages[index]),
        mentionedNames(messages[index]),
      );
    }
  }

  async #storeAll(
    key: StoredKey,
    messages: readonly unknown[],
    envelope: Envelope,
    context: CallContext,
  ): Promise<GroupResult> {
    const group = new MessageGroup(this.#parts, key, envelope, context);
    let storedCount = 0;
    for (const batch of batchesOf(messages, MESSAGES_AT_ONCE_MAX)) {
      if (storedCount > 0 && this.#parts.clock.monotonicMs() >= context.deadlineMs) throw tooSlow();
      await group.store(batch, storedCount);
      storedCount += batch.length;
    }
    return group.result();
  }
}

/** Returns a text that stays the same when the message is sent again. */
function messageNameOf(message: unknown): string {
  const { messageId, userId, anonymousId, event, timestamp } = Object(message);
  return [messageId, userId, anonymousId, event, timestamp]
    .filter((part) => typeof part !== 'object')
    .join(' ');
}

function tooSlow(): RingfoldError {
  return new RingfoldError('DEADLINE_EXCEEDED', 'the messages were not stored in time');
}

function messagesOf({ batch }: Fields, { isBrowser }: StoredKey): readonly unknown[] {
  const batchMessagesMax = isBrowser
    ? TRACKING_LIMITS.batchMessagesMax
    : TRACKING_LIMITS.serverBatchMessagesMax;
  if (!Array.isArray(batch))
    throw new RingfoldError('INVALID_ARGUMENT', 'the body needs "batch", a list of messages');
  if (batch.length <= batchMessagesMax) return batch;
  const message = `a batch has at most ${batchMessagesMax} messages, this one has ${batch.length}; split it`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

/**
 * Returns the batch's context, within a size limit. Each message stores a copy of the batch's context, so a small
 * request could otherwise write very much.
 */
function sharedContextOf({ context }: Fields, messageCount: number): Repaired | undefined {
  if (context == null) return undefined;
  const { messageBytesMax, bodyBytesMax } = TRACKING_LIMITS;
  const bytesMax = Math.min(messageBytesMax, Math.floor(bodyBytesMax / messageCount));
  const repaired = repairFields({ context });
  if (repaired.sizeBytes - '{"context":}'.length <= bytesMax) return repaired;
  const cause = `the context of a batch of ${messageCount} messages has at most ${bytesMax} bytes`;
  // A context with traits cannot be left out, because they say whose messages these are.
  if (Object(context).traits != null)
    throw new RingfoldError('REQUEST_TOO_LARGE', `${cause}; split the batch`);
  return { fields: {}, faults: [`${cause}, and was left out`] };
}

/** Strips the traits from the message that a warning shows, because a redaction would not reach this copy in memory. */
function withoutTraits(message: unknown): object {
  const { context } = Object(message);
  return {
    ...Object(message),
    traits: undefined,
    ...(context?.traits && { context: { ...context, traits: undefined } }),
  };
}
