/**
 * A fold goes by dates, but the date of a yes may be that of a repeat, and a repeated opt-out has no event. So after a
 * plain write of a dated consent event, the node ends each consent that the sources' answers defeat. It never gives one.
 * It also applies the opt-outs of the customer's addresses, after a consent or a new address.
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
import type { StoredRange, StoredWrite, WriteCheck } from './checked-writes.js';
import type { ConsentMarks } from './consent-marks.js';
import type { ProfileWriter } from './profile-writer.js';
import { type PeekState, peekLinks } from './room-check.js';
import { type FieldWarning, fieldWarning, noticeWarnings } from './warnings.js';

const ADDRESS_TYPES = ['registered', 'email-changed', 'phone-changed'];
const CHECKS_AT_ONCE_MAX = 32;

export class ConsentCheck implements WriteCheck {
  readonly failure =
    'an appended consent event was not compared with other sources, so an opt-out may not count: send it again';
  readonly failureWarnings = fieldWarning('consents-unchecked', ['consents']);
  readonly #profiles: ProfileWriter;
  readonly #marks: ConsentMarks;
  readonly #peek: PeekState;
  readonly #checks = new Semaphore(CHECKS_AT_ONCE_MAX);

  constructor(profiles: ProfileWriter, marks: ConsentMarks, peek: PeekState) {
    this.#peek = peek;
    this.#profiles = profiles;
    this.#marks = marks;
  }

  readonly concerns = (event: ProposedEvent): boolean =>
    event.type === GIVEN || isDatedAnswer(event) || ADDRESS_TYPES.includes(event.type);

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
    const doubts = await this.#marks.checkOrMark(appended, context, (begin) =>
      this.#checks.run(async () => {
        const limited = begin();
        // A first import brings a yes for most customers. Without opt-outs by address, none of them needs a read.
        if (!isDue && !(await this.#profiles.optOuts.mayExist(limited))) return [];
        return await this.#profiles.weighAppended(appended, limited);
      }),
    );
    return doubts ? noticeWarnings(doubts) : fieldWarning('consents-unfinished', ['consents']);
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
