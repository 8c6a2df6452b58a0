import type { Identifiers } from '../../../client/people-types.js';
import { RingfoldError } from '../../../core/errors.js';
import { REMOVED_RECORD } from '../../../core/people.js';
import { HIDDEN_ID_PREFIX } from '../../../core/reserved.js';
import { accountOf, payerOf } from '../../../sources/person.js';
import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import type { Evidence } from './candidate-customers.js';
import { type Answer, type Identities, isUsable, removedAtMs } from './identities.js';
import { hasRecord } from './known-customer.js';
import type { PersonRecord, Resolution } from './person-record.js';
import { idOf, isGuestId, occurrenceOf, personOf } from './record-facts.js';

const IDS_ONLY: Remark = {
  code: 'removed-persons-by-id-only',
  text: () =>
    'The import recognised removed persons only by their customer ids. To recognise their email addresses and ' +
    'phone numbers, use an account that is not masked.',
};

/** The finding that a record may be stored. */
export interface Clearance {
  /** The last removal of its person that the finding takes into account, or 0. */
  readonly followsRemovalAtMs: number;
  /** With `--identify`: gives the customer its identifiers again after a removal, unless its person is suppressed. */
  readonly identifyAgain?: () => Promise<'identified' | 'suppressed'>;
}

/** Decides whether a record belongs to a removed person. */
export class Suppressions {
  readonly #identities: Identities;
  readonly #remarks: Remarks;
  readonly #source: string;
  readonly #clearances = new WeakMap<SourceRecord, Clearance>();
  #maySearch = true;

  constructor(identities: Identities, remarks: Remarks, source: string) {
    this.#identities = identities;
    this.#remarks = remarks;
    this.#source = source;
  }

