/** Leaves a check of consents to the cluster if it fails: docs/internals/decisions/0072-the-cluster-finishes-a-sale.md. */
import type { CallContext } from '../../core/customer-store.js';
import type { Clock } from '../../ports/clock.js';
import { InnerContext } from '../base/reserved-streams.js';
import { isConsentMark, Marks } from '../identity/sale-marks.js';
import type { IdentityServices } from '../identity/services.js';
import type { AppendedConsents, ProfileWriter } from './profile-writer.js';

/**
 * Time that a call waits for the comparison of a consent with other sources and linked customers. Past this limit, the
 * cluster finishes it, and an append succeeds with the warning `consents-unfinished`.
 */
const CHECK_MS_MAX = 5000;
/** Time to store a mark, which allows for a change of leader. The check may have used up the caller's own time. */
const MARK_MS_MAX = 5000;

export class ConsentMarks {
  readonly #profiles: ProfileWriter;
  readonly #marks: Marks;
  readonly #clock: Clock;

  constructor(profiles: ProfileWriter, services: IdentityServices) {
    this.#profiles = profiles;
    this.#marks = new Marks(services);
    this.#clock = services.clock;
  }

  /**
   * Returns the result of `check`, or undefined if it has failed and the customer is marked.
   * @param check calls `begin` for its context when it starts to work, so that time in a queue does not count
   * @throws if no mark can be stored
   */
  async checkOrMark<Result>(
    { customerId, withdrawnAtMs, isImported = false }: AppendedConsents,
    context: CallContext,
    check: (begin: () => CallContext) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await check(() => this.#within(CHECK_MS_MAX, context, context.deadlineMs));
    } catch {
      const mark = this.#marks.create({ kind: 'consents', withdrawnAtMs: [...withdrawnAtMs], isImported });
      await this.#marks.add(customerId, mark, this.#within(MARK_MS_MAX, context));
      return undefined;
    }
  }

  /** As `ProfileWriter.weighRemaining`, with a mark if that fails. A retry of the caller would not find this customer. */
  async weighRemaining(customerId: string, context: CallContext): Promise<void> {
    await this.checkOrMark({ customerId, withdrawnAtMs: [] }, context, (begin) =>
      this.#profiles.weighRemaining(customerId, begin()),
    );
  }

  /** Weighs a marked customer's consents again, and clears the mark. */
  async finishMark(customerId: string, context: CallContext): Promise<void> {
    const mark = (await this.#marks.openAt(customerId, context)).find(isConsentMark);
    if (mark === undefined) return;
    const { withdrawnAtMs, isImported } = mark.task;
    if (this.#profiles.streams.keepsTimes)
      await this.#profiles.weighAppended(
        { customerId, isImported, withdrawnAtMs },
        new InnerContext(context),
      );
    await this.#marks.clear(customerId, [mark], context);
  }

  #within(durationMs: number, { principal }: CallContext, latestMs = Number.POSITIVE_INFINITY): CallContext {
    return new InnerContext({
      principal,
      deadlineMs: Math.min(this.#clock.monotonicMs() + durationMs, latestMs),
    });
  }
}
