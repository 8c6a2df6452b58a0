import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Identifier, RemovePersonRequest, RemovePersonResult } from '../../core/people.js';
import { Semaphore } from '../../lib/semaphore.js';
import { identity } from './aggregates.js';
import { CUSTOMER_ID, isJunk, normalized } from './identifiers.js';
import type { Member } from './members.js';
import type { IdentityParts } from './parts.js';
import { conflictsOf, isKnown, linksOf } from './person-graph.js';

const STEPS_AT_ONCE_MAX = 64;
const PROFILE_EVENTS = ['registered', 'email-changed', 'phone-changed'];

/**
 * Suppresses a person's ids and identifiers, then removes its customers. The named customer goes last, and each other
 * one before the customer that leads to it, so that a repeat finds whatever a failure has left.
 */
export async function removePerson(
  parts: IdentityParts,
  request: RemovePersonRequest,
  context: CallContext,
): Promise<RemovePersonResult> {
  const { claims, streams, hiddenIds, clock } = parts;
  await hiddenIds.loadOrCreate(context);
  const steps = new Semaphore(STEPS_AT_ONCE_MAX);
  const forEach = <Item, Result>(items: readonly Item[], step: (item: Item) => Promise<Result>) =>
    Promise.all(items.map((item) => steps.run(() => step(item))));

  const listed = await expectedMembers(parts, request, context);
  const names = await forEach(listed, (member) => namesOf(parts, member, listed, context));
  const atMs = clock.nowMs();
  await forEach(names.flat(), (identifier) => claims.suppress(identifier, atMs, context));
  // From here on tracking adds nothing to the person, but it may have until a moment ago.
  const [named, ...others] = await expectedMembers(parts, request, context);

  const result = {
    customerIds: [] as string[],
    otherIds: [] as string[],
    removedStreams: 0,
    removedValues: 0,
  };
  const ids = new Set(request.expectedCustomerIds);
  const partners = new Set((await forEach([...ids], (id) => everLinkedTo(parts, id, context))).flat());
  result.otherIds.push(...[...partners].filter((id) => !ids.has(id)));
  await forEach(result.otherIds, (partnerId) => redactMentions(parts, partnerId, ids, context));
  const remove = async (member: Member) => {
    const { customerId } = member;
    result.otherIds.push(...(await claims.erase(member, context)));
    const { removedStreams, removedValues } = await streams.calls.remove({ customerId }, context);
    result.customerIds.unshift(customerId);
    result.removedStreams += removedStreams;
    result.removedValues += removedValues;
  };
  await forEach(
    others.filter((member) => !isKnown(member)),
    remove,
  );
  for (const member of [...others.filter(isKnown).reverse(), named!]) await remove(member);
  return result;
}

/** @throws REVISION_CONFLICT */
async function expectedMembers(
  { members }: IdentityParts,
  request: RemovePersonRequest,
  context: CallContext,
) {
  const all = await members.walk(await members.read(request.customerId, context), context);
  const person = `the person of customer ${JSON.stringify(request.customerId)}`;
  const [conflict] = conflictsOf(all, linksOf(all));
  if (conflict !== undefined)
    throw new RingfoldError('REVISION_CONFLICT', `${person} was not removed, because ${conflict}`);
  const expected = new Set(request.expectedCustomerIds);
  const identifiers = all.reduce((sum, member) => sum + member.identifiers.length, 0);
  const isExpected = all.length === expected.size && all.every(({ customerId }) => expected.has(customerId));
  if (isExpected && identifiers === request.expectedIdentifiers) return all;
  const message = `${person} has changed since it was listed: check its customers and identifiers, and remove it again`;
  throw new RingfoldError('REVISION_CONFLICT', message);
}

/** Everything by which a file or a tracked message could name the customer, unless it belongs to somebody else. */
async function namesOf(
  parts: IdentityParts,
  member: Member,
  person: readonly Member[],
  context: CallContext,
) {
  const { customerId, identifiers } = member;
  const names: Identifier[] = [{ kind: CUSTOMER_ID, value: customerId }, ...identifiers];
  if (!isKnown(member)) return names;
  for (const identifier of await profileIdentifiers(parts, customerId, context)) {
    const holder = await parts.claims.holder(identifier, context);
    if (holder === undefined || person.some((one) => one.customerId === holder.customerId))
      names.push(identifier);
  }
  return names;
}

/** A customer that was never identified has its addresses and numbers only in its events, or as its id. */
async function profileIdentifiers(parts: IdentityParts, customerId: string, context: CallContext) {
  const found = new Map<string, Identifier>();
  const add = (kind: string, value: unknown) => {
    const identifier = typeof value === 'string' ? normalized({ kind, value }) : undefined;
    if (identifier !== undefined && !isJunk(identifier)) found.set(`${kind} ${identifier.value}`, identifier);
  };
  add(customerId.startsWith('+') ? 'phone' : 'email', customerId);
  for await (const { type, data } of parts.streams.events(customerId, 'customer', context)) {
    if (!PROFILE_EVENTS.includes(type)) continue;
    add('email', data.email);
    add('phone', data.phone);
  }
  return [...found.values()];
}

async function everLinkedTo(
  parts: IdentityParts,
  customerId: string,
  context: CallContext,
): Promise<string[]> {
  const ids: string[] = [];
  for await (const { type, data } of parts.streams.events(customerId, identity.type, context))
    if (type === 'linked') ids.push(data.customerId);
  return ids;
}

/** A customer that was unlinked from the person still has the person's id, and the evidence, in its events. */
async function redactMentions(
  parts: IdentityParts,
  customerId: string,
  ids: ReadonlySet<string>,
  context: CallContext,
) {
  const mentions = [];
  for await (const event of parts.streams.events(customerId, identity.type, context))
    if (ids.has(event.data.customerId)) mentions.push(event);
  for (const { revision, data } of mentions) {
    // The id goes last, because a repeat finds the event by it.
    for (const field of data.evidence ? ['evidence', 'customerId'] : ['customerId'])
      await parts.streams.redact(customerId, identity, revision, field, context);
  }
}
