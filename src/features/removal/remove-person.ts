import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import type { Identifier, RemovePersonRequest, RemovePersonResult } from '../../core/shop/people.js';
import { accountNameOf } from '../../core/shop/vendor-customer-numbers.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { waitingForIndexes } from '../base/patient-calls.js';
import { ReservedStreams } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { ANONYMOUS, CUSTOMER_ID, isJunk, PHONE } from '../identity/identifiers.js';
import { conflictsOf, inOrder, isKnown, linksOf } from '../identity/person-graph.js';
import { storePresumedLinks } from '../identity/presumed-links.js';
import { profileIdentifiers } from '../identity/profile-identifiers.js';
import { findMentions, redactMentions } from '../identity/redact-mentions.js';
import { recordIdentifier, salesToSuppress, withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { customersOfNumber, identifierOf, numbersOf } from '../identity/vendor-number-lookup.js';
import { readPerson, storedPerson } from '../person-reads/person-reading.js';
import { checkOwnAddress } from './check-own-address.js';
import { checkRelated } from './check-related.js';
import { RemovalRecord } from './removal-record.js';
import { recordScope, storedWithdrawals } from './removal-scope.js';
import { keepVendorDeletions } from './vendor-deletions.js';

const STEPS_AT_ONCE_MAX = 64;

/** Finishes the moves of a person's sales. Returns the ids of its entries that belong to others, but cannot move. */
export type SettleSales = (
  person: readonly CustomerIdentity[],
  context: CallContext,
) => Promise<ReadonlySet<string>>;

/**
 * Suppresses a person's ids and identifiers, then removes its customers, and then redacts what others say of it. A repeat
 * finishes what a failure has left: docs/internals/decisions/0053-removal-guards.md.
 */
export async function removePerson(
  shared: IdentityServices,
  request: RemovePersonRequest,
  settleSales: SettleSales | undefined,
  context: CallContext,
): Promise<RemovePersonResult> {
  // Clients do not repeat a removal by themselves, so it must not fail for an index that lags.
  const streams = new ReservedStreams(waitingForIndexes(shared.streams.calls, shared.clock), shared.random);
  const services = { ...shared, streams };
  const { claims, hiddenIds, clock } = services;
  const list = async (customerId: string) => (await storedPerson(services, customerId, context)).walked;
  await hiddenIds.loadOrCreate(context);
  const presumed = await readPerson(services, request.customerId, context);
  const listed = presumed.customers;
  const lastId = inOrder(listed)[0]!.customerId;
  const record = new RemovalRecord(services, lastId, context);
  const isRepeat = await record.load();
  checkExpected(listed, request, isRepeat);
  if (request.email && !isRepeat) await checkOwnAddress(services, listed, request.email, context);
  const related = await checkRelated(services, listed, request, context);
  const foreignIds = await settleSales?.(listed, context);
  // Settling may have linked an imported customer.
  if (foreignIds !== undefined)
    checkExpected((await readPerson(services, request.customerId, context)).customers, request, isRepeat);
  // Store the presumed links first, because suppression would end them, and a retry must still find every customer.
  await storePresumedLinks(services, presumed, context);

  const ownNames = await forEach(listed, (customer) => namesOf(services, customer, listed, context));
  const names = ownNames.flat();
  const suppression = { atMs: clock.nowMs(), recordId: record.id };
  await forEach(names, (name) => claims.suppress(name, suppression, context));
  // List the customers again, because tracking may have added some just before the suppression took effect.
  const person = await list(lastId);
  checkExpected(person, request, isRepeat);
  const { atMs } = suppression;
  await suppressSales(services, person, foreignIds, atMs, context);
  const withdrawals = await storedWithdrawals(services, person, context);
  for (const [at, customer] of listed.entries()) {
    if (!isKnown(customer)) continue;
    await recordScope(services, customer.customerId, { person, names: ownNames[at]!, atMs }, context);
    await keepVendorDeletions(services, customer, context);
    // A phone number or a device may be shared with somebody who has not withdrawn.
    const personal = ownNames[at]!.filter(({ kind }) => kind !== PHONE && kind !== ANONYMOUS);
    if (withdrawals.length > 0)
      await forEach(personal, (name) => claims.keepWithdrawals(name, withdrawals, context));
  }
  const claimIds = person.flatMap(({ identifiers }) => identifiers.flatMap((one) => hiddenIds.of(one)));
  // Find former partners in the person's own events, because the index of links keeps only a customer's latest keys.
  const partnerIds = (
    await forEach(person, (customer) => formerPartnersOf(services, customer, person, context))
  ).flat();
  await record.add(names, [...new Set([...claimIds, ...partnerIds])]);

  const removed = await removeCustomers(services, person, context);
  const earlierRecords = await mergeEarlierRecords(services, record, context);
  await eraseMentions(services, record, context);
  for (const one of [...earlierRecords, record]) await one.remove();

  const customerIds = new Set([request.customerId, ...person.map(({ customerId }) => customerId)]);
  return {
    customerIds: [...customerIds],
    otherIds: [...record.customerIds, ...record.otherIds].filter((id) => !customerIds.has(id)),
    ...removed,
    ...related,
  };
}

/** Suppresses the person's sales. It reads one customer's sales at a time, to bound the memory. */
async function suppressSales(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  foreignIds: ReadonlySet<string> | undefined,
  atMs: number,
  context: CallContext,
): Promise<void> {
  for (const customer of await withCustomerEvents(services, person, context)) {
    const names = await salesToSuppress(services, customer.customerId, foreignIds, context);
    await forEach(names, (sale) => services.claims.suppress(sale, { atMs }, context));
    await recordScope(services, customer.customerId, { person: [], names, atMs }, context);
  }
}

/** Removes the most distant customers first, so that a retry can still reach all remaining ones from the first. */
async function removeCustomers(
  { claims, streams }: IdentityServices,
  [first, ...others]: readonly CustomerIdentity[],
  context: CallContext,
) {
  const counts = { removedStreams: 0, removedValues: 0 };
  const remove = async (customer: CustomerIdentity) => {
    await claims.erase(customer, context);
    const { removedStreams, removedValues } = await streams.calls.remove(
      { customerId: customer.customerId },
      context,
    );
    counts.removedStreams += removedStreams;
    counts.removedValues += removedValues;
  };
  await forEach(
    others.filter((customer) => !isKnown(customer)),
    remove,
  );
  for (const customer of [...others.filter(isKnown).reverse(), first!]) await remove(customer);
  return counts;
}

/**
 * Adds the records of earlier attempts to this one, and returns them. A link that is made after an interruption can
 * give the person another id, and so a second record.
 */
async function mergeEarlierRecords(
  services: IdentityServices,
  record: RemovalRecord,
  context: CallContext,
): Promise<RemovalRecord[]> {
  const candidates = record.customerIds
    .map((customerId) => new RemovalRecord(services, customerId, context))
    .filter(({ id }) => id !== record.id);
  const exists = await forEach(candidates, (one) => one.load());
  const earlier = candidates.filter((_, at) => exists[at]);
  for (const { id, names, otherIds } of earlier) await record.add([...names.values()], [...otherIds, id]);
  return earlier;
}

async function eraseMentions(
  services: IdentityServices,
  record: RemovalRecord,
  context: CallContext,
): Promise<void> {
  const found = await findMentions(services, [...record.names.values()], context);
  const names = new Set(record.names.keys());
  await record.add([], found);
  const otherIds = [...record.otherIds].filter((id) => !id.startsWith(HIDDEN_ID_PREFIX));
  await forEach(otherIds, (customerId) => redactMentions(services, customerId, names, context));
}

async function formerPartnersOf(
  { streams }: IdentityServices,
  { customerId }: CustomerIdentity,
  person: readonly CustomerIdentity[],
  context: CallContext,
): Promise<string[]> {
  const ids: string[] = [];
  for await (const { type, data } of streams.events(customerId, identity, context))
    if (type === 'linked' && !person.some((customer) => customer.customerId === data.customerId))
      ids.push(data.customerId);
  return ids;
}

export function forEach<Item, Result>(
  items: readonly Item[],
  step: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const steps = new Semaphore(STEPS_AT_ONCE_MAX);
  return Promise.all(items.map((item) => steps.run(() => step(item))));
}

/**
 * @param isRepeat an earlier attempt may have removed some of the expected customers
 * @throws REVISION_CONFLICT
 */
function checkExpected(
  all: readonly CustomerIdentity[],
  request: RemovePersonRequest,
  isRepeat: boolean,
): void {
  const person = `the person of customer ${JSON.stringify(request.customerId)}`;
  const [conflict] = conflictsOf(all, linksOf(all));
  if (conflict !== undefined)
    throw new RingfoldError('REVISION_CONFLICT', `${person} was not removed, because ${conflict}`);
  const expected = new Set(request.expectedCustomerIds);
  const identifiers = all.reduce((sum, customer) => sum + customer.identifiers.length, 0);
  const hasMore =
    identifiers > request.expectedIdentifiers || all.some(({ customerId }) => !expected.has(customerId));
  const hasLess = identifiers < request.expectedIdentifiers || all.length < expected.size;
  if (!hasMore && (isRepeat || !hasLess)) return;
  const message = `${person} has changed since it was listed: check its customers and identifiers, and remove it again`;
  throw new RingfoldError('REVISION_CONFLICT', message);
}

/**
 * Everything by which a file or a tracked message could name the customer.
 * @param person if given, a name that belongs to somebody else is left out
 */
export async function namesOf(
  services: IdentityServices,
  customer: CustomerIdentity,
  person: readonly CustomerIdentity[] | undefined,
  context: CallContext,
) {
  const { customerId, identifiers } = customer;
  const names: Identifier[] = [{ kind: CUSTOMER_ID, value: customerId }, ...identifiers];
  if (!isKnown(customer)) return names;
  const stored = [
    ...(await profileIdentifiers(services, customerId, context)),
    ...(await importedNumbers(services, customerId, context)),
  ];
  if (person === undefined) return [...names, ...stored];
  for (const identifier of stored) {
    const holder = await services.addresses.holder(identifier, context);
    if (holder === undefined || person.some((one) => one.customerId === holder.customerId))
      names.push(identifier);
  }
  return names;
}

/**
 * Returns the imported vendor numbers that are proven to be the customer's. A number known only from a sale may belong
 * to somebody who gave the customer's address as a contact.
 */
async function importedNumbers(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<Identifier[]> {
  const names: Identifier[] = [];
  for (const number of await numbersOf(services, customerId, context)) {
    if (
      number.origin === 'list' ||
      (await customersOfNumber(services, number, context)).customerIds.includes(customerId)
    )
      names.push(identifierOf(number) ?? recordIdentifier(accountNameOf(number, number.atMs)));
  }
  return names.filter((name) => !isJunk(name));
}
