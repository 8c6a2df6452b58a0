import type { CallContext, CustomerStore, ProposedEvent, StreamEvents } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { type RemovalGuarded, removalPositionOf } from '../../core/stream/removal-guard.js';
import { type RejectionReason, TRACKING_SOURCE } from '../../core/write-keys.js';
import { NO_BYTES, utf8Bytes } from '../../lib/bytes.js';
import type { Digest } from '../../ports/digest.js';
import type { NodePeople } from '../identity/node-people.js';
import { ANY, STREAM_EXISTS } from '../own-streams.js';
import { TRACKING_LIMITS } from './limits.js';
import type { Message } from './message.js';
import { OrderHistory } from './order-history.js';
import type { OrderMessage } from './order-message.js';
import { Rejection } from './rejections.js';
import { currentState, LINEARIZABLE, untilUnchanged } from './streams.js';
import type { TrackedMessage } from './tracked-message.js';
import { profileEvents, type ShopEvent, type Traits } from './traits.js';

const CUSTOMER = 'customer';

/** A retry of the message would fail in the same way. */
const LASTING_FAILURES: ReadonlySet<ErrorCode> = new Set([
  'INVALID_ARGUMENT',
  'REQUEST_TOO_LARGE',
  'UNKNOWN_AGGREGATE',
  'UNKNOWN_EVENT',
  'INVALID_EVENT',
  'STAGE_FAILED',
  'FOLD_FAILED',
  'CUSTOMER_REMOVED',
] as const);

/** With `began`, the message was stored as the first event of these aggregates' streams. */
export type Written = 'stored' | 'repeated' | 'no-stream' | { readonly began: readonly string[] };

/** The customer that a message is stored under. */
export interface Recipient extends RemovalGuarded {
  readonly customerId: string;
}

export interface WriterParts {
  /** Calls without checks of rights, which cannot change reserved aggregates. */
  readonly store: Pick<CustomerStore, 'append' | 'write' | 'get' | 'read' | 'remove'>;
  readonly people: Pick<NodePeople, 'identify' | 'link' | 'person' | 'newGuards'>;
  readonly digest: Digest;
}

