/**
 * Redacts a removed person from other customers' identities. They keep its id after an unlink, and its identifiers
 * after a refusal.
 */

import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import type { Identifier } from '../../core/shop/people.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { findAll } from '../base/reserved-streams.js';
import { identity, linksIndex, refusalsIndex } from './aggregates.js';
import { areLinked } from './customer-identities.js';
import { spellingsOf } from './hidden-customer-ids.js';
import { CUSTOMER_ID, EMAIL, nameOf } from './identifiers.js';
import type { IdentityServices } from './services.js';

const SEARCHES_AT_ONCE_MAX = 64;

/** Returns the customers whose identities may mention one of these customer ids or identifiers. */
export async function findMentions(
  services: IdentityServices,
  names: readonly Identifier[],
  context: CallContext,
): Promise<string[]> {
  const searches = new Semaphore(SEARCHES_AT_ONCE_MAX);
  const spelled = names.flatMap((name) =>
    name.kind === EMAIL ? spellingsOf(name).map((value) => ({ kind: EMAIL, value })) : name,
  );
  const found = await Promise.all(
    spelled.map((name) => searches.run(() => findInIndex(services, name, context))),
  );
  return [...new Set(found.flat())];
}

async function findInIndex(
  { streams }: IdentityServices,
  { kind, value }: Identifier,
  context: CallContext,
): Promise<string[]> {
  const { name } = kind === CUSTOMER_ID ? linksIndex : refusalsIndex;
  const customerIds: string[] = [];
  for await (const { customerId } of findAll(
    streams.calls,
    name,
    { equals: customerHash('', value) },
    context,
  ))
    customerIds.push(customerId);
  return customerIds;
}

/** @param names as `nameOf` writes them */
export async function redactMentions(
  { streams, identities }: IdentityServices,
  customerId: string,
  names: ReadonlySet<string>,
  context: CallContext,
): Promise<void> {
  // Mentions of a currently linked customer stay, because the person may have come back and been linked again.
  const isLinkedTo = async (otherId: string) =>
    areLinked(await identities.read(customerId, context), await identities.read(otherId, context));
  const mentions: { revision: number; field: string }[] = [];
  try {
    for await (const { type, revision, data } of streams.events(customerId, identity, context)) {
      // An address that the customer has passed on is a part of its own history.
      const isRefusal = type === 'refused' && data.reason !== 'address-passed-on';
      if (isRefusal && names.has(nameOf(data))) mentions.push({ revision, field: 'value' });
      if (!('customerId' in data) || !names.has(nameOf({ kind: CUSTOMER_ID, value: data.customerId })))
        continue;
      if (await isLinkedTo(data.customerId)) continue;
      mentions.push({ revision, field: 'customerId' });
      if ('evidence' in data && data.evidence) mentions.push({ revision, field: 'evidence' });
    }
    // Redact the first mention last, because a retry needs it to find this customer.
    for (const { revision, field } of mentions.reverse())
      await streams.redact(customerId, identity, revision, field, context);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'CUSTOMER_REMOVED') throw thrown;
  }
}
