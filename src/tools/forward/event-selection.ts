import { RingfoldError } from '../../core/errors.js';

/** The events that a forwarder sends. */
export interface Selection {
  readonly segment: string | undefined;
  readonly aggregates: readonly string[];
  /** Empty means all. */
  readonly eventTypes: readonly string[];
  /** `left` has brought `backfill-left` along, which is then sent only if the person is no member. */
  readonly isBackfillImplied?: boolean;
}

export interface SelectionOptions {
  segment?: string;
  aggregate?: string[];
  type?: string[];
}

const SEGMENTS = '$segments';
export const ENTERING_TYPES = ['entered', 'backfill-entered'];
const CHANGE_TYPES = [...ENTERING_TYPES, 'left', 'backfill-left'];

/** @throws INVALID_ARGUMENT */
export function selectionOf({ segment, aggregate = ['customer'], type }: SelectionOptions): Selection {
  if (aggregate.includes(SEGMENTS))
    throw new RingfoldError('INVALID_ARGUMENT', `use --segment instead of --aggregate '${SEGMENTS}'`);
  if (segment === undefined) return { segment, aggregates: aggregate, eventTypes: type ?? [] };
  const other = type?.find((one) => !CHANGE_TYPES.includes(one));
  if (other !== undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `with --segment, --type must be one of ${CHANGE_TYPES.join(', ')}, not '${other}'`,
    );
  // An imported opt-out is a backfill, and whoever keeps a copy of the list must hear of it.
  const isBackfillImplied = type?.includes('left') === true && !type.includes('backfill-left');
  const eventTypes = isBackfillImplied ? [...type, 'backfill-left'] : (type ?? ['entered']);
  return { segment, aggregates: [SEGMENTS], eventTypes, isBackfillImplied };
}
