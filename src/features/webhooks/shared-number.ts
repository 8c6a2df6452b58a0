/**
 * Handles a webhook with a number that somebody else has too: a relative's phone number, or a customer number that an
 * import has stored from a merely similar file.
 */
import type { CallContext } from '../../core/customer-store.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { customer as aggregate } from '../../core/shop/customer.js';
import { isSameName } from '../../core/shop/person-names.js';
import { isBillingName, RETRACTED_NAME } from '../../core/shop/profile/billing-names.js';
import {
  fieldOf,
  GIVEN,
  isAboutConsent,
  isAboutProfile,
} from '../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD } from '../../core/shop/profile/lists/list-row.js';
import type { NodeReportResult } from '../../core/shop/reports.js';
import { areConnected, contactIn, isLongNumber, NOBODY } from '../../core/shop/shared-numbers.js';
import { isProvider } from '../../core/shop/vendors.js';
import { idBesideLocalNumber } from '../../sources/person.js';
import type { NodePeople } from '../people/node-people.js';
import type { DeliveredAccount, DeliveredCustomer } from '../reports/delivered-customer.js';
import type { SalesParts } from '../reports/dependencies.js';
import { reportProfile } from '../reports/report-profile.js';
import type { DeliveryWarning, DeliveryWrite } from './vendors/delivery.js';

interface ProfileEvent {
  readonly type: string;
  readonly data: unknown;
  readonly metadata: Readonly<Record<string, unknown>>;
}

/** An account without an email address has its number as its id. It gets another if that is a stranger's local number. */
export async function besideLocalNumber(
  people: NodePeople,
  customer: DeliveredCustomer,
  context: CallContext,
): Promise<DeliveredCustomer> {
  const { account, customerId } = customer;
  if (account === undefined || customerId !== account.number.number) return customer;
  const { vendor, shop } = account.number;
  if (isProvider(vendor)) return customer;
  const holderId = await people.holderOf(account.identifier, context);
  if (holderId === customerId) return customer;
  const beside = { ...customer, customerId: idBesideLocalNumber(vendor, shop, customerId) };
  if (holderId === beside.customerId || (await people.holderOf(beside.customerId, context)) !== undefined)
    return beside;
  const events = await eventsOf(people, [customerId], context);
  const has = (field: string) => events.some(({ metadata }) => metadata[field] === customerId);
  return has('localNumber') && !has('customerNumber') && !namesOwner(events, account) ? beside : customer;
}

/**
 * Warns if a stored profile has met a list's row with which it shares only the number. If the row's consents would now
 * reach a stranger, this withdraws them. It reads nothing unless the profile has differed from the stored one.
 */
export async function checkSharedNumber(
  parts: SalesParts,
  { customer: { account }, source, statement }: Extract<DeliveryWrite, { kind: 'profile' }>,
  { customerId, events: written, warnings }: NodeReportResult,
  context: CallContext,
): Promise<DeliveryWarning[]> {
  if (!account?.owner?.name || customerId === '' || isProvider(source)) return [];
  const { number } = account.number;
  const changed = contactIn(
    written.filter(({ type }) => type !== 'registered').filter(isAboutProfile),
    NOBODY,
  );
  const isRedirected = !isLongNumber(number) && (changed.email !== '' || changed.phone !== '');
  const isOutdated = !isLongNumber(number) && warnings.some(({ code }) => code === 'outdated');
  if (changed.name === '' && !isRedirected && !isOutdated) return [];
  const events = await eventsOf(parts.people, await parts.people.customersOf(customerId, context), context);
  const isListed = ({ metadata }: ProfileEvent) =>
    LIST_FIELD in metadata && metadata.source === source && metadata.customerNumber === number;
  if (contactIn(events.filter(isListed).filter(isAboutProfile), NOBODY).name === '') return [];
  const own = written.map(({ type }) => events.findLast((event) => event.type === type && !isListed(event)));
  // The name on a sale is left out, because this very webhook may have brought it.
  const earlier = events.filter((event) => !own.includes(event) && !isBillingName(event));
  if (namesOwner(earlier, account)) return [];
  const answers = new Map(
    events.filter(isAboutConsent).map((event) => [String(fieldOf(event, 'purpose')), event]),
  );
  for (const { purpose, isGiven } of statement.consents) if (isGiven) answers.delete(purpose);
  const consents = [...answers]
    .filter(([, event]) => isRedirected && event.type === GIVEN && isListed(event))
    .map(([purpose]) => ({ purpose, isGiven: false }));
  if (consents.length > 0) {
    const withdrawal = { profile: {}, consents, asOfMs: statement.asOfMs, isDated: true };
    await reportProfile(
      parts,
      { source, statement: withdrawal },
      { customerId, identifiers: [], isPassive: true },
      context,
    );
  }
  const message =
    `The customer ${customerId} has this number from a list, with another name and address. ` +
    (consents.length > 0 ? "That list's consents are withdrawn. " : '') +
    'If they are two people, save its events, remove it, and import each file with its own --source and --on-removed restore.';
  return [{ code: 'only-number-shared', message }];
}

/**
 * Warns at a buyer's first order if a phone number links them to a customer with a different name. The link stays,
 * because a deletion request with that number must reach every order that has nothing else.
 */
export async function checkSharedPhone(
  people: NodePeople,
  { importedId, customerId }: DeliveredCustomer,
  context: CallContext,
): Promise<DeliveryWarning[]> {
  if (importedId === undefined || customerId === undefined) return [];
  const namesOf = async (id: string) =>
    (await eventsOf(people, [id], context))
      .filter(isAboutProfile)
      .map((event) => contactIn([event], NOBODY).name)
      .filter((name) => name !== '' && name !== RETRACTED_NAME);
  // Each order stores its billing name.
  const [name, ...later] = await namesOf(customerId);
  if (name === undefined || later.length > 0) return [];
  const linked = await Promise.all((await people.customersOf(customerId, context)).map(namesOf));
  if (linked.every((names) => names.length === 0 || names.some((other) => isSameName(name, other))))
    return [];
  const message =
    `A phone number links the buyer to a customer with a different name; see \`ringfold person ${customerId}\`. ` +
    'If they are two people, separate them with `ringfold unlink`.';
  return [{ code: 'only-phone-shared', message }];
}

function namesOwner(events: readonly ProfileEvent[], { owner = NOBODY, number }: DeliveredAccount): boolean {
  return events.some(
    (event) => isAboutProfile(event) && areConnected(contactIn([event], NOBODY), owner, number.number),
  );
}

async function eventsOf(
  { services: { streams, model } }: NodePeople,
  customerIds: readonly string[],
  context: CallContext,
): Promise<ProfileEvent[]> {
  const events: ProfileEvent[] = [];
  if (!model.aggregates.some(({ type }) => type === aggregate.type)) return events;
  for (const customerId of customerIds)
    for await (const event of streams.events(customerId, aggregate, context))
      if (events.length === 0 || isAboutProfile(event) || isAboutConsent(event))
        events.push({ type: event.type, data: event.data, metadata: metadataOf(event) });
  return events;
}
