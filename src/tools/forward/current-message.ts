import type { CallOptions, Client, RecordedEvent } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { valueAt } from '../../core/model/json-value.js';
import { WITHDRAWAL_EVENT } from '../../core/reserved-names.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { contactIn } from '../../core/shop/person-contact.js';
import { ENTERING_TYPES, type Selection } from './event-selection.js';
import { type Contact, eventMessage, type Message } from './messages.js';

/**
 * Builds a message from what is stored now, because an event can wait for days and be redacted meanwhile.
 * Returns undefined if the event was removed, or if its person has left the segment again.
 */
export async function currentMessage(
  client: Client,
  {
    key,
    event,
    segment,
    isBackfillImplied,
    imported,
  }: Selection & { key: string; event: RecordedEvent; imported?: boolean | undefined },
  options: CallOptions,
): Promise<Message | undefined> {
  // When two members become one person, one of the customers leaves, but the address stays on the list.
  const mayHaveMerged = isBackfillImplied && event.type === 'backfill-left';
  if (mayHaveMerged && (await client.segments.member(segment!, event.customerId, options))) return undefined;
  if (event.imported && !imported && (await isOverriddenWithdrawal(client, event, options))) return undefined;
  const [stored, contact] = await Promise.all([
    readAgain(client, event, options),
    segment !== undefined && ENTERING_TYPES.includes(event.type)
      ? client.segments.member(segment, event.customerId, options)
      : contactOf(client, event.customerId, options),
  ]);
  return stored && contact && eventMessage(key, stored, contact);
}

/** A receiver would unsubscribe a customer who has agreed since, and no consent would follow. */
async function isOverriddenWithdrawal(client: Client, event: RecordedEvent, options: CallOptions) {
  if (event.aggregate !== CUSTOMER || event.type !== WITHDRAWAL_EVENT) return false;
  const customer = await client.get(event.customerId, options);
  const consent = Object(valueAt(customer, ['state', 'consents', String(Object(event.data).purpose)]));
  return consent.givenAtMs !== undefined && consent.withdrawnAtMs === undefined;
}

async function readAgain(client: Client, event: RecordedEvent, options: CallOptions) {
  const { customerId, aggregate, revision, appendId } = event;
  const range = { aggregate, fromRevision: revision, toRevision: revision };
  let found: RecordedEvent | undefined;
  for await (const stored of client.read(customerId, { ...options, ...range }))
    if (stored.appendId === appendId) found = stored;
  return found;
}

async function contactOf(client: Client, customerId: string, options: CallOptions): Promise<Contact> {
  const person = await client.person<Partial<CustomerState> | null>(customerId, options);
  const customers = person?.customers ?? [];
  // A model can replace the built-in customer with one that is not merged, or has no profile.
  const state = person?.state ?? customers.find((one) => one.customerId === customerId)?.state;
  const customerIds = customers.map((one) => one.customerId);
  return {
    personId: person?.id ?? customerId,
    customerIds,
    ...contactIn(state, customers),
    traits: state?.profile?.traits,
  };
}
