import type { Masks } from './mask.js';

/** An aggregate as the node uses it: what `defineAggregate` makes, with the user's types erased. */
export interface Aggregate {
  readonly type: string;
  /** Declared by the author; a change makes stored folded states worthless. */
  readonly stateVersion: number;
  /** Store a folded state at least every so many events. */
  readonly snapshotEvery: number;
  /** Undefined: masked accounts see all of it. */
  readonly masks?: Masks | undefined;
  /** Undefined: all events stay. */
  readonly retain?: Retain | undefined;
  /**
   * A state of an earlier `stateVersion` as the current one has it, where the events that led to it were not retained.
   * Undefined: nobody has said how.
   * @throws FOLD_FAILED
   */
  readonly upgradeState?: ((state: unknown, fromVersion: number) => unknown) | undefined;
  /** The state before the first event; deeply frozen. */
  readonly initial: unknown;
  /** Names of its events, for messages and docs; it may take others as well. */
  readonly eventTypes: readonly string[];
  /** The same with their current versions. */
  readonly eventVersions: ReadonlyMap<string, number>;
  /**
   * Checks an event that is about to be appended, bringing data of an older version up first.
   * Returns the current version and what the schema made of the data.
   * @throws UNKNOWN_EVENT, INVALID_EVENT (details: `path`, `reason`), MODEL_OUTDATED (a newer version than known)
   */
  check(type: string, version: number | undefined, data: unknown): { version: number; data: unknown };
  /**
   * The state after one more event, which is brought up to the current version first.
   * @throws MODEL_OUTDATED (unknown type or newer version), FOLD_FAILED (details: `revision`)
   */
  fold(state: unknown, event: FoldedEvent): unknown;
  /**
   * Whether the model knows no newer shape of such an event, so that its data need not even be parsed: true of most
   * events, and of types and versions that the model does not know.
   */
  isNewest(type: string, version: number): boolean;
  /**
   * A stored event in its newest shape, for readers. Upcasters run; schema and fold do not. It never throws: an event
   * that an upcaster cannot bring up stays readable as it was stored, and its `version` says so.
   */
  newest(type: string, version: number, data: unknown): { version: number; data: unknown };
}

/** How many of a stream's latest events stay, or for how long each does. */
export type Retain = { readonly maxCount: number } | { readonly maxAgeMs: number };

/** An event as folds see it. */
export interface FoldedEvent {
  readonly type: string;
  readonly version: number;
  readonly data: unknown;
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly customerId: string;
  readonly revision: number;
  readonly occurredAtMs: number;
  /** `occurredAtMs` came with the append; otherwise it is when the node took the event. */
  readonly isTimeGiven?: boolean;
  readonly recordedAtMs: number;
}
