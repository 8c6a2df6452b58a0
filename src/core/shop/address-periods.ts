/**
 * Decides who had an email address at which time. docs/reference/people.md has the rules. Addresses are in normal form.
 * The times are computed from `customer` and `$profile`, so the rules also work on the data of earlier releases.
 */

import { normalEmail } from '../model/normal-forms.js';
import { UNDATED_AT_MS } from '../undated-time.js';
import { REDACTED_EMAIL } from './profile/redaction-marks.js';

/** The address of a statement that has deleted the customer's address. */
export const NO_ADDRESS = '';

/** A source has said that this was the customer's own address at that time. */
export interface AddressStatement {
  readonly address: string;
  readonly atMs: number;
  readonly recordedAtMs: number;
}

/** A time during which one customer had one address. */
export interface AddressPeriod {
  readonly address: string;
  readonly first: AddressStatement;
  readonly last: AddressStatement;
  /** The first statement of the next address. Undefined if the customer still has this one. */
  readonly end: AddressStatement | undefined;
}

export interface AddressHistory {
  /** Oldest first. */
  readonly periods: readonly AddressPeriod[];
  /** The sales without a vendor's customer number. An address alone may have named their buyer. */
  readonly sales: readonly Omit<AddressStatement, 'address'>[];
  /** The times of the other sales. */
  readonly accountSalesMs?: ReadonlySet<number>;
}

/** @param statements of one customer. The later one in the list wins a tie. */
export function periodsOf(statements: readonly AddressStatement[]): AddressPeriod[] {
  const periods: AddressPeriod[] = [];
  for (const statement of statements.toSorted((one, other) => one.atMs - other.atMs)) {
    const { address } = statement;
    const previous = periods.pop();
    if (previous?.address === address) periods.push({ ...previous, last: statement });
    else {
      if (previous !== undefined) periods.push({ ...previous, end: statement });
      periods.push({ address, first: statement, last: statement, end: undefined });
    }
  }
  return periods;
}

function periodsWith(person: readonly AddressHistory[], address: string): AddressPeriod[] {
  return person.flatMap(({ periods }) => periods.filter((period) => period.address === address));
}

/** A change without a date counts from its arrival. */
function changeTimeMs({ atMs, recordedAtMs }: AddressStatement): number {
  return atMs > UNDATED_AT_MS ? atMs : recordedAtMs;
}

function earliest(timesMs: readonly number[]): number | undefined {
  return timesMs.toSorted((one, other) => one - other)[0];
}

/** Returns when the person first had the address, if ever. */
export function takenAtMs(person: readonly AddressHistory[], address: string): number | undefined {
  return earliest(periodsWith(person, address).map(({ first }) => first.atMs));
}

/**
 * Returns when the person gave the address up. Undefined if the person still has it, or never had it. A linked customer
 * whose source only repeats the address does not bring it back.
 */
export function givenUpAtMs(person: readonly AddressHistory[], address: string): number | undefined {
  const periods = periodsWith(person, address);
  const endsMs = periods.flatMap(({ end }) => (end ? changeTimeMs(end) : []));
  return earliest(endsMs.filter((endMs) => periods.every(({ first }) => first.atMs <= endMs)));
}

/** Returns the customer's history with one more statement. */
export function withStatement(history: AddressHistory, statement: AddressStatement): AddressHistory {
  const known = history.periods.flatMap(({ first, last }) => [first, last]);
  return { ...history, periods: periodsOf([statement, ...known]) };
}

/** Returns the handover that ended the period in which a record falls. An undated record belongs to the present. */
export function handoverAfter(handoversMs: readonly number[], atMs: number): number | undefined {
  return atMs > UNDATED_AT_MS ? earliest(handoversMs.filter((untilMs) => atMs <= untilMs)) : undefined;
}

/** Returns the addresses that the person has now: of those not given up, the ones that were stated last. */
export function presentAddresses(person: readonly AddressHistory[]): string[] {
  const open = person
    .flatMap(({ periods }) => periods.at(-1) ?? [])
    .filter(({ address }) => address !== NO_ADDRESS && givenUpAtMs(person, address) === undefined);
  const latestMs = Math.max(...open.map(({ last }) => last.atMs));
  return open.filter(({ last }) => last.atMs === latestMs).map(({ address }) => address);
}

/**
 * Whether the person has had another address, and this one is known only from an account's sales. Earlier releases
 * stored a sale's contact as the buyer's own address, with the time of the sale.
 */
export function mayBeContact(person: readonly AddressHistory[], address: string): boolean {
  const isOnlyOnSales = person.every((history) =>
    periodsWith([history], address).every(({ first, last }) =>
      [first, last].every(({ atMs }) => history.accountSalesMs?.has(atMs)),
    ),
  );
  return (
    isOnlyOnSales &&
    person.some(({ periods }) => periods.some((period) => ![address, NO_ADDRESS].includes(period.address)))
  );
}

/**
 * A redaction is no change of address. Its replacement stands for the person's only address that no statement has.
 * @param given the person's identifiers
 */
export function withRedactedAddress(
  statements: readonly AddressStatement[],
  given: readonly string[],
): readonly AddressStatement[] {
  const [address, ...others] = new Set(
    given.filter((one) => statements.every((known) => known.address !== one)),
  );
  if (address === undefined || others.length > 0) return statements;
  return statements.map((one) => (one.address === REDACTED_EMAIL ? { ...one, address } : one));
}

/** Whether a linked customer first had the address after the period's end, and so may be its next owner. */
export function isTakenAfter({ address, end }: AddressPeriod, other: AddressHistory): boolean {
  return (
    end !== undefined &&
    address !== NO_ADDRESS &&
    (takenAtMs([other], address) ?? UNDATED_AT_MS) > changeTimeMs(end)
  );
}

/** Whether the address's holder got a sale or a statement that is dated after the period's end, but arrived before it. */
export function isUsedAfter({ address, first, end }: AddressPeriod, holder: AddressHistory): boolean {
  if (end === undefined) return false;
  const takings = periodsWith([holder], address).map((period) => period.first);
  const heldSinceMs = Math.min(...[first, ...takings].map(({ recordedAtMs }) => recordedAtMs));
  // The change is known only when both addresses have arrived.
  const knownSinceMs = Math.max(first.recordedAtMs, end.recordedAtMs);
  return [...holder.sales, ...takings].some(
    ({ atMs, recordedAtMs }) =>
      atMs > changeTimeMs(end) && heldSinceMs <= recordedAtMs && recordedAtMs < knownSinceMs,
  );
}

/**
 * Whether a customer id in the form of an address is one of the customer's own addresses. It is not if the profile has
 * had only others, because an import may have taken the id from a sale's contact.
 */
export function isIdOwnAddress(customerId: string, profileAddresses: readonly string[]): boolean {
  return profileAddresses.length === 0 || profileAddresses.includes(normalEmail(customerId));
}
