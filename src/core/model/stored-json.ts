/** Parses stored events and states. Their aggregate has checked them on the way in, so nothing is checked again. */
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { RecordedEvent } from '../customer-store.js';
import type { Aggregate } from './aggregate.js';
import type { StateOf, StoredEventOf } from './aggregate-definition.js';
import type { JsonObject } from './json-value.js';

const NO_METADATA = Object.freeze({});

/** An event whose `type` says what its `data` is. */
export type TypedEvent<Defined extends Aggregate> = StoredEventOf<Defined> & { readonly revision: number };

/** Returns an event of the aggregate in the version in which it was stored. */
export function eventOf<Defined extends Aggregate>(
  _aggregate: Defined,
  { type, revision, data }: RecordedEvent,
): TypedEvent<Defined> {
  return { type, revision, data: parseJsonBytes(data) } as unknown as TypedEvent<Defined>;
}

export function stateOf<Defined extends Aggregate>(
  _aggregate: Defined,
  { state }: { readonly state: Uint8Array },
): StateOf<Defined> {
  return parseJsonBytes(state);
}

/** All events without metadata share one frozen object. */
export function metadataOf({ metadata }: { readonly metadata: Uint8Array }): JsonObject {
  return metadata.length === 0 ? NO_METADATA : parseJsonBytes(metadata);
}
