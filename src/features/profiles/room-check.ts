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
import { type IdentityState, identity } from '../identity/aggregates.js';
import type { IdentityServices } from '../identity/services.js';
import { type FeatureCalls, InnerContext } from '../reserved-streams.js';
import type { StoredWrite, WriteCheck } from './checked-writes.js';
import type { ProfileWriter } from './profile-writer.js';
import { fieldWarning, overfullWarning, surplusWarnings } from './warnings.js';

/** @limit write Time that an appended tag, consent or trait waits for linked customers, to check the person's room. The append succeeds, and the node logs a warning. */
const LINKED_WAIT_MS_MAX = 500;

/** A shorter stream cannot have filled the part, so its state is not looked up. */
const REVISION_MIN: Record<BoundedPart, number> = {
  tags: CUSTOMER_STATE_LIMITS.tagsMax,
  consents: CUSTOMER_STATE_LIMITS.purposesMax,
  traits: 0,
};

/** @param local the store that has taken the write */
export function roomCheck(
  local: Pick<FeatureCalls, 'get'>,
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

  async function checkCustomer(written: StoredWrite, parts: readonly BoundedPart[], context: CallContext) {
    const mayBeFull = parts.some((part) => written.lastRevision >= REVISION_MIN[part]);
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
    // Most persons are one customer and its devices, and their appends must not wait for other partitions.
    if (own === undefined || own.links.every(({ isAnonymous }) => isAnonymous)) return [];
    const deadlineMs = Math.min(context.deadlineMs, clock.monotonicMs() + LINKED_WAIT_MS_MAX);
    const brief = new InnerContext({ principal: context.principal, deadlineMs });
    return overfullParts(await profiles.linkedProfiles(written.customerId, brief));
  }

  return {
    concerns: ({ type }) => isBuiltIn && GROWING_PARTS.has(type),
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

/** A tag is a value, so a warning does not name it. */
function pathsOf(fields: readonly WrittenField[]): string[] {
  return [...new Set(fields.map(({ part, name }) => (part === 'tags' ? part : `${part}.${name}`)))];
}
