import type { CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import type { Recipient } from '../../core/shop/guarded-write.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import type { WriteKey } from '../../core/shop/write-keys.js';
import { hexText } from '../../lib/binary/bytes.js';
import type { Clock } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { contextForFact, InnerContext } from '../base/reserved-streams.js';
import { ANONYMOUS, EMAIL, normalized } from '../identity/identifiers.js';
import { forCustomers, type GuardedRound } from '../people/write-for-sender.js';
import { Rejection } from '../write-keys/rejections.js';
import { anonymousAppendIds } from './anonymous-retries.js';
import { isFromCrawler } from './crawlers.js';
import { type Envelope, readMessage } from './message.js';
import { asRejection, MessageWriter, type WriterParts } from './message-writer.js';
import { optOutWarnings } from './opt-out-traits.js';
import { canKeepMessages } from './order-writer.js';
import { PostponedMessages } from './postponed-messages.js';
import type { SenderCache } from './sender-cache.js';
import { BatchTimes } from './timestamp-ties.js';
import {
  fromBrowser,
  fromServer,
  hasUser,
  isActivity,
  senderOf,
  type TrackedMessage,
  turnOf,
} from './tracked-message.js';
import { ledgerWarning, MAYBE_REPEATED, type Warning } from './warnings.js';

/** `suppressed`: the message belongs to a removed person. `crawler`: its key has dropped it. */
export type Outcome = 'stored' | 'repeated' | 'suppressed' | 'crawler' | Rejection;

export interface GroupResult {
  /** The outcome of each message. After a failure, some are missing. */
  readonly outcomes: readonly Outcome[];
  /** The first failure, after which the request must be sent again. Undefined if there was none. */
  readonly failure: unknown;
  /** The faults of the model, by the index of their message. */
  readonly faults: ReadonlyMap<number, RingfoldError>;
  /** The warnings, each with the index of its message. */
  readonly warnings: readonly (readonly [number, Warning])[];
}

export interface GroupParts extends WriterParts {
  readonly senders: SenderCache;
  readonly clock: Clock;
}

/** A message that is being stored, with its progress. */
interface Item {
  readonly tracked: TrackedMessage;
  readonly index: number;
  /** A key that is equal for messages with the same ids and identifiers. */
  readonly sender: string;
  /** Each message has its own budget of attempts, so that a large batch is not refused for their sum. */
  readonly context: CallContext;
  readonly writer: MessageWriter;
  /** The customer to write to. Undefined until the sender is identified. */
  recipient: Recipient | undefined;
  /** The recipient comes from `SenderCache`. */
  isPresumed: boolean;
  isAddressRefused?: boolean;
  /** An earlier message of the request has changed its customer's email address, so it was identified again. */
  followsChange?: boolean;
}

/**
 * Stores the messages of one request, some at a time: first these are identified, then written. A message that cannot be
 * stored now does not stop those of other senders.
 */
export class MessageGroup {
  readonly #parts: GroupParts;
  readonly #key: WriteKey;
  readonly #envelope: Envelope;
  readonly #context: CallContext;
  readonly #slice: TimeSlice;
  readonly #times = new BatchTimes();
  readonly #outcomes: Outcome[] = [];
  readonly #warnings: [number, Warning][] = [];
  readonly #faults = new Map<number, RingfoldError>();
  /** Messages that have failed, and are left to the sender's retry. */
  readonly #failed = new PostponedMessages();
  /** Messages whose customer was removed during this round, or has no activity to add to. They wait for the next round. */
  #overtaken = new PostponedMessages();
  /** The first failure that is no message's fault. */
  #failure: unknown;

  constructor(parts: GroupParts, key: WriteKey, envelope: Envelope, context: CallContext) {
    this.#parts = parts;
    this.#key = key;
    this.#envelope = envelope;
    this.#context = context;
    this.#slice = new TimeSlice(parts.clock, 'tracking');
  }

  result(): GroupResult {
    return {
      outcomes: this.#outcomes,
      failure: this.#failure,
      faults: this.#faults,
      warnings: this.#warnings,
    };
  }

  /** @param firstIndex the place of the first message in the request */
  async store(messages: readonly unknown[], firstIndex: number): Promise<void> {
    const items = await this.#read(messages, firstIndex);
    if (this.#key.isBrowser) {
      const ofUsers = items.filter(
        ({ tracked: { message } }) => message.userId && message.anonymousId && message.messageId,
      );
      await this.#forEach(
        Map.groupBy(ofUsers, ({ tracked }) => tracked.message.anonymousId!),
        (same) => this.#findRetries(same),
      );
    }
    await forCustomers(this.#parts.people, this.#context, async (round) => {
      this.#overtaken = new PostponedMessages();
      await this.#identifyAndWrite(
        round,
        items.filter((item) => this.#isOpen(item)),
      );
      const left = items.filter((item) => this.#isOpen(item));
      for (const item of left) {
        this.#parts.senders.delete(item.sender);
        Object.assign(item, { recipient: undefined, isPresumed: false });
      }
      return left.length === 0 || undefined;
    });
  }

  #forEach(groups: Map<string, Item[]>, work: (items: Item[]) => Promise<void>): Promise<unknown> {
    const lists = [...groups.values()];
    return lists.length === 1 ? work(lists[0]!) : this.#slice.map(lists, work);
  }

  #isOpen({ tracked, index }: Item): boolean {
    if (this.#outcomes[index] !== undefined || this.#faults.has(index)) return false;
    // Once the request has failed, hold back messages without an id, because each retry would store them again.
    if (this.#failure !== undefined && tracked.message.messageId === undefined) this.#failed.add(tracked);
    return !this.#failed.holdsBack(tracked);
  }

  async #read(messages: readonly unknown[], firstIndex: number): Promise<Item[]> {
    const canKeep = canKeepMessages(this.#parts);
    const { shared, agent } = this.#envelope;
    const items: Item[] = [];
    for (const [at, sent] of messages.entries()) {
      const index = firstIndex + at;
      if (index > 0 && this.#slice.isOver) await this.#slice.next();
      if (this.#key.dropsCrawlers && isFromCrawler(sent, shared?.fields, agent)) {
        this.#outcomes[index] = 'crawler';
        continue;
      }
      try {
        const message = readMessage(sent, this.#envelope);
        const tracked = this.#key.isBrowser
          ? fromBrowser(message)
          : this.#times.ordered(fromServer(message, canKeep));
        const sender = senderOf(tracked, this.#key.isBrowser);
        const recipient = isActivity(tracked)
          ? this.#parts.senders.recipientOf(sender, tracked.earliestAtMs, this.#envelope.receivedAtMs)
          : undefined;
        // A browser loads no history. Its old message has waited offline.
        const atMs = this.#key.isBrowser ? undefined : message.occurredAtMs;
        const context = contextForFact(atMs, this.#envelope.receivedAtMs, new InnerContext(this.#context));
        const writer = new MessageWriter(this.#parts, this.#key.isBrowser, context);
        items.push({
          tracked,
          index,
          sender,
          context,
          writer,
          recipient,
          isPresumed: recipient !== undefined,
        });
      } catch (thrown) {
        if (!(thrown instanceof Rejection)) throw thrown;
        this.#outcomes[index] = thrown;
      }
    }
    return items;
  }

  /** Stores the messages. One gets no outcome if its customer was removed, or came from the cache and has no activity. */
  async #identifyAndWrite(round: GuardedRound, items: readonly Item[]): Promise<void> {
    const unknown = items.filter((item) => !item.isPresumed);
    if (unknown.length > 0) await this.#identifyAll(round, unknown);
    const identified = items.filter(({ recipient }) => recipient !== undefined);
    // Write refunds and cancellations last. They need their order, which may go to another customer of the person.
    for (const some of inPhases(identified, ({ tracked }) => (followsOrders(tracked) ? 1 : 0)))
      await this.#forEach(
        Map.groupBy(some, ({ recipient }) => recipient!.customerId),
        (own) => this.#write(round, own),
      );
  }

  async #identifyAll(round: GuardedRound, items: readonly Item[]): Promise<void> {
    const byDevice = Map.groupBy(items, ({ tracked }) => tracked.message.anonymousId);
    byDevice.delete(undefined);
    const contested = [...byDevice.values()].filter(hasGuestAndUser);
    if (contested.length > 0) await this.#slice.map(contested, (same) => this.#identifyInTurn(round, same));
    const done = new Set(contested.flat());
    const rest = items.filter((item) => !done.has(item));
    for (const some of inPhases(rest, ({ tracked }) => turnOf(tracked)))
      await this.#forEach(
        Map.groupBy(some, ({ sender }) => sender),
        (same) => this.#identify(round, same),
      );
  }

  /** Marks the messages of one device that were stored before its user logged in. */
  async #findRetries(items: readonly Item[]): Promise<void> {
    const sinceMs = Math.min(...items.map(({ tracked }) => tracked.earliestAtMs));
    const ids = items.map(({ tracked, writer }) => hexText(writer.appendIdOf(tracked.message)));
    try {
      const stored = await anonymousAppendIds(
        this.#parts,
        items[0]!.tracked.message.anonymousId!,
        sinceMs,
        (id) => ids.includes(id),
        this.#context,
      );
      for (const [at, { index }] of items.entries())
        if (stored.ids.has(ids[at]!)) this.#outcomes[index] = 'repeated';
      const doubtful = items.find(
        ({ tracked }, at) => !stored.ids.has(ids[at]!) && tracked.earliestAtMs <= stored.unsearchedUntilMs,
      );
      if (doubtful !== undefined) this.#warnings.push([doubtful.index, MAYBE_REPEATED]);
    } catch (thrown) {
      // A junk or blocked anonymous id has no customer.
      if (!(asRejection(thrown, 'no-identity') instanceof Rejection))
        for (const item of items) this.#fail(item, thrown);
    }
  }

  /** Identifies one device's senders in order, because the links depend on whether a guest or a user came first. */
  async #identifyInTurn(round: GuardedRound, items: readonly Item[]): Promise<void> {
    for (const same of Map.groupBy(items, ({ sender, tracked }) => `${turnOf(tracked)} ${sender}`).values())
      if (same.some((item) => this.#isOpen(item))) await this.#identify(round, same);
  }

  /**
   * Suppresses a guest's messages from a removed person's device, and returns the others. The address in a context may
   * never have been an identifier, and then the removal has not covered it.
   */
  async #screenByDevice(items: readonly Item[]): Promise<readonly Item[]> {
    const { identifiers, isFromContext, isPassive } = items[0]!.tracked;
    if (!isFromContext) return items;
    const names = identifiers.map(normalized);
    const device = names.find(({ kind }) => kind === ANONYMOUS);
    const { hiddenIds, claims, addresses } = this.#parts.people.services;
    if (device === undefined || !(await hiddenIds.load(this.#context))) return items;
    const { removedAtMs } = await claims.restrictionOf(device, this.#context);
    if (removedAtMs === 0) return items;
    const holders = await Promise.all(names.map((name) => addresses.holder(name, this.#context)));
    const staysRemoved = isPassive && holders.every((holder) => holder === undefined);
    for (const { tracked, index } of items)
      if (staysRemoved || tracked.earliestAtMs <= removedAtMs) this.#outcomes[index] = 'suppressed';
    return items.filter(({ index }) => this.#outcomes[index] === undefined);
  }

  async #identify(round: GuardedRound, sent: readonly Item[]): Promise<void> {
    try {
      const items = await this.#screenByDevice(sent);
      if (items.length === 0) return;
      const { context } = items[0]!;
      const admitted = await round.admit(
        { ...requestOf(items), isFromBrowser: this.#key.isBrowser },
        context,
      );
      if (admitted === 'suppressed') {
        for (const { index } of items) this.#outcomes[index] = admitted;
        return;
      }
      const { removedAtMs, refusals, formerAddress } = admitted.identified;
      if (formerAddress === 'passed-on')
        this.#warnings.push([items[0]!.index, ledgerWarning('address-passed-on')]);
      // The address has had several holders, so each message's own time decides.
      if (formerAddress !== undefined && items.length > 1) {
        for (const item of items) await this.#identify(round, [item]);
        return;
      }
      for (const item of items) {
        if (removedAtMs > 0 && item.tracked.earliestAtMs <= removedAtMs)
          this.#outcomes[item.index] = 'suppressed';
        else item.recipient = admitted.recipient;
        item.isAddressRefused = refusals.some(({ kind }) => kind === EMAIL);
      }
      if (admitted.hasAllNames) this.#remember(items[0]!, admitted.recipient, removedAtMs);
    } catch (thrown) {
      for (const item of sent) this.#fail(item, asRejection(thrown, 'no-identity'));
    }
  }

  #remember({ sender, tracked }: Item, recipient: Recipient, removedAtMs: number): void {
    // A guest's guard misses the removal of a device that was unlinked from it (see `#screenByDevice`).
    if (tracked.isFromContext && tracked.message.anonymousId !== undefined) return;
    const { receivedAtMs } = this.#envelope;
    // Older messages, such as the rest of this batch, may use the recipient only if a guard detects later removals.
    const isGuarded = recipient.notRemovedAfter !== undefined;
    const checkedAtMs = isGuarded ? Math.min(tracked.earliestAtMs, receivedAtMs) : receivedAtMs;
    this.#parts.senders.add(sender, {
      // The cache must not keep the customer's identity in memory.
      recipient: { ...recipient, likelyReads: undefined },
      identifiedAtMs: receivedAtMs,
      messageAtMsMin: Math.max(checkedAtMs, removedAtMs + 1),
    });
  }

  /** Writes one customer's messages in their order. Plain activity usually makes no later message wait. */
  async #write(round: GuardedRound, items: readonly Item[]): Promise<void> {
    const writes: Promise<void>[] = [];
    let statedEmail: string | undefined;
    for (const [at, item] of items.entries()) {
      // A presumed recipient may have no activity yet. Its messages then wait for the next round, and so must this one.
      if (!item.isPresumed && items[at - 1]?.isPresumed) await all(writes.splice(0));
      if (!this.#isOpen(item) || this.#overtaken.holdsBack(item.tracked)) continue;
      if (statedEmail && !item.followsChange && isNamedByOtherAddress(item.tracked, statedEmail)) {
        item.followsChange = true;
        this.#overtaken.add(item.tracked);
        continue;
      }
      statedEmail = item.tracked.traits?.profile.email ?? statedEmail;
      const write = this.#writeOne(round, item, item.recipient!);
      if (isActivity(item.tracked)) writes.push(write);
      else await write;
    }
    await all(writes);
  }

  async #writeOne(round: GuardedRound, item: Item, recipient: Recipient): Promise<void> {
    const { tracked, index, context, writer, isPresumed } = item;
    try {
      const receipt = await round.write(recipient, (to) => writer.write(to, tracked, isPresumed));
      if (receipt === undefined) return this.#overtaken.add(tracked);
      if (receipt.written === 'no-stream') return this.#overtaken.add(tracked);
      this.#outcomes[index] = receipt.written;
      if (tracked.order?.action === 'completed' && !item.isAddressRefused)
        await this.#parts.people.completeProfile(requestOf([item]), recipient, context);
      for (const warning of [
        ...tracked.message.warnings,
        ...optOutWarnings(tracked.message),
        ...receipt.warnings,
      ])
        this.#warnings.push([index, warning]);
    } catch (thrown) {
      this.#fail(item, thrown);
    }
  }

  #fail({ tracked, index }: Item, thrown: unknown): void {
    if (thrown instanceof Rejection) {
      this.#outcomes[index] = thrown;
      return;
    }
    this.#failure ??= thrown;
    if (isModelFault(thrown)) this.#faults.set(index, thrown);
    // Hold back the sender's later messages, unless the model has failed on plain activity. Nothing depends on such a
    // message, and the sender may give up before the model is fixed.
    if (!this.#faults.has(index) || !isActivity(tracked)) this.#failed.add(tracked);
  }
}

/** Returns the earlier items and then the later ones, each only if there are any. */
function inPhases(items: readonly Item[], phaseOf: (item: Item) => number): Item[][] {
  const phases: Item[][] = [[], [], []];
  for (const item of items) phases[phaseOf(item)]!.push(item);
  return phases.filter((some) => some.length > 0);
}

/** Like `Promise.all`, but creates no further promise for a single step, which is the usual case. */
function all(steps: readonly Promise<void>[]): Promise<unknown> {
  return steps.length === 1 ? steps[0]! : Promise.all(steps);
}

function isNamedByOtherAddress({ message, identifiers }: TrackedMessage, email: string): boolean {
  return (
    !hasUser(message) &&
    identifiers.some(({ kind, value }) => kind === EMAIL && normalEmail(value) !== normalEmail(email))
  );
}

function hasGuestAndUser(items: readonly Item[]): boolean {
  return (
    items.some(({ tracked }) => tracked.isFromContext) &&
    items.some(({ tracked }) => hasUser(tracked.message))
  );
}

/**
 * Whether the message is written after the request's orders. One that is also activity keeps its place instead, because
 * the ledger can hold it until its order arrives.
 */
function followsOrders({ order }: TrackedMessage): boolean {
  return order !== undefined && order.action !== 'completed' && !order.isAlsoActivity;
}

/** @param items have the same sender and the same turn */
function requestOf(items: readonly Item[]): IdentifyRequest {
  const { message, identifiers, isPassive, isRepeatable, isFromContext } = items[0]!.tracked;
  const occurredAtMs = Math.max(...items.map(({ tracked }) => tracked.earliestAtMs));
  const asOfMs = Math.max(
    ...items.map(({ tracked }) => (tracked.traits ? tracked.message.occurredAtMs : tracked.earliestAtMs)),
  );
  return {
    customerId: message.userId,
    identifiers,
    occurredAtMs,
    asOfMs,
    isPassive,
    isRepeatable,
    isFromContext,
  };
}
