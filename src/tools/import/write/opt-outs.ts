/**
 * Takes a file's opt-outs beyond the customers that its records were stored for.
 *
 * - A record whose id is an email address opts out *by address*, and so does a phone number from text messages. The node
 *   keeps that with the address, and passes it to all customers who have it, even if the record itself was dropped.
 * - Any other opt-out is *by id*, and the import warns if others keep the address on a list.
 * - The lines of an export may bring back a yes that is older than an opt-out, so the node weighs those customers.
 *
 * A plain `no` is in most rows of a list, and may mean "never asked". In a vendor's list it counts as by id. In an undated
 * list, where it ends no consent of the row's customer, it is sent only for an address that others have too.
 */
import type { CallOptions, RecordedEvent } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { normalEmail, normalPhone } from '../../../core/model/normal-forms.js';
import { RESTRICTION_AGGREGATE } from '../../../core/reserved-names.js';
import { customerEvents } from '../../../core/shop/customer-events.js';
import { isEmail, isJunkEmail } from '../../../core/shop/email-address.js';
import {
  addressIn,
  type Channel,
  channelOf,
  EMPTY_STATEMENT,
  givenPurposes,
} from '../../../core/shop/profile/address-opt-outs.js';
import { consentEvents } from '../../../core/shop/profile/lists/consent-difference.js';
import { consentsOf } from '../../../core/shop/profile/lists/dated-row.js';
import {
  fieldOf,
  GIVEN,
  ListHistory,
  latestEventOf,
  WITHDRAWN,
} from '../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD, REFUSED_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import { UNDATED_AT_MS } from '../../../core/undated-time.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { counted } from '../../../lib/text/printable.js';
import { labelOf } from '../../../sources/labels-and-booleans.js';
import type { Remark } from '../../../sources/remark.js';
import type { Fates } from '../append-fate.js';
import { rowEventsOf, storedEventOf } from '../compare/lists/list-events.js';
import { listRemark } from '../compare/lists/list-remarks.js';
import { reportOf } from '../compare/lists/row-statement.js';
import type { StoredStream, StoredStreams } from '../compare/stored-streams.js';
import type { ImportStore } from '../import-store.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import type { Identities } from '../resolve/identity-calls.js';
import { IndexLookup, isCommon } from '../resolve/index-lookup.js';
import { PHONE_ID, personOf } from '../resolve/person-record.js';

const CALLS_AT_ONCE_MAX = 32;
/** Opt-outs that wait for one search of the index. */
const UNSEARCHED_MAX = 100_000;
/**
 * Customers with consents in an export that are compared with the opt-outs of their addresses. Past this limit, the
 * import warns with `address-not-searched`. Split the file.
 */
const RESTORED_CUSTOMERS_MAX = 2_000_000;

const REACHED: Remark = {
  code: 'shared-address',
  text: (count) =>
    `${counted(count, 'withdrawal')} for other customers, because they have the same address as an opt-out in ` +
    'the file. `ringfold find email ADDRESS` names them.',
};

const STAYS_LISTED: Remark = {
  code: 'address-stays-listed',
  text: (count) =>
    `${counted(count, 'opt-out')} did not reach another customer with the same address and a consent, so the address ` +
    'stays on mailing lists. To end all its consents, import the opt-outs with the address as the customer id.',
};

const NOT_SEARCHED: Remark = {
  code: 'address-not-searched',
  text: (count) =>
    `${counted(count, 'opt-out or consent')} not compared with all customers and opt-outs of the same address, so it may ` +
    'stay on mailing lists. Import opt-outs with the address as the customer id. That needs the built-in index `email`, ' +
    'and an account with --append customer and --read customer that is not masked.',
};

const ENDED: Remark = {
  code: 'withdrawal-stands',
  text: (count) =>
    `${counted(count, 'consent')} of the export withdrawn, because the email address or phone number has opted out since.`,
};

const OPT_OUTS_RESTORED: Remark = {
  code: 'opt-outs-restored',
  text: (count) =>
    `The export has ${counted(count, 'opt-out')} by address, which do not reach the customers that were here before. ` +
    'If they may have those addresses, import the opt-outs from your mail tool too.',
};

type Place = Pick<NumberedAppend, 'lineNumber' | 'customerId'>;

interface Address {
  readonly kind: Channel;
  readonly value: string;
}

