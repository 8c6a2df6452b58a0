import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { IdSource } from './census.js';
import type { CallerParts, DirectoryParts } from './parts.js';

/** Whom a list covers. */
export interface Audience {
  /** Lists with the same key share a count. */
  readonly key: string;
  readonly ids: IdSource;
  /** Whether a person of the count still belongs to it. */
  has(personId: string): boolean | Promise<boolean>;
}

export function everybody({ uncheckedCalls }: DirectoryParts): Audience {
  return {
    key: '',
    async ids(pageToken, context) {
      const all = { index: undefined, keys: {}, limit: LIMITS.pageItemsMax, isDescending: false };
      const { customers, nextPageToken } = await uncheckedCalls().find({ ...all, pageToken }, context);
      return { ids: customers.map(({ customerId }) => customerId), nextPageToken };
    },
    has: () => true,
  };
}

/** @throws unless the caller may use the segment; UNAVAILABLE while it is being built */
export async function membersOf(
  { calls, uncheckedCalls }: CallerParts,
  name: string,
  caller: CallContext,
): Promise<Audience> {
  const [segment] = await calls.listSegments({ name }, caller);
  const { version, definedAtMs, status, builtPercent } = segment!;
  if (status === 'building')
    throw new RingfoldError(
      'UNAVAILABLE',
      `segment '${name}' is still being built (${builtPercent} %); try again`,
      { details: { isBeingBuilt: true } },
    );
  return {
    // A segment that is deleted and defined again may have the same version.
    key: `${name} ${version} ${definedAtMs}`,
    async ids(pageToken, context) {
      const request = { name, limit: LIMITS.pageItemsMax, pageToken };
      const { members, nextPageToken } = await uncheckedCalls().listSegmentMembers(request, context);
      return { ids: members.map(({ personId }) => personId), nextPageToken };
    },
    // Nobody who has just withdrawn consent may be on an export.
    has: async (customerId) =>
      (await calls.explainSegment({ name, customerId }, caller)).reason?.holds ?? false,
  };
}
