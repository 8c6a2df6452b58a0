import type { ZodType } from 'zod';
import type { FoldedEvent } from './aggregate.js';
import type { Upcaster } from './definition.js';
import type { FoldGuard } from './fold-guard.js';

/** In a definition's `events`: every type that is not listed. */
export const UNLISTED = '*';

/**
 * Each version needs an upcaster, so a higher number is a mistake.
 * @limit model Highest version of an event schema. `INVALID_MODEL`.
 */
export const EVENT_VERSION_MAX = 1000;

/** Names may have spaces within: shops and analytics tools send `Order Completed`. */
export const EVENT_NAME = /^[^\s\p{C}]+(?: +[^\s\p{C}]+)*$/u;

/** A checked definition with its types erased: what checking and folding work on. */
export interface KnownEvents {
  readonly aggregateType: string;
  /** The listed ones. */
  readonly byType: ReadonlyMap<string, KnownEvent>;
  /** Undefined: what is not listed is not taken. */
  readonly unlisted: Pick<KnownEvent, 'schema' | 'upcasters' | 'fold'> | undefined;
  /** Undefined for folds of Ringfold's own, which tests have proven pure. */
  readonly guard: FoldGuard | undefined;
}

export interface KnownEvent {
  readonly type: string;
  /** The current version, the only one that the schema and the fold know. */
  readonly version: number;
  readonly schema: ZodType;
  /** The one from version n at index n - 1; `version - 1` of them. */
  readonly upcasters: readonly Upcaster[];
  fold(state: unknown, event: FoldedEvent): unknown;
}

/** Unlisted events have no newest version: each is taken at its own. */
export function knownEvent(events: KnownEvents, type: string, version = 1): KnownEvent | undefined {
  const listed = events.byType.get(type);
  if (listed !== undefined || events.unlisted === undefined) return listed;
  const { schema, upcasters, fold } = events.unlisted;
  return { type, version, schema, upcasters, fold };
}

/** Data of an older version as the current version has it. `version` is 1 to the current one. */
export function upcast(known: KnownEvent, version: number, data: unknown): unknown {
  let current = data;
  for (let from = version; from < known.version; from++) current = known.upcasters[from - 1]!(current);
  return current;
}