interface OptOut extends Place {
  readonly address: Address;
  readonly purpose: string;
  /** Undefined for an opt-out by id. */
  readonly atMs?: number | undefined;
  /** It names the source of the answer. */
  readonly metadata?: Readonly<Record<string, unknown>> | undefined;
}

interface Parts {
  readonly store: ImportStore;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly identities: Identities;
  readonly remarks: Remarks;
  readonly asOfMs: number | undefined;
}

export class OptOuts {
  readonly #parts: Parts;
  /** The records with a negative answer that the file names by an address. */
  readonly #addresses = new WeakMap<SourceRecord, Address>();
  /** The customers of an export that have a yes, with the first such line. */
  readonly #restored = new Map<string, number>();
  readonly #unsearched: OptOut[] = [];
  readonly #dropped: NumberedAppend[] = [];
  #hadAddresses: Promise<boolean> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call it for each append while that has the file's customer id. */
  see(append: NumberedAppend): void {
    if (append.aggregate !== 'customer' || append.stored !== undefined || !saysNo(append)) return;
    const address = addressOfId(append.customerId);
    if (address !== undefined) this.#addresses.set(append.record, address);
  }

  /** Call it before a batch is written. Only the first line of an export can tell whether the cluster was empty. */
  async beforeWrite(batch: readonly NumberedAppend[]): Promise<void> {
    if (!batch.some(({ stored }) => stored !== undefined)) return;
    this.#hadAddresses ??= this.#mayHaveAddresses();
    await this.#hadAddresses;
  }

