import type { FoldedEvent } from './aggregate.js';

/**
 * A key of an index or projection. Results are sorted by it. Numbers come before texts, and texts before lists. Texts
 * sort by their UTF-8 bytes, and lists item by item.
 */
export type Key = string | number | readonly (string | number)[];

/** A key that an index gives a customer. In an index with `amounts`, it carries a safe integer. */
export type IndexKey = Key | { readonly key: Key; readonly amount: number };

/** Selects keys. Each given field narrows the selection, and an empty selection matches all keys. */
export interface KeySelection {
  /** Exactly this key. */
  readonly equals?: Key | undefined;
  /** Texts that begin with this text, or lists that begin with the items of this list. */
  readonly prefix?: Key | undefined;
  /** The lower bound, inclusive. */
  readonly from?: Key | undefined;
  /** The upper bound, exclusive. */
  readonly to?: Key | undefined;
}

/** A half-open range of encoded keys, with any bytes after them. It is empty when `end` is not above `start`. */
export interface EncodedKeyRange {
  readonly start: Uint8Array;
  /** Undefined means no upper bound. */
  readonly end: Uint8Array | undefined;
}

/** An index or a projection, which nodes derive from events and store. Several versions may exist side by side. */
interface Derived {
  /** 1 to 64 of `A-Z a-z 0-9 _ -`. An index and a projection never share one. */
  readonly name: string;
  readonly version: number;
  /** The aggregate whose events it is derived from. */
  readonly aggregateType: string;
  /** True if it was defined on an extension, and so cannot run on the plain built-in aggregate. */
  readonly needsExtension?: boolean;
  /** The only event types that affect it. Empty means all. */
  readonly eventTypes: ReadonlySet<string>;
  /** A hash of the text of its functions and options, which its checkpoints keep. See `partition/views/changed-views.ts`. */
  readonly fingerprint: string;
  /** The author's functions, and the options that change the rows. Absent for a built-in view. */
  readonly code?: Readonly<Record<string, unknown>>;
  /** Its author accepts that a build counts only the events that retention has left. */
  readonly isRetainedOnly?: boolean;
  /**
   * The feature level from which the view is built. Below it, a node of the previous release can lead a partition.
   * `partition/views/view-versions.ts` explains how a built-in view replaces an earlier version.
   */
  readonly fromLevel?: number;
  /** Marks a built-in view that writes search. It is kept from the first event, while others begin at their first query. */
  readonly isEager?: boolean;
}

/** An index as the node uses it: what `defineIndex` makes, with the user's types erased. */
export interface Index extends Derived {
  readonly kind: 'index';
  /** No two customers should have the same key. */
  readonly isUnique: boolean;
  /** No key is a list. Otherwise a search must find that out by a scan, each time while the index is empty. */
  readonly hasPlainKeys?: boolean;
  /** Ringfold has defined it, so `keysOfEvent` neither reads the state nor changes the event. */
  readonly isBuiltIn?: boolean;
  /** Marks a built-in index whose keys stay the same if only its `eventTypes` are folded. */
  readonly readsListedEventsOnly?: boolean;
  /**
   * Returns the customer's keys, without duplicates.
   * @throws FOLD_FAILED when the author's function throws, or returns invalid, too many or too large keys
   */
  keysOf(state: unknown, customerId: string): readonly IndexKey[];
  /**
   * Returns the keys that an event adds to the customer's keys. Undefined if the keys come from the state.
   * @throws FOLD_FAILED, MODEL_OUTDATED
   */
  readonly keysOfEvent: ((event: ProjectedEvent) => readonly Key[]) | undefined;
  /** Returns the range of stored keys for a search, normalized as in `keysOf`. @throws INVALID_ARGUMENT */
  select(searched: KeySelection): EncodedKeyRange;
  /** Converts a stored key to the key that callers get. Default: unchanged. */
  readonly shownKey?: (stored: Key) => Key;
  /** Returns the start of a stored text, under which its customers are counted. Default: the whole key. */
  readonly countedKey?: (stored: Key) => Key;
}

/** An event as projections see it: in its newest shape, with the customer's state after it. See `projectedEvent`. */
export interface ProjectedEvent extends FoldedEvent {
  readonly aggregateType: string;
  /** Whether an import has stored the event. Only built-in indexes may rely on it. */
  readonly isImported?: boolean | undefined;
  /** Folded on first access. */
  readonly state: unknown;
}

/** A projection as the node uses it: what `defineProjection` makes. */
export interface Projection extends Derived {
  readonly kind: 'projection';
  /** Its keys are customer ids, so it has no `merge`, and a total is removed with its customer. */
  readonly isByCustomer: boolean;
  /** A key expires this long after its last event. */
  readonly expiresAfterMs: number | undefined;
  /** Deeply frozen. */
  readonly initial: unknown;
  /**
   * Returns the key of the total that the event adds to, or undefined to skip the event.
   * @throws FOLD_FAILED, MODEL_OUTDATED
   */
  keyOf(event: ProjectedEvent): Key | undefined;
  /**
   * Returns the total after the event. Undefined drops the key, which then starts from `initial`.
   * @throws FOLD_FAILED, MODEL_OUTDATED
   */
  add(total: unknown, event: ProjectedEvent): unknown;
  /** Combines the totals of two partitions for one key. @throws FOLD_FAILED */
  merge(a: unknown, b: unknown, key: Key): unknown;
}
