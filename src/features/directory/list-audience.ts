import type { SegmentMember } from '../../api/segment-calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import { presumedKind } from '../identity/customer-identities.js';
import { namesConsent } from '../segments/consented-contact.js';
import { parsePredicate } from '../segments/predicate.js';
import type { CallerParts, DirectoryParts, IdSource } from './dependencies.js';
import { readRow } from './person-row.js';

/** The persons that a list covers: everybody, or the members of a segment. */
export interface Audience {
  /** Lists with the same key share a count. */
  readonly key: string;
  readonly ids: IdSource;
  /**
   * Returns undefined if a person who was counted earlier has left the audience. Otherwise it returns what completes the
   * person's row. Call it before the row's reading, because it stores a withdrawal that is due.
   */
  admit(personId: string, context: CallContext): Promise<((row: ListedPerson) => ListedPerson) | undefined>;
}

export function everybody({ uncheckedCalls, scan }: DirectoryParts): Audience {
  const listed: IdSource = async (pageToken, context) => {
    const all = { index: undefined, keys: {}, limit: LIMITS.pageItemsMax, isDescending: false };
    const { customers, nextPageToken } = await uncheckedCalls().find({ ...all, pageToken }, context);
    return { ids: customers.map(({ customerId }) => customerId), nextPageToken };
  };
  return { key: '', ids: scan?.source ?? listed, admit: async () => (row) => row };
}

/** @throws unless the caller may use the segment; UNAVAILABLE while it is being built */
export async function membersOf(
  { calls, uncheckedCalls, model, readings }: CallerParts,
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
  // A failed segment lists nobody: the calls below say why.
  const isByConsent = status !== 'failed' && namesConsent(parsePredicate(condition, model));
  const memberOf = async (customerId: string, context: CallContext) =>
    (await calls.listSegmentMembers({ name, customerId, limit: 1, pageToken: '' }, context)).members[0];
  return {
    // The key includes the time, because a segment that is deleted and defined again may have the same version.
    key: `${name} ${version} ${definedAtMs}`,
    async ids(pageToken, context) {
      const request = { name, limit: LIMITS.pageItemsMax, pageToken };
      const { members, nextPageToken } = await uncheckedCalls().listSegmentMembers(request, context);
      return { ids: members.map(({ personId }) => personId), nextPageToken };
    },
    // Evaluate the condition again, so that an export omits a person who has just withdrawn consent.
    async admit(personId, context) {
      let member = await memberOf(personId, context);
      // The list follows presumed links and segments do not, so the member may be another of the person's customers.
      const whole = member
        ? undefined
        : await readings.run(context, (reading) => readRow(uncheckedCalls(), personId, reading));
      for (const id of whole?.customerIds ?? [])
        if (id !== personId && presumedKind(id) !== 'anonymous') member ??= await memberOf(id, context);
      return member && ((row) => (isByConsent ? withContactOf(member, row) : row));
    },
  };
}

/** A mailing list shows only the addresses that its consents cover. */
function withContactOf({ email, phone }: SegmentMember, row: ListedPerson): ListedPerson {
  return { ...row, email: email || undefined, phone };
}
