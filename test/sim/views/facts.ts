/** What the world `changingViews` has done, as plain data. The oracle knows nothing else, and imports nothing of the product. */

export const AGGREGATE_TYPES = ['plan', 'usage'] as const;
export type AggregateType = (typeof AGGREGATE_TYPES)[number];

/** `usage` keeps this many events, and `plan` keeps all. */
export const RETAINED_EVENTS = 3;
/** Retention leaves a shorter stream alone. */
export const TRUNCATED_FROM_LENGTH = RETAINED_EVENTS + 16;

/** The note for which some functions throw. */
export const BAD_NOTE = 'bad';

/** The letter that each of the wallet's folds adds for an event. */
export const FOLD_LETTERS = 'abc';

/** A rule of the model refuses this tag. */
export const FORBIDDEN_TAG = 'forbidden';

/** Mistakes in a deployment. The oracle knows nothing of them, so they must have no effect. */
export const SLIPS = [
  'forgotten model',
  'changed view',
  'changed fold of a view',
  'changed fold under retention',
] as const;
export type Slip = (typeof SLIPS)[number];

export interface View {
  readonly name: string;
  readonly aggregateType: AggregateType;
  /** `shared` and `byCustomer` are projections. `state` and `events` are indexes, by the source of their keys. `sums` has amounts. */
  readonly kind: 'shared' | 'byCustomer' | 'state' | 'events' | 'sums';
  /** Its odd versions throw for an event with `BAD_NOTE`. */
  readonly isPicky?: true;
  readonly retainedOnly?: true;
}

export const VIEWS: readonly View[] = [
  { name: 'plan-shared', aggregateType: 'plan', kind: 'shared' },
  { name: 'plan-picky', aggregateType: 'plan', kind: 'shared', isPicky: true },
  { name: 'plan-own', aggregateType: 'plan', kind: 'byCustomer' },
  { name: 'plan-picky-own', aggregateType: 'plan', kind: 'byCustomer', isPicky: true },
  { name: 'plan-state', aggregateType: 'plan', kind: 'state', isPicky: true },
  { name: 'plan-events', aggregateType: 'plan', kind: 'events' },
  { name: 'plan-sums', aggregateType: 'plan', kind: 'sums' },
  { name: 'plan-picky-sums', aggregateType: 'plan', kind: 'sums', isPicky: true },
  { name: 'usage-sums', aggregateType: 'usage', kind: 'sums' },
  { name: 'usage-shared', aggregateType: 'usage', kind: 'shared' },
  { name: 'usage-picky', aggregateType: 'usage', kind: 'shared', isPicky: true },
  { name: 'usage-retained', aggregateType: 'usage', kind: 'shared', retainedOnly: true },
  { name: 'usage-own', aggregateType: 'usage', kind: 'byCustomer' },
  { name: 'usage-state', aggregateType: 'usage', kind: 'state' },
  { name: 'usage-events', aggregateType: 'usage', kind: 'events' },
  { name: 'usage-retained-events', aggregateType: 'usage', kind: 'events', retainedOnly: true },
];

export function isProjection({ kind }: View): boolean {
  return kind === 'shared' || kind === 'byCustomer';
}

export function throwsFor({ isPicky }: View, version: number, note: string): boolean {
  return isPicky === true && version % 2 === 1 && note === BAD_NOTE;
}

/** A time in which something may have happened. It ends at infinity until its call is answered. */
export interface Span {
  readonly beganAtMs: number;
  endedAtMs: number;
}

export function overlap(one: Span, other: Span): boolean {
  return one.beganAtMs <= other.endedAtMs && other.beganAtMs <= one.endedAtMs;
}

export interface Event {
  /** Unique in a run. It stays the same through a restore. */
  readonly id: string;
  readonly note: string;
  /** A restore has brought only the state after it, because the backup's stream was truncated. */
  readonly isOnlyInState?: true;
}

export interface Change extends Span {
  readonly kind: 'start' | 'append' | 'redaction' | 'removal' | 'restore';
  /** The customer's events afterwards, including truncated ones. */
  readonly events: readonly Event[];
}

/** Each customer has one writer, which repeats a call until it is acknowledged. So its changes have one order. */
export interface Customer {
  readonly id: string;
  readonly aggregateType: AggregateType;
  readonly changes: Change[];
}

/** The versions of all views in a model, newest first. It has none in a run without them, and two in a rollout. */
export type Versions = readonly number[];

/** The restart of all nodes with another model. */
export interface Deployment extends Span {
  readonly versions: Versions;
  /** The wallet's fold, as a position in `FOLD_LETTERS`. */
  readonly fold: number;
}

/** One event in a total, or one key of an index. */
export interface Mark {
  readonly customerId: string;
  readonly version: number;
  readonly id: string;
  readonly note: string;
}

/** A read that has passed the oracle. */
export interface Answer extends Span {
  readonly view: View;
  readonly version: number;
}

export interface Facts {
  readonly customers: readonly Customer[];
  readonly deployments: Deployment[];
  readonly answers: Answer[];
}
