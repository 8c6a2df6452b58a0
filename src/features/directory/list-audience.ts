import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Reading } from '../base/reading/reading.js';
import { presumedKind } from '../identity/customer-identities.js';
import { type Predicate, parsePredicate } from '../segments/predicate.js';
import type { CallerParts, DirectoryParts, IdSource } from './dependencies.js';
import { readRow } from './person-row.js';

/** The persons that a list covers: everybody, or the members of a segment. */
export interface Audience {
  /** Lists with the same key share a count. */
  readonly key: string;
  readonly ids: IdSource;
  /** The segment's condition, whose consents decide which addresses are listed. */
  readonly predicate?: Predicate | undefined;
  /** Whether a person who was counted earlier is still in the audience. */
  has(personId: string, reading: Reading): boolean | Promise<boolean>;
}

export function everybody({ uncheckedCalls, scan }: DirectoryParts): Audience {
  const listed: IdSource = async (pageToken, context) => {
    const all = { index: undefined, keys: {}, limit: LIMITS.pageItemsMax, isDescending: false };
    const { customers, nextPageToken } = await uncheckedCalls().find({ ...all, pageToken }, context);
    return { ids: customers.map(({ customerId }) => customerId), nextPageToken };
  };
  return { key: '', ids: scan?.source ?? listed, has: () => true };
}

/** @throws unless the caller may use the segment; UNAVAILABLE while it is being built */
export async function membersOf(
  { calls, uncheckedCalls, model }: CallerParts,
  name: string,
  caller: CallContext,
): Promise<Audience> {
  const [segment] = await calls.listSegments({ name }, caller);
  const { version, definedAtMs, status, builtPercent, condition } = segment!;
  if (status === 'building')
    throw new RingfoldError(
      'UNAVAILABLE',
      `segment '${name}' is still being built (${builtPercent} %); try again`,
      { details: { isBeingBuilt: true, progress: `${builtPercent} %` } },
    );
  const isMember = async (customerId: string, reading: Reading) =>
    (await calls.explainSegment({ name, customerId }, reading)).reason?.holds ?? false;
  return {
    // The key includes the time, because a segment that is deleted and defined again may have the same version.
    key: `${name} ${version} ${definedAtMs}`,
    // A failed segment lists nobody: the calls below say why.
    predicate: status === 'failed' ? undefined : parsePredicate(condition, model),
    async ids(pageToken, context) {
      const request = { name, limit: LIMITS.pageItemsMax, pageToken };
      const { members, nextPageToken } = await uncheckedCalls().listSegmentMembers(request, context);
      return { ids: members.map(({ personId }) => personId), nextPageToken };
    },
    // Evaluate the condition again, so that an export omits a person who has just withdrawn consent.
    async has(personId, reading) {
      if (await isMember(personId, reading)) return true;
      // The list follows presumed links and segments do not, so the member may be another of the person's customers.
      const row = await readRow(uncheckedCalls(), personId, reading);
      for (const id of row?.customerIds ?? [])
        if (id !== personId && presumedKind(id) !== 'anonymous' && (await isMember(id, reading))) return true;
      return false;
    },
  };
}
