import { z } from 'zod';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import type { CustomerHistory, RecordedEvent } from '../customer-store.js';
import { defineReserved } from './define-aggregate.js';
import { ownField } from './label-maps.js';

/** Why a change is a backfill: the person has done nothing to cause it. */
export const BACKFILL_CAUSES = ['definition', 'import', 'restore', 'link', 'removal'] as const;
export type BackfillCause = (typeof BACKFILL_CAUSES)[number];

/** How far a partition has evaluated its persons. Splits and backups treat it as the checkpoint of a view without rows. */
export const SEGMENTS_CHECKPOINT_ID = 'projection/$segments/1';

/** What the lists of members know of a customer. Ask `segmentsOf` for a person's segments. */
export interface MembershipState {
  /** The segments that its person has entered in this stream. */
  readonly own: readonly string[];
  /** The segments that its person has entered in another customer's stream. */
  readonly shared: readonly string[];
  /** The segments for which its person could not be evaluated. */
  readonly failed: readonly string[];
  /** The person is evaluated again at this time, because an event may leave a window. 0: never. */
  readonly dueAtMs: number;
  /** The revision of the definitions at the last `checked`. */
  readonly revision: number;
  /** By segment: when this stream last had a change. */
  readonly changedAtMs: Readonly<Record<string, number>>;
}

const change = z.strictObject({ segment: z.string() });
const backfill = z.strictObject({ segment: z.string(), cause: z.enum(BACKFILL_CAUSES) });
const names = z.array(z.string());

function changed(isIn: boolean) {
  return (state: MembershipState, event: { data: { segment: string }; recordedAtMs: number }) => {
    const { segment } = event.data;
    const others = state.own.filter((name) => name !== segment);
    const changedAtMs = { ...state.changedAtMs, [segment]: event.recordedAtMs };
    return { ...state, own: isIn ? [...others, segment] : others, changedAtMs };
  };
}

/** The reserved aggregate `$segments`: a person's entering and leaving. Consume it with `client.for(segmentEvents)`. */
export const segmentEvents = defineReserved({
  type: 'segments',
  stateVersion: 1,
  initial: { own: [], shared: [], failed: [], dueAtMs: 0, revision: -1, changedAtMs: {} } as MembershipState,
  events: {
    entered: { schema: change, fold: changed(true) },
    left: { schema: change, fold: changed(false) },
    'backfill-entered': { schema: backfill, fold: changed(true) },
    'backfill-left': { schema: backfill, fold: changed(false) },
    /** Ringfold's bookkeeping. It only raises the revision, so that a concurrent evaluation fails. */
    fenced: { schema: z.strictObject({}), fold: (state) => state },
    /**
     * Ringfold's bookkeeping, before a `left` in a linked customer's stream. The evaluation that this event starts may
     * write the `left` first, so the event says which of the leavings are backfills.
     */
    unshared: {
      schema: z.strictObject({ segments: names, backfills: z.array(backfill) }),
      fold: (state, { data }) => ({
        ...state,
        shared: state.shared.filter((name) => !data.segments.includes(name)),
      }),
    },
    /** Ringfold's bookkeeping. */
    checked: {
      schema: z.strictObject({
        shared: names,
        failed: names,
        dueAtMs: z.number(),
        revision: z.int(),
        deleted: names,
      }),
      fold: (state, { data: { deleted, ...checked } }) => ({
        ...withoutSegments(state, deleted),
        ...checked,
      }),
    },
  },
});

export function withoutSegments(state: MembershipState, deleted: readonly string[]): MembershipState {
  const isKept = (name: string) => !deleted.includes(name);
  const changedAtMs = Object.fromEntries(Object.entries(state.changedAtMs).filter(([name]) => isKept(name)));
  return { ...state, own: state.own.filter(isKept), shared: state.shared.filter(isKept), changedAtMs };
}

export function lastChangeMs({ changedAtMs }: MembershipState, segment: string): number {
  return ownField(changedAtMs, segment) ?? Number.NEGATIVE_INFINITY;
}

/**
 * Turns the `entered` and `left` events of a restored history into backfills, so that consumers do not act on them
 * again.
 */
export function withBackfills(history: CustomerHistory): CustomerHistory {
  const isChange = ({ aggregateType, type }: RecordedEvent) =>
    aggregateType === segmentEvents.type && (type === 'entered' || type === 'left');
  if (!history.events.some(isChange)) return history;
  const asBackfill = (event: RecordedEvent): RecordedEvent => {
    const data = JSON.stringify({ ...parseJsonBytes<object>(event.data), cause: 'restore' });
    return { ...event, type: `backfill-${event.type}`, data: utf8Bytes(data) };
  };
  return { ...history, events: history.events.map((event) => (isChange(event) ? asBackfill(event) : event)) };
}
