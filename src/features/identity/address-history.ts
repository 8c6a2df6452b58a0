/** Reads when customers had which email address. It reads whole streams, so callers make cheaper checks first. */

import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { countedAtMs } from '../../core/event-time.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { metadataOf } from '../../core/model/stored-json.js';
import {
  type AddressHistory,
  type AddressStatement,
  NO_ADDRESS,
  periodsOf,
  withRedactedAddress,
} from '../../core/shop/address-periods.js';
import { customer as customerAggregate } from '../../core/shop/customer.js';
import { DELETED_EMAIL } from '../../core/shop/customer-profile.js';
import { EMAIL_FIELD, earlierAddressKey } from '../../core/shop/profile/earlier-addresses.js';
import { timeKeyOf } from '../../core/shop/profile/facts.js';
import { STATING_EVENTS } from '../../core/shop/sales/report.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { emailSpellings } from '../../lib/network/email-spellings.js';
import type { CustomerIdentity } from './customer-identities.js';
import { EMAIL, isAddressId } from './identifiers.js';
import { addressIn } from './own-email-addresses.js';
import type { IdentityServices } from './services.js';
import { statedTimes } from './stated-times.js';

type Times = Omit<AddressStatement, 'address'>;

/** Returns a history for each of these known customers of one person. */
export function addressHistories(
  services: IdentityServices,
  customers: readonly CustomerIdentity[],
  context: CallContext,
): Promise<AddressHistory[]> {
  const given = customers
    .flatMap(({ identifiers, refusals }) => [...identifiers, ...refusals])
    .flatMap(({ kind, value }) => (kind === EMAIL ? value : []));
  return Promise.all(customers.map(({ customerId }) => historyOf(services, customerId, given, context)));
}

/** @param given the addresses that the person has given to `identify` */
async function historyOf(
  services: IdentityServices,
  customerId: string,
  given: readonly string[],
  context: CallContext,
): Promise<AddressHistory> {
  if (!services.model.aggregates.some(({ type }) => type === CUSTOMER)) return { periods: [], sales: [] };
  const changes: AddressStatement[] = [];
  const sales: Times[] = [];
  const accountSalesMs = new Set<number>();
  const standIns = new Set([isAddressId(customerId) ? normalEmail(customerId) : customerId]);
  let firstSale: Times | undefined;
  for await (const event of services.streams.events(customerId, customerAggregate, context)) {
    const times = { atMs: countedAtMs(event), recordedAtMs: event.recordedAtMs };
    const stored = addressIn(event);
    if (stored?.isStandIn) standIns.add(stored.address);
    else if (stored) changes.push({ address: stored.address, ...times });
    else if (isDeletion(event.data, times, changes)) changes.push({ address: NO_ADDRESS, ...times });
    if (event.type !== STATING_EVENTS.order && event.type !== STATING_EVENTS.payment) continue;
    if (times.atMs < (firstSale?.atMs ?? Number.POSITIVE_INFINITY)) firstSale = times;
    if (metadataOf(event).customerNumber) accountSalesMs.add(times.atMs);
    else sales.push(times);
  }
  const stated = await withStatedTimes(
    services,
    customerId,
    withRedactedAddress(changes, given),
    given,
    context,
  );
  // An address that is only the id, or has filled a gap, dates from the first sale. It replaces no stated address.
  const since = firstSale ?? { atMs: UNDATED_AT_MS, recordedAtMs: 0 };
  const unstated = [...standIns]
    .filter((address) => given.includes(address) && stated.every(({ atMs }) => since.atMs <= atMs))
    .map((address) => ({ address, ...since }));
  return { periods: periodsOf([...unstated, ...stated]), sales, accountSalesMs };
}

/** Whether a source has deleted the address. The deletion at a handover has no time of its own, and does not count. */
function isDeletion(data: unknown, { atMs }: Times, earlier: readonly AddressStatement[]): boolean {
  return (
    Object(data).email === DELETED_EMAIL && atMs > UNDATED_AT_MS && earlier.every((one) => one.atMs !== atMs)
  );
}

/** Dates each change by its statements, because its event may have the time of the registration. Adds late statements. */
async function withStatedTimes(
  { streams }: IdentityServices,
  customerId: string,
  changes: readonly AddressStatement[],
  given: readonly string[],
  context: CallContext,
): Promise<AddressStatement[]> {
  if (changes.length === 0) return [];
  const byEventTime = new Map<unknown, AddressStatement>(changes.map((change) => [change.atMs, change]));
  const keys = new Map(
    [...given, ...changes.map(({ address }) => address)].flatMap((one) =>
      emailSpellings(one).map((spelling) => [earlierAddressKey(spelling), one] as const),
    ),
  );
  const late: AddressStatement[] = [];
  const statements = new Map(changes.map((change): [AddressStatement, AddressStatement[]] => [change, []]));
  for await (const { data, recordedAtMs } of streams.events(customerId, statedTimes, context)) {
    for (const [key, address] of keys)
      if (data[key]) late.push({ address, atMs: data[key][1], recordedAtMs });
    const [eventAtMs, atMs = 0] = data[timeKeyOf(EMAIL_FIELD)] ?? [];
    const change = byEventTime.get(eventAtMs);
    if (change) statements.get(change)!.push({ address: change.address, atMs, recordedAtMs });
  }
  // An event that was written without a statement, as by an undated import, counts with its own time too.
  const dated = [...statements].flatMap(([change, own]) =>
    own[0]?.recordedAtMs === change.recordedAtMs ? own : [change, ...own],
  );
  return [...late, ...dated];
}
