/**
 * A fold goes by dates, but the date of a yes may be that of a repeat, and a repeated opt-out has no event. So after a
 * plain write of a dated consent event, the node ends each consent that the sources' answers defeat. It never gives one.
 * It also applies the opt-outs of the customer's addresses, after a consent or a new address. A removal gets the same
 * check, because the removed customer's answers may have made a linked customer's repeated yes count.
 *
 * If that check fails, the node marks the customer before it answers, and the cluster repeats the check. A mark in the
 * write's own entry would need a second entry to clear it, after every such write. So a node that is killed before its
 * answer may leave no mark. The caller's retry runs the check again.
 */
import type { CallContext, ProposedEvent } from '../../core/customer-store.js';
import { GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { isProvisional } from '../../core/shop/provisional-link-evidence.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import type { Clock } from '../../ports/clock.js';
import type { IdentityServices } from '../identity/services.js';
import { isConsentMark, Marks } from '../reports/sale-marks.js';
import { InnerContext } from '../reserved-streams.js';
import type { StoredRange, StoredWrite, WriteCheck } from './checked-writes.js';
import type { AppendedConsents, ProfileWriter } from './profile-writer.js';
import { type PeekState, peekLinks } from './room-check.js';
import { type FieldWarning, fieldWarning, noticeWarnings } from './warnings.js';

const ADDRESS_TYPES = ['registered', 'email-changed', 'phone-changed'];
const CHECKS_AT_ONCE_MAX = 32;
/**
 * Time that an appended consent event waits for its comparison with other sources and linked customers. Past this
 * limit, the append succeeds with the warning `consents-unfinished`, and the cluster finishes it.
 */
const CHECK_MS_MAX = 5000;
/** Time to store a mark, which allows for a change of leader. The check may have used up the caller's own time. */
const MARK_MS_MAX = 5000;

export class ConsentCheck implements WriteCheck {
  readonly failure =
    'an appended consent event was not compared with other sources, so an opt-out may not count: send it again';
  readonly failureWarnings = fieldWarning('consents-unchecked', ['consents']);
  readonly #profiles: ProfileWriter;
  readonly #marks: Marks;
  readonly #clock: Clock;
  readonly #peek: PeekState;
  readonly #checks = new Semaphore(CHECKS_AT_ONCE_MAX);

  constructor(profiles: ProfileWriter, services: IdentityServices, peek: PeekState) {
    this.#peek = peek;
    this.#profiles = profiles;
    this.#marks = new Marks(services);
    this.#clock = services.clock;
  }

  readonly concerns = (event: ProposedEvent): boolean =>
    event.type === GIVEN || isDatedAnswer(event) || ADDRESS_TYPES.includes(event.type);

  /** A new customer has no consent that an address could end. No list shows that address for a device, or for a provisional link. */
  passesAtOnce(
    customerId: string,
    events: readonly ProposedEvent[],
    { firstRevision }: StoredRange,
  ): boolean {
    if (!this.#profiles.streams.keepsAnswers) return true;
    const hasAnswer = events.some(({ type }) => type === GIVEN || type === WITHDRAWN);
    if (hasAnswer || firstRevision > 0) return false;
    const mayDisprove = events.some(mayStateOwnEmail);
    const links = peekLinks(this.#peek, customerId);
    return links?.every((link) => link.isAnonymous || (isProvisional(link) && !mayDisprove)) === true;
  }

  async run(written: StoredWrite, context: CallContext): Promise<FieldWarning[]> {
    const { customerId, events, isImported = false, firstRevision, lastRevision } = written;
    if (!this.#profiles.streams.keepsAnswers || lastRevision < firstRevision) return [];
    // A live consent without a time is later than every opt-out.
    if (!isImported && !events.some((one) => isDatedAnswer(one) || ADDRESS_TYPES.includes(one.type)))
      return [];
    // A stage changes neither the type nor the date of an event.
    const withdrawnAtMs = events.flatMap(({ type, occurredAtMs }) =>
      type === WITHDRAWN ? (occurredAtMs ?? []) : [],
    );
    const range = { fromRevision: firstRevision, toRevision: lastRevision };
    const mayMeetAnswers = withdrawnAtMs.length > 0 || (!written.beganStream && events.some(isDatedAnswer));
    const isDue = mayMeetAnswers || this.#mayDisproveLink(written);
    const appended = { customerId, isImported, withdrawnAtMs, range };
    return await this.#checkOrMark(appended, context, async (limited) => {
      // A first import brings a yes for most customers. Without opt-outs by address, none of them needs a read.
      if (!isDue && !(await this.#profiles.optOuts.mayExist(limited))) return [];
      return noticeWarnings(await this.#profiles.weighAppended(appended, limited));
    });
  }

  /** @param customerId a customer that was linked to the removed one */
  async afterRemoval(customerId: string, context: CallContext): Promise<void> {
    if (!this.#profiles.streams.keepsAnswers) return;
    await this.#checkOrMark(
      { customerId, isImported: false, withdrawnAtMs: [] },
      context,
      async (limited) => {
        await this.#profiles.weighRemaining(customerId, limited);
        return [];
      },
    );
  }

  /** An own address can end a provisional link, and a consent may have needed an answer beyond that link. */
  #mayDisproveLink({ customerId, events }: StoredWrite): boolean {
    if (!events.some(mayStateOwnEmail)) return false;
    return peekLinks(this.#peek, customerId)?.every(({ isAnonymous }) => isAnonymous) !== true;
  }

  async #checkOrMark(
    { customerId, withdrawnAtMs, isImported }: AppendedConsents & { readonly isImported: boolean },
    context: CallContext,
    check: (limited: CallContext) => Promise<FieldWarning[]>,
  ): Promise<FieldWarning[]> {
    const canMark = this.#marks.areKeptForConsents;
    try {
      return await this.#checks.run(() =>
        check(canMark ? this.#within(CHECK_MS_MAX, context, context.deadlineMs) : context),
      );
    } catch (thrown) {
      if (!canMark) throw thrown;
      const mark = this.#marks.create({ kind: 'consents', withdrawnAtMs: [...withdrawnAtMs], isImported });
      await this.#marks.add(customerId, mark, this.#within(MARK_MS_MAX, context));
      return fieldWarning('consents-unfinished', ['consents']);
    }
  }

  /** Weighs a marked customer's consents again, and clears the mark. */
  async finishMark(customerId: string, context: CallContext): Promise<void> {
    const mark = (await this.#marks.openAt(customerId, context)).find(isConsentMark);
    if (mark === undefined) return;
    const { withdrawnAtMs, isImported } = mark.task;
    if (this.#profiles.streams.keepsAnswers)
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

/** An undated address is only a substitute, such as a sale's contact. */
function mayStateOwnEmail({ type, occurredAtMs }: ProposedEvent): boolean {
  return (type === 'registered' || type === 'email-changed') && occurredAtMs !== UNDATED_AT_MS;
}

function isDatedAnswer({ type, occurredAtMs }: ProposedEvent): boolean {
  return occurredAtMs !== undefined && (type === GIVEN || type === WITHDRAWN);
}
