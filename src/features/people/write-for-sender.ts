/** How tracking, reports and webhooks write for a sender. */
import type { CallContext } from '../../core/customer-store.js';
import { type Recipient, type RemovalGuards, writeGuarded } from '../../core/shop/guarded-write.js';
import type { IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import type { NodePeople } from './node-people.js';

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
    return await round.write(admitted.recipient, (recipient) => work(recipient, admitted.identified));
  });
}

/** As `forCustomer`, for a caller that orders the steps of many senders itself. `attempt` returns undefined to start over. */
export function forCustomers<Result>(
  people: NodePeople,
  context: CallContext,
  attempt: (round: GuardedRound) => Promise<Result | undefined>,
): Promise<Result> {
  return writeGuarded(context, (guards) => attempt(new GuardedRound(people, guards)));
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
    recipient: Recipient,
    work: (recipient: Recipient) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await work(recipient);
    } catch (thrown) {
      if (this.#guards.record(recipient.customerId, thrown)) return undefined;
      throw thrown;
    }
  }
}
