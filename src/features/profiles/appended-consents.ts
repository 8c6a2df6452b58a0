/**
 * A fold goes by dates, but the date of a yes may be that of a repeat, and a repeated opt-out has no event. So after a
 * plain write of a dated consent event, the node ends each consent that the sources' answers defeat. It never gives one.
 * It also applies the opt-outs of the customer's addresses, after a consent or a new address.
 *
 * If that check fails, the node marks the customer before it answers, and the cluster repeats the check. A mark in the
 * write's own entry would need a second entry to clear it, after every such write. So a node that is killed before its
 * answer may leave no mark. The caller's retry runs the check again.
 */

import { watchCaller } from '../../core/call-end.js';
import type { CallContext, ProposedEvent, ReadRequest, WriteRequest } from '../../core/customer-store.js';
import { isWithdrawal, isYes, latestMs } from '../../core/shop/profile/consent-answers.js';
import type { ConsentDoubt } from '../../core/shop/profile/consent-doubts.js';
import { ignoredWithdrawalTimes } from '../../core/shop/profile/due-consents.js';
import { pathOf } from '../../core/shop/profile/facts.js';
import { fieldOf, GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { isProvisional } from '../../core/shop/provisional-link-evidence.js';
import type { Withdrawal } from '../../core/shop/suppression.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { InnerContext } from '../base/reserved-streams.js';
import { isConsentMark, Marks } from '../identity/sale-marks.js';
import type { IdentityServices } from '../identity/services.js';
import type { StoredRange, StoredWrite, WriteCheck } from './checked-writes.js';
import { claimOwnAddress, type Identifying } from './claim-own-address.js';
import { answersOf, type BoundProfile } from './inherited-opt-outs.js';
import type { ProfileWriter } from './profile-writer.js';
import { type PeekState, peekLinks } from './room-check.js';
import { type FieldWarning, fieldWarning, noticeWarnings } from './warnings.js';

/** What is known of the plain writes after which a customer's consents are weighed. */
interface Appended extends Pick<WriteRequest, 'customerId' | 'isImported'> {
  /** The dates of their withdrawals. */
  readonly withdrawnAtMs: readonly number[];
  /** The revisions that have those withdrawals. Default: the whole stream. */
  readonly range?: Pick<ReadRequest, 'fromRevision' | 'toRevision'>;
}

const ADDRESS_TYPES = ['registered', 'email-changed', 'phone-changed'];
const CHECKS_AT_ONCE_MAX = 32;

export class ConsentCheck implements WriteCheck {
  readonly failure =
    'an appended consent event was not compared with other sources, so an opt-out may not count: send it again';
  readonly failureWarnings = fieldWarning('consents-unchecked', ['consents']);
  readonly #people: Identifying;
  readonly #profiles: ProfileWriter;
  readonly #services: IdentityServices;
  readonly #peek: PeekState;
  readonly #checks = new Semaphore(CHECKS_AT_ONCE_MAX);

  constructor(people: Identifying & { readonly profiles: ProfileWriter }, peek: PeekState) {
    this.#peek = peek;
    this.#people = people;
    this.#profiles = people.profiles;
    this.#services = people.services;
  }

  readonly concerns = (event: ProposedEvent): boolean =>
    event.type === GIVEN || event.type === WITHDRAWN || ADDRESS_TYPES.includes(event.type);

  /** A new customer has no consent that an address could end. No list shows that address for a device, or for a provisional link. */
  passesAtOnce(
    customerId: string,
    events: readonly ProposedEvent[],
    { firstRevision }: StoredRange,
  ): boolean {
    if (!this.#profiles.streams.keepsTimes) return true;
    const hasAnswer = events.some(({ type }) => type === GIVEN || type === WITHDRAWN);
    if (hasAnswer || firstRevision > 0) return false;
    const mayDisprove = events.some(mayStateOwnEmail);
    const links = peekLinks(this.#peek, customerId);
    return links?.every((link) => link.isAnonymous || (isProvisional(link) && !mayDisprove)) === true;
  }

  async run(written: StoredWrite, context: CallContext): Promise<FieldWarning[]> {
    const { customerId, events, isImported = false, firstRevision, lastRevision } = written;
    if (!this.#profiles.streams.keepsTimes || lastRevision < firstRevision) return [];
    // A live consent without a time is later than every opt-out.
    const isWeighed =
      isImported || events.some((one) => isDatedAnswer(one) || ADDRESS_TYPES.includes(one.type));
    const mayClaim = events.some(
      (one) => one.type === WITHDRAWN || (!written.beganStream && mayStateOwnEmail(one)),
    );
    if (!isWeighed && !mayClaim) return [];
    // A stage changes neither the type nor the date of an event.
    const withdrawnAtMs = events.flatMap(({ type, occurredAtMs }) =>
      type === WITHDRAWN ? (occurredAtMs ?? []) : [],
    );
    const range = { fromRevision: firstRevision, toRevision: lastRevision };
    const mayMeetAnswers = withdrawnAtMs.length > 0 || (!written.beganStream && events.some(isDatedAnswer));
    const isDue = mayMeetAnswers || this.#mayDisproveLink(written);
    const appended = { customerId, isImported, withdrawnAtMs, range };
    // A call that leaves the queue marks the customer, and a job does its check.
    const watch = watchCaller(context, this.#people.services.clock);
    const doubts = await this.#profiles.reconciler.orMark(appended, context, (begin) =>
      this.#checks.run(async () => {
        const limited = begin();
        // A first import brings a yes for most customers. Without opt-outs by address, none of them needs a read.
        const isChecked = isWeighed && (isDue || (await this.#profiles.optOuts.mayExist(limited)));
        const found = isChecked ? await this.#check(appended, limited) : [];
        if (mayClaim) await claimOwnAddress(this.#people, appended, limited);
        return found;
      }, watch),
    );
    return doubts ? noticeWarnings(doubts) : fieldWarning('consents-unfinished', ['consents']);
  }

  /** Checks a marked customer again, and clears the mark. */
  async finishMark(customerId: string, context: CallContext): Promise<void> {
    const marks = new Marks(this.#services);
    const mark = (await marks.openAt(customerId, context)).find(isConsentMark);
    if (mark === undefined) return;
    if (this.#profiles.streams.keepsTimes) {
      const [appended, inner] = [{ customerId, ...mark.task }, new InnerContext(context)];
      await this.#check(appended, inner);
      await claimOwnAddress(this.#people, appended, inner);
    }
    await marks.clear(customerId, [mark], context);
  }

  /** Every step is safe to repeat. Returns a doubt for each consent that an address's opt-out contradicts. */
  async #check(appended: Appended, context: CallContext): Promise<readonly ConsentDoubt[]> {
    const { customerId, isImported } = appended;
    const { reconciler } = this.#profiles;
    if (appended.withdrawnAtMs.length > 0) await this.#keepIgnoredWithdrawals(appended, context);
    const { profiles, doubts } = await reconciler.reconcile({ customerId, isImported }, context);
    const own = profiles.find((one) => one.customerId === customerId);
    if (!isImported || own === undefined) return doubts;
    const { optOuts, overridden } = await this.#undatedConsents(own, profiles, context);
    const ended =
      optOuts.length > 0 && (await reconciler.reconcile({ customerId, isImported, optOuts }, context));
    return [...doubts, ...overridden, ...(ended ? ended.doubts : [])];
  }

  /** Stores the withdrawals that the fold has ignored for their dates as answers. */
  async #keepIgnoredWithdrawals(appended: Appended, context: CallContext): Promise<void> {
    const { customerId, isImported, withdrawnAtMs, range } = appended;
    const { streams } = this.#profiles;
    const wanted = streams.wanted(customerId, async (own, reading) => {
      // Read the stored events, because a stage may have changed the request's.
      const isStated = Object.keys(own.times).length > 0;
      const stored = isStated ? await streams.eventsOf(customerId, [WITHDRAWN], reading, range) : [];
      const events = stored.filter(({ occurredAtMs }) => withdrawnAtMs.includes(occurredAtMs));
      const times = {};
      for (const event of events.toSorted((one, other) => one.occurredAtMs - other.occurredAtMs))
        Object.assign(
          times,
          ignoredWithdrawalTimes(own, String(fieldOf(event, 'purpose')), event.occurredAtMs),
        );
      return { streams: streams.streamsOf({ events: [], times }, {}), isImported };
    });
    await this.#services.updates.update(customerId, wanted, (change) => change, context);
  }

  /**
   * An imported consent without a time is dated by its import, although it may be older than its address's opt-out. The
   * import has compared it only with the customer's own withdrawals. Returns the withdrawals that end such consents.
   */
  async #undatedConsents(own: BoundProfile, person: readonly BoundProfile[], context: CallContext) {
    const found = { optOuts: [] as Withdrawal[], overridden: [] as ConsentDoubt[] };
    const unseen = own.optOuts.filter(({ purpose }) => !answersOf(person, purpose).some(isWithdrawal));
    if (unseen.length === 0) return found;
    const given = await this.#profiles.streams.eventsOf(own.customerId, [GIVEN], context);
    const linked = person.filter((one) => one !== own);
    for (const { purpose, atMs } of unseen) {
      const later = given.filter((one) => fieldOf(one, 'purpose') === purpose && one.occurredAtMs > atMs);
      if (later.length === 0 || later.some((one) => !one.isImported || one.isTimeGiven)) continue;
      // A withdrawal at that time would also end a linked customer's consent.
      if (latestMs(answersOf(linked, purpose).filter(isYes)) <= atMs)
        found.optOuts.push({ purpose, atMs: later.at(-1)!.occurredAtMs });
      else
        found.overridden.push({
          code: 'withdrawal-overridden',
          path: pathOf({ kind: 'consents', name: purpose }),
        });
    }
    return found;
  }

  /** An own address can end a provisional link, and a consent may have needed an answer beyond that link. */
  #mayDisproveLink({ customerId, events }: StoredWrite): boolean {
    if (!events.some(mayStateOwnEmail)) return false;
    return peekLinks(this.#peek, customerId)?.every(({ isAnonymous }) => isAnonymous) !== true;
  }
}

/** An undated address is only a substitute, such as a sale's contact. */
function mayStateOwnEmail({ type, occurredAtMs }: ProposedEvent): boolean {
  return (type === 'registered' || type === 'email-changed') && occurredAtMs !== UNDATED_AT_MS;
}

function isDatedAnswer({ type, occurredAtMs }: ProposedEvent): boolean {
  return occurredAtMs !== undefined && (type === GIVEN || type === WITHDRAWN);
}
