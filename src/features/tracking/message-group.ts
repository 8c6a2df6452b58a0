import type { CallContext } from '../../core/customer-store.js';
import type { IdentifyRequest } from '../../core/people.js';
import { hexText } from '../../lib/bytes.js';
import { groupBy } from '../../lib/group-by.js';
import { identity } from '../identity/aggregates.js';
import { anonymousAppendIds } from './device-history.js';
import { type Envelope, readMessage } from './message.js';
import { asRejection, MessageWriter, type WriterParts } from './message-writer.js';
import type { RecentSenders } from './recent-senders.js';
import { Rejection } from './rejections.js';
import { LINEARIZABLE } from './streams.js';
import { fromBrowser, fromServer, isActivity, senderOf, type TrackedMessage } from './tracked-message.js';

/** `suppressed`: the message belongs to a removed person. */
export type Outcome = 'stored' | 'repeated' | 'suppressed' | Rejection;

export interface GroupParts extends WriterParts {
  readonly senders: RecentSenders;
}

/** A message on its way. */
interface Item {
  readonly tracked: TrackedMessage;
  readonly index: number;
  /** Equal for messages with the same ids and identifiers. */
  readonly sender: string;
  /** Empty until it is identified. */
  customerId: string;
  /** The customer comes from `RecentSenders`. */
  isPresumed: boolean;
}

/** Messages that are stored together: first all are identified, then all are written. */
export class MessageGroup {
  readonly #parts: GroupParts;
  readonly #isBrowser: boolean;
  readonly #envelope: Envelope;
  readonly #context: CallContext;
  readonly #writer: MessageWriter;
  readonly #outcomes: Outcome[] = [];
  /** The first failure that is no message's fault. */
  #failure: unknown;

  constructor(parts: GroupParts, isBrowser: boolean, envelope: Envelope, context: CallContext) {
    this.#parts = parts;
    this.#isBrowser = isBrowser;
    this.#envelope = envelope;
    this.#context = context;
    this.#writer = new MessageWriter(parts, isBrowser, context);
  }

