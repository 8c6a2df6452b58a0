/** Warns the caller of a plain write whose tags, consents or traits have found no room in the customer or its person. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import {
  type BoundedPart,
  CUSTOMER_STATE_LIMITS,
  type CustomerState,
} from '../../core/shop/customer-state.js';
import {
  GROWING_PARTS,
  isLeftOut,
  mayBeRestored,
  overfullParts,
  type WrittenField,
  writtenFields,
} from '../../core/shop/profile/full-state.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type FeatureCalls, InnerContext } from '../base/reserved-streams.js';
import { type IdentityState, identity } from '../identity/aggregates.js';
import type { IdentityServices } from '../identity/services.js';
import type { StoredWrite, WriteCheck } from './checked-writes.js';
import type { ProfileWriter } from './profile-writer.js';
import { fieldWarning, overfullWarning, surplusWarnings } from './warnings.js';

/**
 * Time that an appended tag, consent or trait waits for linked customers, to check the person's room. Past this limit,
 * the append succeeds, and the node logs a warning.
 */
const LINKED_WAIT_MS_MAX = 500;

/** So many events always fit an empty part. One event can fill the traits. */
const EVENTS_THAT_FIT: Record<BoundedPart, number> = {
  tags: Math.min(CUSTOMER_STATE_LIMITS.tagsMax, CUSTOMER_STATE_LIMITS.removedTagsMax),
  consents: CUSTOMER_STATE_LIMITS.purposesMax,
  traits: 0,
};

/** Returns a stream's cached state and the number of events after it, or undefined if that is not known at once. */
export type PeekState = (
  customerId: string,
  aggregateType: string,
) => { state: Uint8Array | undefined; laterEventCount: number } | undefined;

/** @param local the store that has taken the write */
export function roomCheck(
  local: Pick<FeatureCalls, 'get'>,
  peek: PeekState,
  profiles: ProfileWriter,
  { model, clock, drops }: IdentityServices,
): WriteCheck {
  const isBuiltIn = model.aggregates.some((one) => one.type === CUSTOMER && hasBuiltInFields(one));

  async function stateAfter<State>(written: StoredWrite, aggregateType: string, context: CallContext) {
    const { customerId, sessionToken } = written;
    const found = await local.get(
      { customerId, aggregateType, consistency: 'session', sessionToken },
      context,
    );
    return found.status === 'found' ? (parseJsonBytes(found.state) as State) : undefined;
  }

  function hasRoom(customerId: string, lastRevision: number, part: BoundedPart | undefined): boolean {
    if (part === undefined || lastRevision < EVENTS_THAT_FIT[part]) return true;
    const cached = part === 'traits' ? undefined : peek(customerId, CUSTOMER);
    if (cached?.state === undefined) return false;
    const { tags, consents, changedAtMs } = parseJsonBytes(cached.state) as CustomerState;
    const { untagged = {}, leftOut } = changedAtMs;
    const count =
      part === 'tags' ? Math.max(tags.length, Object.keys(untagged).length) : Object.keys(consents).length;
    return leftOut?.[part] === undefined && count + cached.laterEventCount < EVENTS_THAT_FIT[part];
  }

  async function checkCustomer(written: StoredWrite, parts: readonly BoundedPart[], context: CallContext) {
    const mayBeFull = parts.some((part) => written.lastRevision >= EVENTS_THAT_FIT[part]);
    const state = mayBeFull ? await stateAfter<CustomerState>(written, CUSTOMER, context) : undefined;
    if (state === undefined) return { leftOut: [], restored: [] };
    const fields = writtenFields(written.events.map((one) => ({ ...one, data: parseJsonBytes(one.data) })));
    return {
      leftOut: fields.filter((field) => isLeftOut(state, field)),
      restored: fields.filter((field) => mayBeRestored(state, field)),
    };
  }

  async function checkPerson(written: StoredWrite, context: CallContext): Promise<BoundedPart[]> {
    const own = await stateAfter<IdentityState>(written, identity.type, context);
    if (isAlone(own?.links ?? [])) return [];
    const deadlineMs = Math.min(context.deadlineMs, clock.monotonicMs() + LINKED_WAIT_MS_MAX);
    const brief = new InnerContext({ principal: context.principal, deadlineMs });
    return overfullParts(await profiles.linkedProfiles(written.customerId, brief));
  }

  return {
    concerns: ({ type }) => isBuiltIn && GROWING_PARTS.has(type),
    passesAtOnce: (customerId, events, { lastRevision }) =>
      events.every(({ type }) => hasRoom(customerId, lastRevision, GROWING_PARTS.get(type))) &&
      isAlone(peekLinks(peek, customerId)),
    failure:
      'an appended tag, consent or trait is stored, but it is unknown whether the state had room for it',
    async run(written, context) {
      if (written.lastRevision < written.firstRevision) return [];
      const parts = written.events.flatMap(({ type }) => GROWING_PARTS.get(type) ?? []);
      const { leftOut, restored } = await checkCustomer(written, parts, context);
      const ofPerson = leftOut.length > 0 ? [] : await checkPerson(written, context);
      const overfull = ofPerson.filter((part) => parts.includes(part));
      if (!written.repeated)
        for (const part of new Set([...leftOut.map(({ part }) => part), ...overfull])) drops.record(part);
      return [
        ...surplusWarnings(pathsOf(leftOut)),
        ...overfull.map(overfullWarning),
        ...fieldWarning('maybe-removed', pathsOf(restored)),
      ];
    },
  };
}

/** Returns the customer's links, or undefined if they are not known at once. */
export function peekLinks(peek: PeekState, customerId: string): IdentityState['links'] | undefined {
  const cached = peek(customerId, identity.type);
  if (cached?.laterEventCount !== 0) return undefined;
  return cached.state === undefined ? [] : (parseJsonBytes(cached.state) as IdentityState).links;
}

/** Most persons are one customer and its devices, and their appends must not wait for other partitions. */
function isAlone(links: IdentityState['links'] | undefined): boolean {
  return links?.every(({ isAnonymous }) => isAnonymous) === true;
}

/** A tag is a value, so a warning does not name it. */
function pathsOf(fields: readonly WrittenField[]): string[] {
  return [...new Set(fields.map(({ part, name }) => (part === 'tags' ? part : `${part}.${name}`)))];
}
