/** How tracking, reports and webhooks write for a sender. */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import {
  hasGuards,
  type Recipient,
  type RemovalGuards,
  writeGuarded,
} from '../../core/shop/guarded-write.js';
import type { IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import type { NodePeople } from './node-people.js';
import { TakeBack } from './undo-unguarded-writes.js';

/**
 * Identifies the sender, and runs `work` for its customer. If a removal comes between the two, it starts over, so `work`
 * must be repeatable. Returns 'suppressed' if the sender is a removed person, and then nothing of `work` stays.
 */
export function forCustomer<Result extends object | string>(
  people: NodePeople,
  sender: IdentifyRequest,
  context: CallContext,
  work: (recipient: Recipient, identified: IdentifyResult) => Promise<Result>,
): Promise<Result | 'suppressed'> {
  return forCustomers(people, context, async (round) => {
    const admitted = await round.admit(sender, context);
    if (admitted === 'suppressed') return admitted;
    return await round.write(sender, admitted.recipient, context, (recipient) =>
      work(recipient, admitted.identified),
    );
  });
}

/** As `forCustomer`, for a caller that orders the steps of many senders itself. `attempt` returns undefined to start over. */
export function forCustomers<Result>(
  people: NodePeople,
  context: CallContext,
  attempt: (round: GuardedRound) => Promise<Result | undefined>,
): Promise<Result> {
  return writeGuarded(hasGuards(people.services.catalog), context, (guards) =>
    attempt(new GuardedRound(people, guards)),
  );
}

/** One attempt to write for senders: `admit` identifies a sender, and `write` stores its data. */
export class GuardedRound {
  readonly #people: NodePeople;
  readonly #guards: RemovalGuards;

  constructor(people: NodePeople, guards: RemovalGuards) {
    this.#people = people;
    this.#guards = guards;
  }

  /**
   * Identifies a sender. If the person has all of the sender's names, the recipient may be kept for later calls, because
   * any later removal fails that guard. The guard does not notice what happens to another person's name, or to a free one.
   */
  async admit(
    sender: IdentifyRequest,
    context: CallContext,
  ): Promise<{ recipient: Recipient; identified: IdentifyResult; hasAllNames?: boolean } | 'suppressed'> {
    const { identified, aloneAt, likelyReads, hasAllNames } = await this.#people.admit(sender, context);
    const { status, customerId } = identified;
    if (status === 'suppressed') return status;
    const recipient = { customerId, notRemovedAfter: this.#guards.of(customerId), aloneAt, likelyReads };
    return { recipient, identified, hasAllNames };
  }

  /** Returns undefined if the guard has refused a write. The next round must then admit the sender again. */
  async write<Result extends object | string>(
    sender: IdentifyRequest,
    recipient: Recipient,
    context: CallContext,
    work: (recipient: Recipient) => Promise<Result>,
  ): Promise<Result | 'suppressed' | undefined> {
    if (recipient.notRemovedAfter === undefined)
      return await this.#writeUnguarded(sender, recipient, context, work);
    try {
      return await work(recipient);
    } catch (thrown) {
      if (this.#guards.record(recipient.customerId, thrown)) return undefined;
      throw thrown;
    }
  }

  /**
   * Writes without a removal guard. If the write has begun a stream and the sender is suppressed by then, it removes
   * that stream again. This suffices, because a removal suppresses before it deletes.
   */
  async #writeUnguarded<Result>(
    sender: IdentifyRequest,
    recipient: Recipient,
    context: CallContext,
    work: (recipient: Recipient) => Promise<Result>,
  ): Promise<Result | 'suppressed'> {
    const { calls } = this.#people.services.streams;
    const takeBack = new TakeBack<true>();
    const onStreamBegun = (customerId: string, aggregateType: string) =>
      takeBack.add(async () => calls.remove({ customerId, aggregateType }, context));
    const writing = work({ ...recipient, onStreamBegun });
    return (await takeBack.after(writing, () => this.#isSuppressed(sender, context))) ?? 'suppressed';
  }

  async #isSuppressed(sender: IdentifyRequest, context: CallContext): Promise<boolean> {
    try {
      return (await this.#people.identify({ ...sender, isDryRun: true }, context)).status === 'suppressed';
    } catch (thrown) {
      // The sender's id may have been blocked since.
      if (RingfoldError.from(thrown).code !== 'INVALID_ARGUMENT') throw thrown;
      return false;
    }
  }
}