/** Stores the messages of one request. Each message is one atomic write, whose append id comes from its `messageId`. */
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
  async write(recipient: Recipient, tracked: TrackedMessage, needsStream: boolean): Promise<Written> {
    const { customerId, notRemovedAfter } = recipient;
    const { message, traits, order, previousId } = tracked;
    try {
      if (traits !== undefined)
        return await untilUnchanged(() => this.#writeTraits(recipient, message, traits));
      if (order !== undefined) return await untilUnchanged(() => this.#writeOrder(recipient, message, order));
      if (previousId !== undefined) await this.#alias(customerId, message, previousId);
      const events = [this.#eventOf(message, { type: message.name, data: message.data })];
      const expected = needsStream ? STREAM_EXISTS : ANY;
      const request = {
        customerId,
        appendId: this.appendIdOf(message),
        aggregateType: ACTIVITY,
        expected,
        events,
        notRemovedAfter,
      };
      const { repeated, beganStream } = await this.#parts.store.append(request, this.#context);
      return repeated ? 'repeated' : beganStream ? { began: [ACTIVITY] } : 'stored';
    } catch (thrown) {
      const { code } = Object(thrown);
      // A retry has another `sentAt`, and so another time.
      if (code === 'APPEND_ID_REUSED') return 'repeated';
      if (code === 'REVISION_CONFLICT' && needsStream) return 'no-stream';
      throw asRejection(thrown, 'refused-by-model');
    }
  }

  async #writeTraits(recipient: Recipient, message: Message, { profile, others }: Traits): Promise<Written> {
    const { state, expected } = await this.#customer(recipient.customerId);
    const changes = profileEvents(profile, state, message.userId !== undefined);
    // This event records the append id, even if the profile stays as it is.
    const activity = [this.#eventOf(message, { type: message.name, data: others })];
    const events = changes.map((change) => this.#eventOf({ ...message, context: undefined }, change));
    return await this.#writeStreams(recipient, message, [
      { aggregateType: ACTIVITY, expected: ANY, events: activity },
      ...(events.length === 0 ? [] : [{ aggregateType: CUSTOMER, expected, events }]),
    ]);
  }

  async #writeOrder(recipient: Recipient, message: Message, order: OrderMessage): Promise<Written> {
    const { customerId } = recipient;
    const { expected } = await this.#customer(customerId);
    const { customers } = await this.#parts.people.person(
      { who: customerId, aggregateType: CUSTOMER },
      this.#context,
    );
    const history = new OrderHistory(order, customerId);
    const members = new Set([customerId, ...customers.map((customer) => customer.customerId)]);
    await Promise.all([...members].map((member) => this.#readOrders(member, history)));
    const event = history.eventOf(message.occurredAtMs);
    if (event === undefined) return 'repeated';
    // The event holds the products of an order, and the metadata keeps what it has no field for.
    const properties =
      order.action === 'completed' ? { ...order.properties, products: undefined } : order.properties;
    const events = [this.#eventOf(message, { ...event, metadata: { ...event.metadata, properties } })];
    return await this.#writeStreams(recipient, message, [{ aggregateType: CUSTOMER, expected, events }]);
  }

  async #readOrders(customerId: string, history: OrderHistory): Promise<void> {
    const range = { direction: 'backwards', limit: TRACKING_LIMITS.orderHistoryEventsMax } as const;
    const request = { customerId, aggregateType: CUSTOMER, ...range, ...LINEARIZABLE };
    try {
      for await (const { events } of this.#parts.store.read(request, this.#context))
        for (const event of events) history.add(event);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
    }
  }

  /** `previousId` is a customer if one has that id, and otherwise a device. */
  async #alias(customerId: string, { userId, occurredAtMs }: Message, previousId: string): Promise<void> {
    if (previousId === userId) return;
    const { people } = this.#parts;
    try {
      const probe = {
        customerId: previousId,
        identifiers: [],
        occurredAtMs,
        isPassive: true,
        isDryRun: true,
      };
      if ((await people.identify(probe, this.#context)).status === 'suppressed')
        throw new Rejection('link-refused', 'previousId belongs to a person that was removed');
      const { personId } = await people.person({ who: previousId, aggregateType: CUSTOMER }, this.#context);
      if (personId !== '') {
        await people.link(
          { customerId, otherId: previousId, evidence: 'a tracked alias', yieldsToUnlink: true },
          this.#context,
        );
        return;
      }
      const identifiers = [{ kind: 'anonymous', value: previousId }];
      await people.identify(
        { customerId: userId, identifiers, occurredAtMs, isPassive: true },
        this.#context,
      );
    } catch (thrown) {
      throw asRejection(thrown, 'link-refused');
    }
  }

  #customer(customerId: string) {
    const stream = { customerId, aggregateType: CUSTOMER };
    return currentState<Partial<CustomerState>>(this.#parts.store, stream, this.#context);
  }

  async #writeStreams(
    { customerId, notRemovedAfter }: Recipient,
    message: Message,
    streams: StreamEvents[],
  ): Promise<Written> {
    const request = { customerId, appendId: this.appendIdOf(message), streams, values: [], notRemovedAfter };
    const result = await this.#parts.store.write(request, this.#context);
    const began = streams
      .filter((_, at) => result.streams[at]?.beganStream)
      .map(({ aggregateType }) => aggregateType);
    return result.repeated ? 'repeated' : began.length > 0 ? { began } : 'stored';
  }

  #eventOf(
    { messageId, context, occurredAtMs }: Message,
    { type, data, metadata }: ShopEvent,
  ): ProposedEvent {
    const browser = this.#isBrowser || undefined;
    return {
      type,
      data: utf8Bytes(JSON.stringify(data)),
      metadata: metadataBytes({ source: TRACKING_SOURCE, browser, messageId, context, ...metadata }),
      occurredAtMs,
    };
  }

  /** Browsers have ids of their own, so that a public key cannot use up the id of a server's message. */
  appendIdOf({ messageId }: Message): Uint8Array {
    if (messageId === undefined) return NO_BYTES;
    const sender = this.#isBrowser ? 'browser' : 'server';
    const uuid = this.#parts.digest(utf8Bytes(`ringfold tracking\0${sender}\0${messageId}`));
    // Version 5 stands for a name's hash. Version 7 would be read as a time, and version 8 as the id of an import.
    uuid[6] = (uuid[6]! & 0x0f) | 0x50;
    uuid[8] = (uuid[8]! & 0x3f) | 0x80;
    return uuid;
  }
}

/** `JSON.stringify` escapes a surrogate only if it is half a pair. */
const ESCAPE = /\\(?:\\|ud[89a-f][0-9a-f]{2})/g;

/** Libraries truncate a page's title, also in the middle of an emoji. The store would refuse the whole event for that. */
function metadataBytes(value: unknown): Uint8Array {
  const text = JSON.stringify(value);
  return utf8Bytes(
    text.includes('\\ud') ? text.replace(ESCAPE, (found) => (found.length > 2 ? '\ufffd' : found)) : text,
  );
}

/** Returns any other failure unchanged. */
export function asRejection(thrown: unknown, reason: RejectionReason): unknown {
  const isLasting = thrown instanceof RingfoldError && LASTING_FAILURES.has(thrown.code);
  return isLasting && removalPositionOf(thrown) === undefined
    ? new Rejection(reason, thrown.message)
    : thrown;
}