  /** Asks about all records at once, and returns an answer for each. */
  ask(records: readonly (readonly NumberedAppend[])[]): Promise<(Answer | undefined)[]> {
    const asked = new Map<string, Promise<Answer>>();
    return Promise.all(
      records.map((appends) => {
        const ids = this.#idsOf(appends);
        if (ids === undefined || this.#identities.isDenied) return undefined;
        const key = JSON.stringify(ids);
        if (!asked.has(key)) asked.set(key, this.#ask(ids, appends[0]!));
        return asked.get(key);
      }),
    );
  }

  /**
   * Finds the records that only a removed person's address has led to another customer. That customer is not suppressed,
   * so the later check would let the person's data come back there.
   */
  async misdirected(
    records: readonly PersonRecord[],
    evidence: readonly Evidence[],
    resolutions: readonly (Resolution | RingfoldError)[],
  ): Promise<ReadonlySet<PersonRecord>> {
    const matched = records.filter((record, at) =>
      isMatchedByAddress(record, evidence[at]!, resolutions[at]!),
    );
    if (matched.length === 0 || !(await this.#identities.existed())) return new Set();
    const answers = await Promise.all(
      matched.map((record) =>
        this.#ask({ customerId: idOf(record), email: record.person.email }, record.appends[0]!),
      ),
    );
    return new Set(
      matched.filter(({ appends }, at) => occurrenceOf(appends).atMs <= removedAtMs(answers[at]!)),
    );
  }

  /** Whether a removal has suppressed a record under any buyer. @param namesOf is called only if there can be removals */
  async hasRemovedName(namesOf: () => readonly string[], append: NumberedAppend): Promise<boolean> {
    if (!(await this.#identities.existed()) || !(await this.#identities.knowsContacts())) return false;
    const timesMs = await Promise.all(
      namesOf().map((name) => this.removalOf({ [REMOVED_RECORD]: name }, append)),
    );
    return timesMs.some((atMs) => atMs > 0);
  }

  /** Returns when the person with these ids was removed, or 0. */
  async removalOf(ids: Identifiers, append: NumberedAppend): Promise<number> {
    const answer = (await this.#identities.existed()) ? await this.#search(ids, append) : undefined;
    return answer === undefined ? 0 : removedAtMs(answer);
  }

  /** Undefined for a line of an export that has no personal data. */
  #idsOf(appends: readonly NumberedAppend[]) {
    const { customerId, stored, aggregate, events } = appends[0]!;
    if (stored === undefined) {
      const person = personOf(appends, this.#source);
      return {
        customerId,
        email: person.email,
        phone: person.phone,
        ...accountOf(person),
        ...payerOf(person),
      };
    }
    // The claim of an identifier and the record of a removal name their customer.
    if (aggregate === '$claim' || aggregate === '$removal')
      return { customerId: String(Object(events[0]?.data).customerId) };
    const hasData = events.length > 0 || stored.values !== undefined;
    return hasData && !customerId.startsWith(HIDDEN_ID_PREFIX) ? { customerId } : undefined;
  }

  async #ask(ids: { customerId: string; email?: string }, append: NumberedAppend): Promise<Answer> {
    return (await this.#search(ids, append)) ?? (await this.#identities.ask({ customerId: ids.customerId }));
  }

  /** Undefined if the account may ask only by customer ids. */
  async #search(ids: Identifiers, append: NumberedAppend): Promise<Answer | undefined> {
    try {
      if (this.#maySearch) return await this.#identities.ask(ids);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      this.#maySearch = false;
      this.#remarks.add(IDS_ONLY, append);
    }
    return undefined;
  }

  /** Call it in file order, because a record may let its person begin anew. */
  async drops(appends: readonly NumberedAppend[], answer: Answer | undefined): Promise<boolean> {
    const { record } = appends[0]!;
    const clearance = this.#clearances.get(record);
    if (answer === undefined || removedAtMs(answer) <= (clearance?.followsRemovalAtMs ?? 0)) return false;
    if (await this.#isSuppressed(appends, answer)) return true;
    this.admit(record, { ...clearance, followsRemovalAtMs: removedAtMs(answer) });
    return false;
  }

  /** Like `drops`, for a record that the node has refused because its customer was removed. */
  async dropsRefused(appends: readonly NumberedAppend[], answer: Answer | undefined): Promise<boolean> {
    if (await this.drops(appends, answer)) return true;
    // The removal has freed the customer's identifiers. Without them, no access request would find the record.
    return (await this.#clearances.get(appends[0]!.record)?.identifyAgain?.()) === 'suppressed';
  }

  admit(record: SourceRecord, clearance: Clearance): void {
    this.#clearances.set(record, clearance);
  }

  async #isSuppressed(appends: readonly NumberedAppend[], answer: Answer): Promise<boolean> {
    const sinceMs = removedAtMs(answer);
    const { customerId, stored } = appends[0]!;
    // An export may have the events of a person who began anew, whenever they occurred. A value has no time.
    if (stored !== undefined)
      return stored.events[0] === undefined ? !isUsable(answer) : stored.events[0].recordedAtMs <= sinceMs;
    const when = occurrenceOf(appends);
    if (when.atMs <= sinceMs) return true;
    if (isUsable(answer)) return false;
    // Only `identify` lets the person begin anew. Without it, the payment of this order would be dropped later.
    const person = personOf(appends, this.#source);
    const ids = { customerId, email: person.email, phone: person.email === '' ? person.phone : '' };
    const named = this.#maySearch || !this.#identities.isDryRun ? ids : { customerId };
    return !isUsable(await this.#identities.identify(named, isGuestId(customerId, person), when, customerId));
  }
}

function isMatchedByAddress(
  record: PersonRecord,
  { byEmail, addressHolder, byNumber }: Evidence,
  resolution: Resolution | RingfoldError,
): boolean {
  if (resolution instanceof RingfoldError || byNumber?.customerId === resolution.customerId) return false;
  const customer = [...byEmail, addressHolder].find((one) => one?.customerId === resolution.customerId);
  return customer !== undefined && !hasRecord(customer, record);
}
