import type { Lookup, NewEvent } from '../client/types.js';
import { ownField } from '../core/model/label-maps.js';
import { type BoundedPart, CUSTOMER_STATE_LIMITS, type CustomerState } from '../core/shop/customer-state.js';
import { TRAITS_BYTES_MAX, TRAITS_MAX } from '../core/shop/profile/trait-limits.js';

const { tagsMax, purposesMax } = CUSTOMER_STATE_LIMITS;

/** By event type. A stream cannot overflow before `revisionMin`, so most appends need no lookup. */
const BOUNDS: Record<string, { part: BoundedPart; revisionMin: number; room: string }> = {
  tagged: { part: 'tags', revisionMin: tagsMax, room: `${tagsMax} tags` },
  'consent-given': { part: 'consents', revisionMin: purposesMax, room: `${purposesMax} consents` },
  'traits-changed': {
    part: 'traits',
    revisionMin: 1,
    room: `${TRAITS_MAX} traits of ${TRAITS_BYTES_MAX} bytes in all`,
  },
};

/** Returns warnings about appended events that the customer's state may have ignored. */
export async function appendWarnings(
  events: readonly NewEvent[],
  lastRevision: bigint,
  lookUp: () => Promise<Lookup<unknown>>,
): Promise<string[]> {
  const bounds = [...new Set(events.flatMap(({ type }) => ownField(BOUNDS, type) ?? []))];
  const withdrawals = events.filter(
    ({ type, occurredAt }) => type === 'consent-withdrawn' && occurredAt !== undefined,
  );
  if (withdrawals.length === 0 && bounds.every(({ revisionMin }) => lastRevision < revisionMin)) return [];
  // The append has succeeded, and its account may lack the right to read.
  const found = await lookUp().catch(() => undefined);
  if (found?.status !== 'found') return [];
  const { changedAtMs, consents }: Partial<CustomerState> = Object(found.state);
  const warnings = bounds
    .filter(({ part }) => changedAtMs?.leftOut?.[part] !== undefined)
    .map(
      ({ part, room }) =>
        `this customer's state had no room for some ${part}, because it holds ${room}. The earlier values stay. ` +
        'Check the state with `ringfold get`.',
    );
  const withdrawn = withdrawals.flatMap(({ data }) => ownField(consents ?? {}, Object(data).purpose) ?? []);
  if (
    withdrawn.some(({ givenAtMs, withdrawnAtMs }) => givenAtMs !== undefined && withdrawnAtMs === undefined)
  )
    warnings.push(
      'the consent stays in force, because its yes has a later time. If that yes may be only a repeat, send the ' +
        'withdrawal again without a time.',
    );
  return warnings;
}
