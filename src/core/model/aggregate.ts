import type { ZodType } from 'zod';
import type { Masks } from './mask.js';

/** An aggregate as the node uses it: what `defineAggregate` makes, with the user's types erased. */
export interface Aggregate {
  readonly type: string;
  /** A change invalidates the stored folded states. `authorStateVersion` returns the number that the author declared. */
  readonly stateVersion: number;
  /** What `extend` was given, so that another copy of Ringfold can apply it to its own built-in aggregate. */
  readonly extension?: unknown;
  /** Set by the node that runs the aggregate. They are no part of its definition or fingerprint. */
  readonly hooks?: AggregateHooks;
  /** Set by the node, for `ringfold status`. Call it with the error if stored events cannot be folded. */
  readonly reportFailure?: (thrown: unknown, owner: StateOwner) => void;
  /** Set by the node if it guards the folds against loops. See `LoopGuard.batch`. */
  readonly batch?: <Result>(work: () => Result) => Result;
  /** Absent for a built-in aggregate. */
  readonly code?: StateCode;
  /** Identifies `code`, and the model's files if it has any. A stored state with another one is folded again. */
  readonly codeFingerprint?: number;
  /** The most events between two stored folded states. */
  readonly snapshotEvery: number;
  /** Undefined if the definition has no `mask`. Masked accounts then see no data: see `masksOf`. */
  readonly masks?: Masks | undefined;
  /** A person has one state over the streams of all its customers. That always holds for `customer` and `activity`. */
  readonly merge?: boolean | undefined;
  /** Undefined if all events are kept. */
  readonly retain?: Retain | undefined;
  /**
   * Converts a state of an earlier `stateVersion` whose events were not retained. Undefined if the author gave no such
   * function.
   * @throws FOLD_FAILED
   */
  readonly upgradeState?: ((state: unknown, fromVersion: number) => unknown) | undefined;
  /** The state before the first event. It is deeply frozen. */
  readonly initial: unknown;
  /** The shape of its states. Absent if the definition has no `state`. */
  readonly stateSchema?: ZodType | undefined;
  /** Says where a state differs from the author's `state`, or returns undefined. Absent if the author gave none. */
  readonly stateMismatch?: ((state: unknown) => string | undefined) | undefined;
  /** The names of its listed events, for messages and docs. It may accept others as well. */
  readonly eventTypes: readonly string[];
  /** The current version of each listed event. */
  readonly eventVersions: ReadonlyMap<string, number>;
  /** The version that an append without one means, for each event where that is not the current version. */
  readonly defaultVersions?: ReadonlyMap<string, number> | undefined;
  /** The events' `allow` functions by event type, with `*` for all unlisted types. Absent if there are none. */
  readonly rules?: ReadonlyMap<string, EventRule> | undefined;
  /**
   * The customer's other aggregates whose states the rules get. Absent if there are none. These are the definitions
   * that the author imported. A node folds with its model's aggregates of the same types, which may extend them.
   */
  readonly reads?: ReadAggregates | undefined;
  /** The schema of an event's newest version. */
  readonly schemaOf: (type: string) => ZodType | undefined;
  /**
   * Checks an event before it is appended. Data of an older version is upcast first. Returns the current version and
   * the schema's output.
   * @throws UNKNOWN_EVENT, INVALID_EVENT (details: `path`, `reason`), MODEL_OUTDATED (a newer version than known)
   */
  check(type: string, version: number | undefined, data: unknown): { version: number; data: unknown };
  /**
   * Returns the state after one more event, which is upcast to the current version first.
   * @throws MODEL_OUTDATED (unknown type or newer version), FOLD_FAILED (details: `revision`)
   */
  fold(state: unknown, event: FoldedEvent): unknown;
  /**
   * Whether the event needs no upcasting, so its data need not even be parsed. True for most events, and for types and
   * versions that the model does not know.
   */
  isNewest(type: string, version: number): boolean;
  /**
   * Upcasts a stored event for readers, without running the schema or the fold. It never throws: if an upcaster fails,
   * the event is returned as stored, with its stored `version`.
   */
  newest(type: string, version: number, data: unknown): { version: number; data: unknown };
}

/** The author's functions and values that make an aggregate's states, by the names that messages use. */
export type StateCode = Readonly<Record<string, unknown>>;

/** Whose state is folded: one customer's, or that of the customer's whole person. */
export interface StateOwner {
  readonly customerId: string;
  readonly isPerson?: boolean;
}

/** What a partition asks an aggregate, so that it need not know what any event means. */
export interface AggregateHooks {
  /** For an extension: folds only the built-in fields, which stay usable if the extension's folds fail. */
  readonly builtInPart?: Aggregate;
  readonly corrections: CorrectionHooks;
}

/** How stages treat a correction: an event whose metadata quotes the event that it stands for. */
export interface CorrectionHooks {
  /** Returns the quoted event if it has no effect now, but may take effect later. */
  deferredEvent(
    correction: Pick<FoldedEvent, 'type' | 'data' | 'metadata'>,
  ): Pick<FoldedEvent, 'type' | 'data'> | undefined;
  /** Whether the sanitizers of the quoted event also apply to a correction of this type. */
  inheritsSanitizers(type: string): boolean;
  /** Puts empty values in place of required fields that those sanitizers have removed. */
  withRequiredFields(type: string, data: unknown): unknown;
}

/** An `allow` function as its author wrote it. It may throw, return anything, or try to change its arguments. */
export type EventRule = (state: unknown, event: FoldedEvent, others: object) => unknown;

/** Aggregates by the names under which a rule gets their states. */
export type ReadAggregates = Readonly<Record<string, Aggregate>>;

/** How many of a stream's latest events are kept, or for how long each is kept. */
export type Retain = { readonly maxCount: number } | { readonly maxAgeMs: number };

/** An event as folds see it. */
export interface FoldedEvent {
  readonly type: string;
  readonly version: number;
  readonly data: unknown;
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly customerId: string;
  readonly revision: number;
  /** A given time that is over five minutes past `recordedAtMs` is replaced by that, and kept in `statedAtMs`. */
  readonly occurredAtMs: number;
  readonly statedAtMs?: number | undefined;
  /** True if the append gave `occurredAtMs`. Otherwise that is the time when the node accepted the event. */
  readonly isTimeGiven?: boolean;
  readonly recordedAtMs: number;
}
