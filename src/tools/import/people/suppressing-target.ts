import { RingfoldError } from '../../../core/errors.js';
import { HIDDEN_ID_PREFIX } from '../../../core/reserved.js';
import type { ImportTally } from '../import-tally.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remark } from '../reconciliation/remarks.js';
import type { ImportTarget } from '../run-import.js';
import { type Answer, type Identities, isUsable, removedAtMs } from './identities.js';
import { accountOf } from './person.js';
import { isGuestId, occurrenceOf, personOf } from './record-facts.js';
import { RecordWindows } from './record-windows.js';

const NOT_CHECKED: Remark = {
  code: 'removed-persons-not-checked',
  text: () =>
    'The import could not check for data of removed persons. That needs an account with --append customer.',
};
const IDS_ONLY: Remark = {
  code: 'removed-persons-by-id-only',
  text: () =>
    'The import recognised removed persons only by their customer ids. To recognise their email addresses and ' +
    'phone numbers, use an account that is not masked.',
};

/** Drops the records of removed persons. It costs nothing on a cluster that has never had an identifier. */
export class SuppressingTarget extends RecordWindows {
  readonly #identities: Identities;
  readonly #source: string;
  /** Undefined until the node has answered. */
  #isNeeded: boolean | undefined;
  #maySearch = true;

  constructor(target: ImportTarget, tally: ImportTally, identities: Identities, source: string) {
    super(target, tally);
    this.#identities = identities;
    this.#source = source;
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    if (this.#isNeeded !== undefined) return this.#isNeeded ? super.add(append) : this.target.add(append);
    return this.#identities.existed().then((existed) => {
      this.#isNeeded = existed;
      if (this.#identities.isDenied) this.tally.remarks.add(NOT_CHECKED, { ...append, customerId: '' });
      return this.add(append);
    });
  }

  protected async pass(records: readonly NumberedAppend[][]): Promise<void> {
    const asked = new Map<string, Promise<Answer>>();
    const answers = await Promise.all(
      records.map((appends) => {
        const ids = this.#idsOf(appends);
        if (ids === undefined) return undefined;
        const key = JSON.stringify(ids);
        if (!asked.has(key)) asked.set(key, this.#ask(ids, appends[0]!));
        return asked.get(key);
      }),
    );
    for (const [at, appends] of records.entries()) {
      if (this.isAfterStop(appends)) return;
      const answer = answers[at];
      if (answer !== undefined && (await this.#isSuppressed(appends, answer))) this.tally.suppress(appends);
      else for (const append of appends) await this.target.add(append);
    }
  }

  /** Undefined for a line of an export that has no personal data. */
  #idsOf(appends: readonly NumberedAppend[]) {
    const { customerId, stored, aggregate, events } = appends[0]!;
    if (stored === undefined) {
      const person = personOf(appends, this.#source);
      return { customerId, email: person.email, phone: person.phone, ...accountOf(person) };
    }
    // The claim of an identifier names its customer.
    if (aggregate === '$claim') return { customerId: String(Object(events[0]?.data).customerId) };
    const hasData = events.length > 0 || stored.values !== undefined;
    return hasData && !customerId.startsWith(HIDDEN_ID_PREFIX) ? { customerId } : undefined;
  }

  async #ask(ids: { customerId: string }, append: NumberedAppend): Promise<Answer> {
    try {
      if (this.#maySearch) return await this.#identities.ask(ids);
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      this.#maySearch = false;
      this.tally.remarks.add(IDS_ONLY, append);
    }
    return await this.#identities.ask({ customerId: ids.customerId });
  }

  async #isSuppressed(appends: readonly NumberedAppend[], answer: Answer): Promise<boolean> {
    const sinceMs = removedAtMs(answer);
    if (sinceMs === 0) return false;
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
