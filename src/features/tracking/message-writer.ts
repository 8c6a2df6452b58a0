import type {
  AppendRequest,
  AppendResult,
  CallContext,
  CustomerStore,
  ProposedEvent,
} from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { isViolation } from '../../core/model/constraints.js';
import { isModelFault } from '../../core/model/model-fault.js';
import type { Recipient } from '../../core/shop/guarded-write.js';
import { markedIfHistory } from '../../core/shop/history.js';
import { type RejectionReason, TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { removalPositionOf } from '../../core/stream/removal-guard.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import type { Digest } from '../../ports/digest.js';
import { ANY, STREAM_EXISTS } from '../base/reserved-streams.js';
import { leftOutWarning, noticeWarnings, unstoredWarnings } from '../profiles/warnings.js';
import { Rejection } from '../write-keys/rejections.js';
import { linkAlias } from './alias.js';
import type { Message } from './message.js';
import type { OrderMessage } from './order-message.js';
import { type OrderParts, writeOrder } from './order-writer.js';
import type { TrackedMessage } from './tracked-message.js';
import { statementOf, type Traits } from './traits.js';
import { badProducts, ledgerWarning, onlyActivity, profileWarning, type Warning } from './warnings.js';

/** The errors that reject a message, because a retry would fail in the same way. */
const LASTING_FAILURES: ReadonlySet<ErrorCode> = new Set([
  'INVALID_ARGUMENT',
  'REQUEST_TOO_LARGE',
  'UNKNOWN_AGGREGATE',
  'UNKNOWN_EVENT',
  'INVALID_EVENT',
  'CUSTOMER_REMOVED',
] as const);

export type Written = 'stored' | 'repeated' | 'suppressed' | 'no-stream';

export interface Receipt {
  readonly written: Written;
  readonly warnings: readonly Warning[];
}

export interface WriterParts extends OrderParts {
  /** Calls without checks of rights, which cannot change reserved aggregates. */
  readonly store: Pick<CustomerStore, 'append' | 'get' | 'read'>;
  readonly digest: Digest;
}

/** Stores one message. The append id of each write comes from its `messageId`. */
export class MessageWriter {
  readonly #parts: WriterParts;
  readonly #isBrowser: boolean;
  readonly #context: CallContext;

  constructor(parts: WriterParts, isBrowser: boolean, context: CallContext) {
    this.#parts = parts;
    this.#isBrowser = isBrowser;
    this.#context = context;
  }

  /**
   * @param needsStream only for plain activity
   * @throws Rejection, or a RingfoldError after which the message should be sent again
   */
  async write(recipient: Recipient, tracked: TrackedMessage, needsStream: boolean): Promise<Receipt> {
    const { message, traits, order, previousId, warning, asOfMs = message.occurredAtMs } = tracked;
    if (order?.isAlsoActivity) return await this.#writeActivityAndOrder(recipient, message, order, asOfMs);
    if (order !== undefined) return await this.#writeOrder(recipient, message, order);
    if (previousId !== undefined) {
      const alias = { customerId: recipient.customerId, message, previousId };
      await linkAlias(this.#parts.people, alias, this.#context).catch((thrown) => {
        throw asRejection(thrown, 'link-refused');
      });
    }
    if (traits !== undefined) return await this.#writeTraits(recipient, message, traits, asOfMs);
    const written = await this.#writeActivity(recipient, message, needsStream);
    return { written, warnings: warning === undefined ? [] : [warning] };
  }

  async #writeActivity(
    { customerId, notRemovedAfter }: Recipient,
    message: Message,
    needsStream: boolean,
  ): Promise<Written> {
    const request: AppendRequest = {
      customerId,
      appendId: this.appendIdOf(message),
      aggregateType: ACTIVITY,
      expected: needsStream ? STREAM_EXISTS : ANY,
      events: [this.#eventOf(message)],
      notRemovedAfter,
    };
    try {
      const appended = await this.#parts.store.append(markedIfHistory(request, this.#context), this.#context);
      return writtenBy(appended);
    } catch (thrown) {
      return needsStream && Object(thrown).code === 'REVISION_CONFLICT' ? 'no-stream' : asRepeat(thrown);
    }
  }

  async #writeTraits(
    recipient: Recipient,
    message: Message,
    traits: Traits,
    asOfMs: number,
  ): Promise<Receipt> {
    // This event records the append id, even if the profile stays as it is.
    const events = [this.#eventOf({ ...message, data: traits.others })];
    const request = {
      ...recipient,
      statement: statementOf(traits, { ...message, occurredAtMs: asOfMs }),
      isAccount: message.userId !== undefined,
      metadata: { source: TRACKING_SOURCE, messageId: message.messageId, ...message.choices },
      message: {
        appendId: this.appendIdOf(message),
        activity: { aggregateType: ACTIVITY, expected: ANY, events },
      },
    };
    const outcome = await this.#parts.people.profiles.write(request, this.#context).catch((thrown) => {
      throw asRejection(thrown, 'refused-by-model');
    });
    if (outcome.isRepeat) return { written: 'repeated', warnings: [] };
    const warnings = [
      ...leftOutWarning(traits),
      ...unstoredWarnings(outcome),
      ...noticeWarnings(outcome.notices ?? []),
    ];
    const reuse = outcome.isAddressReused ? [ledgerWarning('address-reused')] : [];
    return { written: 'stored', warnings: [...warnings.map(profileWarning), ...reuse] };
  }

  async #writeOrder(recipient: Recipient, message: Message, order: OrderMessage): Promise<Receipt> {
    const { messageId } = message;
    const scope = order.isAlsoActivity ? 'order' : 'server';
    const appendId = messageId === undefined ? undefined : this.#hashedId(scope, messageId);
    try {
      const outcome = await writeOrder(
        this.#parts,
        { ...recipient, appendId, message, order },
        this.#context,
      );
      if (outcome.isRemoved) return { written: 'suppressed', warnings: [] };
      const warnings = outcome.warnings.map(ledgerWarning);
      if (order.productsFault !== undefined) warnings.push(badProducts(order.productsFault));
      return { written: writtenBy(outcome.appended), warnings };
    } catch (thrown) {
      return { written: asRepeat(thrown), warnings: [] };
    }
  }

  /**
   * Stores a message both as activity and as an order. These are two appends, because a linked customer may have the
   * order. A retry completes an interrupted pair.
   */
  async #writeActivityAndOrder(
    recipient: Recipient,
    message: Message,
    order: OrderMessage,
    asOfMs: number,
  ): Promise<Receipt> {
    const written = await this.#writeActivity(recipient, message, false);
    try {
      const receipt = await this.#writeOrder(recipient, { ...message, occurredAtMs: asOfMs }, order);
      return written === 'repeated' ? receipt : { ...receipt, written };
    } catch (thrown) {
      if (!(thrown instanceof Rejection)) throw thrown;
      return { written, warnings: [onlyActivity(thrown.detail)] };
    }
  }

  #eventOf({ messageId, context, choices, occurredAtMs, name: type, data }: Message): ProposedEvent {
    const browser = this.#isBrowser || undefined;
    return {
      type,
      data: utf8Bytes(JSON.stringify(data)),
      metadata: utf8Bytes(
        JSON.stringify({ source: TRACKING_SOURCE, browser, messageId, context, ...choices }),
      ),
      occurredAtMs,
    };
  }

  /**
   * Derives the append id from `messageId`. Browsers get different ids than servers, so that a public key cannot use up
   * the id of a server's message. The ids are stored, so this derivation must never change. A reused id counts as a
   * repeat even with other content, because the corrected time differs between attempts.
   */
  appendIdOf({ messageId }: Message): Uint8Array {
    if (messageId === undefined) return NO_BYTES;
    return this.#hashedId(this.#isBrowser ? 'browser' : 'server', messageId);
  }

  /** @param scope `order` is for the second append of a message that is also activity */
  #hashedId(scope: 'browser' | 'server' | 'order', messageId: string): Uint8Array {
    const uuid = this.#parts.digest(utf8Bytes(`ringfold tracking\0${scope}\0${messageId}`));
    // Version 5 stands for a name's hash. Version 7 would be read as a time, and version 8 as the id of an import.
    uuid[6] = (uuid[6]! & 0x0f) | 0x50;
    uuid[8] = (uuid[8]! & 0x3f) | 0x80;
    return uuid;
  }
}

function writtenBy(appended: AppendResult | undefined): Written {
  return appended === undefined || appended.repeated ? 'repeated' : 'stored';
}

/** Returns the result of a write that has failed only because its append id is stored. @throws any other failure */
function asRepeat(thrown: unknown): 'repeated' {
  // A retry can reuse the id with different content, because its new `sentAt` changes the corrected time.
  if (Object(thrown).code === 'APPEND_ID_REUSED') return 'repeated';
  throw asRejection(thrown, 'refused-by-model');
}

/**
 * Turns a failure that no retry can cure into a `Rejection`. Returns any other failure unchanged, including a fault of
 * the model, which its author can fix.
 */
export function asRejection(thrown: unknown, reason: RejectionReason): unknown {
  if (isModelFault(thrown)) return thrown;
  const isLasting =
    thrown instanceof RingfoldError && (LASTING_FAILURES.has(thrown.code) || isViolation(thrown));
  return isLasting && removalPositionOf(thrown) === undefined
    ? new Rejection(reason, thrown.message)
    : thrown;
}