  /** An index that cannot be read now must not stop the import. */
  async #mayHaveAddresses(): Promise<boolean> {
    const { store, callOptions } = this.#parts;
    try {
      return (await store.find('email', {}, { ...callOptions, limit: 1 }).toArray()).length > 0;
    } catch {
      return true;
    }
  }

  /** Takes the appends of a record that a removal keeps out. */
  async addDropped(appends: readonly NumberedAppend[]): Promise<void> {
    if (this.#addresses.has(appends[0]!.record)) this.#dropped.push(...appends);
    if (this.#dropped.length >= CALLS_AT_ONCE_MAX) await this.afterWrite(this.#dropped.splice(0), new Map());
  }

  /** @throws a retryable error, which ends the import. A second import sends the opt-outs again. */
  async afterWrite(batch: readonly NumberedAppend[], fates: Fates): Promise<void> {
    const written = new Map<SourceRecord, string[]>();
    for (const [append, fate] of fates) {
      if (fate === 'written' && isKeptOptOut(append) && (await this.#hadAddresses))
        this.#parts.remarks.add(OPT_OUTS_RESTORED, { lineNumber: append.lineNumber, customerId: '' });
      if (append.aggregate !== 'customer' || fate instanceof RingfoldError) continue;
      if (append.stored !== undefined) await this.#addRestored(append);
      else if (fate === 'written' || fate === 'revived')
        for (const event of append.events.filter(({ type }) => type === WITHDRAWN))
          written.set(append.record, [...(written.get(append.record) ?? []), purposeOf(event)]);
    }
    const refusing = batch.filter(
      (append) => (this.#addresses.has(append.record) || written.has(append.record)) && saysNo(append),
    );
    if (refusing.length === 0) return;
    const streams = await this.#parts.streams.readIfAllowed(
      refusing.filter((one) => this.#needsStream(one, written.has(one.record))),
    );
    const due = refusing.flatMap((append) =>
      this.#sort(append, written.get(append.record) ?? [], streams?.get(append)),
    );
    await mapInBatches(due, CALLS_AT_ONCE_MAX, (optOut) => this.#send(optOut));
    if (this.#unsearched.length >= UNSEARCHED_MAX) await this.#search();
  }

  /** Call it after the last write. */
  async end(): Promise<void> {
    await this.afterWrite(this.#dropped.splice(0), new Map());
    await this.#search();
    await mapInBatches([...this.#restored], CALLS_AT_ONCE_MAX, ([customerId, lineNumber]) =>
      this.#weigh({ customerId, lineNumber }),
    );
  }

  async #addRestored(append: NumberedAppend): Promise<void> {
    const { identities, remarks } = this.#parts;
    const { customerId, lineNumber, events } = append;
    if (this.#restored.has(customerId) || !events.some(({ type }) => type === GIVEN)) return;
    // A cluster without identifiers has no opt-outs but those of the export.
    if (!(await identities.existed())) return;
    if (this.#restored.size < RESTORED_CUSTOMERS_MAX) this.#restored.set(customerId, lineNumber);
    else remarks.add(NOT_SEARCHED, append);
  }

  /** The stream has the time of an undated opt-out by address, and the address of an opt-out by id. */
  #needsStream(append: NumberedAppend, isWritten: boolean): boolean {
    const isNamed = this.#addresses.has(append.record);
    const person = personOf([append], '');
    // A vendor's row has its customer's addresses.
    const mayLackAddress = isWritten && person.vendor === undefined;
    return this.#answersOf(append).some(
      ({ purpose, atMs }) =>
        (isNamed && atMs === undefined) || (mayLackAddress && person[channelOf(purpose)] === ''),
    );
  }

  #answersOf(append: NumberedAppend) {
    const { row } = append;
    const events = rowEventsOf(append);
    const stated = new Set(events.filter(({ type }) => type === WITHDRAWN).map(purposeOf));
    return consentsOf(events, row ?? { refusals: new Map(), refusedAtMs: new Map() })
      .filter(({ isGiven, basis }) => !isGiven && basis !== 'unasked')
      .map(({ purpose, atMs = UNDATED_AT_MS }) => ({
        purpose: usablePurpose(purpose),
        atMs: atMs > UNDATED_AT_MS ? atMs : row && this.#parts.asOfMs,
        isPlainNo: !stated.has(usablePurpose(purpose)),
      }));
  }

  /**
   * Returns the opt-outs of an append that are to be sent now, and leaves others to the search.
   * @param written the purposes of the withdrawals that were stored for the append's record
   */
  #sort(append: NumberedAppend, written: readonly string[], stream: StoredStream | undefined): OptOut[] {
    const { lineNumber, customerId, record, row } = append;
    const person = personOf([append], '');
    const own = { state: Object(stream?.state) };
    const named = this.#addresses.get(record);
    const due: OptOut[] = [];
    for (const { purpose, isPlainNo, ...answer } of this.#answersOf(append)) {
      const kind = channelOf(purpose);
      const optOut = { lineNumber, customerId, purpose };
      const isWritten = written.includes(purpose);
      const isByAddress =
        (named?.kind === 'email' || named?.kind === kind) && !(isPlainNo && person.vendor !== undefined);
      // An opt-out from text messages by email address leaves out those who share only the phone number.
      const listed = person[kind] || addressIn(own, kind);
      if (isWritten && listed !== '' && !(isByAddress && named.kind === kind))
        this.#unsearched.push({ ...optOut, address: { kind, value: listed } });
      if (!isByAddress) continue;
      if (answer.atMs === undefined && endsWithYes(purpose, stream?.events ?? [])) {
        // An undated answer was first imported before the customer's yes. A list's comparison has warned of that.
        if (row === undefined && !isWritten) this.#parts.remarks.add(listRemark('consent-stands'), append);
        continue;
      }
      const atMs = answer.atMs ?? firstStatedAtMs(append, purpose, stream?.events ?? []) ?? Date.now();
      const list = row && { ...row.list, asOfMs: this.#parts.asOfMs };
      const metadata = row ? { ...row.metadata, [LIST_FIELD]: list } : append.events[0]?.metadata;
      const isKnownOptOut = !isPlainNo || isWritten || answer.atMs !== undefined;
      (isKnownOptOut ? due : this.#unsearched).push({ ...optOut, address: named, atMs, metadata });
    }
    return due;
  }

  /** An opt-out that the node refuses is treated as one by id. */
  async #send({ atMs, metadata = {}, ...optOut }: OptOut): Promise<void> {
    const { store, callOptions, remarks } = this.#parts;
    const { customerId, purpose, address } = optOut;
    const asOfMs = Math.min(atMs!, Date.now());
    const statement = { profile: {}, consents: [{ purpose, isGiven: false }], asOfMs, isDated: true };
    const answer = await store
      .report(reportOf(customerId, statement, { metadata, address }), callOptions)
      .catch(unlessRefused);
    if (answer === undefined) this.#unsearched.push(optOut);
    for (const _ of answer?.events ?? []) remarks.add(REACHED, optOut);
    if (answer?.warnings.some(({ code }) => code === NOT_SEARCHED.code)) remarks.add(NOT_SEARCHED, optOut);
  }

  /** Each round scans anew, because an earlier scan lacks the customers that this import has written since. */
  async #search(): Promise<void> {
    const { store, callOptions, remarks } = this.#parts;
    while (this.#unsearched.length > 0) {
      for (const [kind, optOuts] of Map.groupBy(this.#unsearched.splice(0), ({ address }) => address.kind)) {
        const index = new IndexLookup(store, callOptions, kind, kind === 'email' ? normalEmail : normalPhone);
        const found = await index.find(optOuts.map(({ address }) => address.value));
        await mapInBatches(optOuts, CALLS_AT_ONCE_MAX, async (optOut) => {
          const foundIds = found.get(optOut.address.value) ?? [];
          if (index.refusal?.code === 'PERMISSION_DENIED') remarks.add(NOT_SEARCHED, optOut);
          else if (foundIds.some((id) => id !== optOut.customerId))
            await (optOut.atMs === undefined ? this.#warnOfOthers(optOut, foundIds) : this.#send(optOut));
        });
      }
    }
  }

  /** @param foundIds what the search has found, which is only a part if the address is very common */
  async #warnOfOthers(optOut: OptOut, foundIds: readonly string[]): Promise<void> {
    const { store, callOptions, remarks } = this.#parts;
    for (const customerId of foundIds.filter((id) => id !== optOut.customerId)) {
      const other = await store.person(customerId, callOptions).catch(unlessRefused);
      const isOwn = other?.customers.some((one) => one.customerId === optOut.customerId);
      if (!isOwn && givenPurposes({ state: Object(other?.state) }).includes(optOut.purpose))
        return remarks.add(STAYS_LISTED, { lineNumber: optOut.lineNumber, customerId });
    }
    if (isCommon(foundIds)) remarks.add(NOT_SEARCHED, optOut);
  }

  async #weigh(place: Place): Promise<void> {
    const { store, callOptions, remarks } = this.#parts;
    const answer = await store
      .report(reportOf(place.customerId, EMPTY_STATEMENT, { metadata: {} }), callOptions)
      .catch(unlessRefused);
    if (answer === undefined) remarks.add(NOT_SEARCHED, place);
    for (const { type } of answer?.events ?? []) if (type === WITHDRAWN) remarks.add(ENDED, place);
  }
}

/** A customer number can begin with 0 too, so a phone number needs its country code. */
function addressOfId(customerId: string): Address | undefined {
  if (customerId.startsWith('+') && PHONE_ID.test(customerId))
    return { kind: 'phone', value: normalPhone(customerId) };
  const value = normalEmail(customerId);
  return isEmail(value) && !isJunkEmail(value) ? { kind: 'email', value } : undefined;
}

function isKeptOptOut({ aggregate, events }: NumberedAppend): boolean {
  return aggregate === RESTRICTION_AGGREGATE && events.some(({ type }) => type === 'opted-out');
}

function saysNo({ events, row }: NumberedAppend): boolean {
  return (row?.refusals.size ?? 0) > 0 || events.some(({ type }) => type === WITHDRAWN);
}

function purposeOf(event: { data: unknown }): string {
  return usablePurpose(String(fieldOf(event, 'purpose') ?? ''));
}

/** It goes by the events, because a dry run's state lacks the planned ones. */
function endsWithYes(purpose: string, stored: readonly RecordedEvent[]): boolean {
  return latestEventOf(consentEvents(stored.map(storedEventOf), purpose))?.type === GIVEN;
}

/** Converts a purpose as the import does for an event. */
function usablePurpose(text: string): string {
  return customerEvents.consentWithdrawn.shape.purpose.safeParse(text).data ?? labelOf(text);
}

/** Returns when an undated answer was first imported, so that a second import does not end a consent given since. */
function firstStatedAtMs(
  { row, appendId }: NumberedAppend,
  purpose: string,
  stored: readonly RecordedEvent[],
): number | undefined {
  const events = stored.map(storedEventOf);
  const own = row ? new ListHistory(events, row).own : events.filter((event) => event.appendId === appendId);
  const stating = own.findLast(
    (event) =>
      (event.type === WITHDRAWN && purposeOf(event) === purpose) ||
      [event.metadata[REFUSED_FIELD]].flat().includes(purpose),
  );
  return stating && stored[events.indexOf(stating)]!.recordedAt.getTime();
}

function unlessRefused(thrown: unknown): undefined {
  const error = RingfoldError.from(thrown);
  if (error.retryable || error.code === 'CANCELLED') throw error;
}