  /** Returns an outcome for each message. */
  async store(messages: readonly unknown[]): Promise<Outcome[]> {
    const items = this.#read(messages);
    const isOpen = ({ index }: Item) => this.#outcomes[index] === undefined;
    if (this.#isBrowser) {
      const ofUsers = items.filter(
        ({ tracked: { message } }) => message.userId && message.anonymousId && message.messageId,
      );
      await this.#forEach(
        groupBy(ofUsers, ({ tracked }) => tracked.message.anonymousId!),
        (same) => this.#findRetries(same),
      );
    }
    await this.#identifyAndWrite(items.filter(isOpen));
    const misplaced = items.filter(isOpen);
    for (const item of misplaced) {
      this.#parts.senders.delete(item.sender);
      Object.assign(item, { customerId: '', isPresumed: false });
    }
    if (misplaced.length > 0) await this.#identifyAndWrite(misplaced);
    return this.#outcomes;
  }

  #read(messages: readonly unknown[]): Item[] {
    const interpret = this.#isBrowser ? fromBrowser : fromServer;
    const items: Item[] = [];
    for (const [index, sent] of messages.entries()) {
      try {
        const tracked = interpret(readMessage(sent, this.#envelope));
        const sender = senderOf(tracked);
        const presumed = isActivity(tracked)
          ? this.#parts.senders.customerOf(sender, tracked.earliestAtMs, this.#envelope.receivedAtMs)
          : undefined;
        items.push({
          tracked,
          index,
          sender,
          customerId: presumed ?? '',
          isPresumed: presumed !== undefined,
        });
      } catch (thrown) {
        this.#fail(index, thrown);
      }
    }
    return items;
  }

  /** Leaves a message without an outcome if its presumed customer has no activity. */
  async #identifyAndWrite(items: readonly Item[]): Promise<void> {
    // An order may begin a removed person anew, and the passive messages then belong to the new customer.
    for (const isPassive of [false, true]) {
      const unknown = items.filter((item) => !item.isPresumed && item.tracked.isPassive === isPassive);
      await this.#forEach(
        groupBy(unknown, ({ sender }) => sender),
        (same) => this.#identify(same),
      );
    }
    const identified = items.filter(({ customerId }) => customerId !== '');
    // A refund or a cancellation needs its order, which may go to another customer of the person.
    for (const isFollowUp of [false, true]) {
      const some = identified.filter(
        ({ tracked: { order } }) => (order !== undefined && order.action !== 'completed') === isFollowUp,
      );
      await this.#forEach(
        groupBy(some, ({ customerId }) => customerId),
        (own) => this.#write(own),
      );
    }
  }

  async #forEach(groups: Map<string, Item[]>, work: (items: Item[]) => Promise<void>): Promise<void> {
    await Promise.all([...groups.values()].map(work));
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Marks the messages of one device that were stored before its user logged in. */
  async #findRetries(items: readonly Item[]): Promise<void> {
    const sinceMs = Math.min(...items.map(({ tracked }) => tracked.earliestAtMs));
    try {
      const stored = await anonymousAppendIds(
        this.#parts,
        items[0]!.tracked.message.anonymousId!,
        sinceMs,
        this.#context,
      );
      for (const { tracked, index } of items)
        if (stored.has(hexText(this.#writer.appendIdOf(tracked.message)))) this.#outcomes[index] = 'repeated';
    } catch (thrown) {
      // A junk or blocked anonymous id has no customer.
      if (!(asRejection(thrown, 'no-identity') instanceof Rejection)) this.#failure ??= thrown;
    }
  }

  async #identify(items: readonly Item[]): Promise<void> {
    try {
      const { status, customerId, removedAtMs } = await this.#parts.people.identify(
        requestOf(items),
        this.#context,
      );
      for (const item of items) {
        const wasRemoved =
          status === 'suppressed' || (removedAtMs > 0 && item.tracked.earliestAtMs <= removedAtMs);
        if (wasRemoved) this.#outcomes[item.index] = 'suppressed';
        else item.customerId = customerId;
      }
      if (status !== 'suppressed')
        this.#parts.senders.add(
          items[0]!.sender,
          customerId,
          Math.max(this.#envelope.receivedAtMs, removedAtMs + 1),
        );
    } catch (thrown) {
      for (const { index } of items) this.#fail(index, asRejection(thrown, 'no-identity'));
    }
  }

  /** Writes one customer's messages in their order. Only a message that reads first makes the next one wait. */
  async #write(items: readonly Item[]): Promise<void> {
    const writes: Promise<void>[] = [];
    for (const item of items) {
      if (this.#failure !== undefined) break;
      const write = this.#writeOne(item);
      if (isActivity(item.tracked)) writes.push(write);
      else await write;
    }
    await Promise.all(writes);
  }

  async #writeOne(item: Item): Promise<void> {
    const { customerId, tracked, index, isPresumed } = item;
    try {
      const written = await this.#writer.write(customerId, tracked, isPresumed);
      if (typeof written === 'object') this.#outcomes[index] = await this.#confirm(item, written.began);
      else if (written !== 'no-stream') this.#outcomes[index] = written;
    } catch (thrown) {
      this.#fail(index, thrown);
    }
  }

  /**
   * A removal may come between `identify` and the write. The write then begins a stream, and the person is suppressed by
   * then, because a removal suppresses first.
   */
  async #confirm(item: Item, began: readonly string[]): Promise<Outcome> {
    const { people, store } = this.#parts;
    const { customerId } = item;
    // `identify` has given the customer an identity, which any removal takes along.
    const { status } = await store.get(
      { customerId, aggregateType: identity.type, ...LINEARIZABLE },
      this.#context,
    );
    if (status === 'found') return 'stored';
    const now = await people
      .identify({ ...requestOf([item]), isDryRun: true }, this.#context)
      .catch((thrown) => {
        // Its id may have been blocked since.
        if (!(asRejection(thrown, 'no-identity') instanceof Rejection)) throw thrown;
      });
    if (now?.status !== 'suppressed') return 'stored';
    for (const aggregateType of began) await store.remove({ customerId, aggregateType }, this.#context);
    return 'suppressed';
  }

  #fail(index: number, thrown: unknown): void {
    if (thrown instanceof Rejection) this.#outcomes[index] = thrown;
    else this.#failure ??= thrown;
  }
}

/** @param items have the same sender, and are all passive or all not */
function requestOf(items: readonly Item[]): IdentifyRequest {
  const { message, identifiers, isPassive } = items[0]!.tracked;
  const occurredAtMs = Math.max(...items.map(({ tracked }) => tracked.earliestAtMs));
  return { customerId: message.userId, identifiers, occurredAtMs, isPassive };
}
