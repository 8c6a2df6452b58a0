/** Finds the keys that a write would add to unique indexes. Keys are encoded, and held as Latin-1 texts. */
import { latin1Text, parseJsonBytes } from '../../lib/binary/bytes.js';
import { RingfoldError } from '../errors.js';
import type { Aggregate } from './aggregate.js';
import { encodeState } from './encode-state.js';
import type { Model } from './model.js';
import { encodeKey } from './ordered-key.js';
import { projectedEvent } from './projected-event.js';
import { writingModel } from './rollout.js';
import type { NewEvent } from './rules.js';
import type { Index, IndexKey } from './view-types.js';

/** What new events do to a customer's keys in one version of an index. */
export interface KeyChange {
  readonly index: Index;
  /** The keys that the customer may lack so far, or why the index would leave the customer out. */
  readonly keys: readonly string[] | RingfoldError;
  /** Whether the customer is known to lack all of `keys`. Otherwise only the index's rows can tell. */
  readonly areNew: boolean;
}

/**
 * The unique versions of the indexes that refuse a taken key. In the first step of a rollout, the previous model says
 * which indexes these are, because other nodes may lack a new one.
 */
export function enforcedIndexesOf(model: Model): Index[] {
  const newest = new Map<string, Index>();
  for (const index of writingModel(model).indexes.toSorted(byVersion)) newest.set(index.name, index);
  return model.indexes.filter(({ name, isUnique }) => isUnique && newest.get(name)?.isUnique).sort(byVersion);
}

export function byVersion(one: Index, other: Index): number {
  return one.version - other.version;
}

export interface StreamState {
  readonly aggregate: Aggregate;
  /** Undefined if the stream has no events, and an error if it cannot be folded. */
  readonly stored: unknown;
}

/**
 * Leaves out the indexes that certainly get no new key.
 * @param onFolded gets the encoded state after all events, if an index has needed it
 * @throws any failure but FOLD_FAILED
 */
export function keyChangesOf(
  indexes: readonly Index[],
  customerId: string,
  { aggregate, stored }: StreamState,
  events: readonly NewEvent[],
  onFolded?: (state: Uint8Array) => void,
): KeyChange[] {
  const states = [stored ?? aggregate.initial];
  const stateAfter = (count: number) => {
    if (stored instanceof RingfoldError) throw stored;
    while (states.length <= count) {
      const state = aggregate.fold(states.at(-1), events[states.length - 1]!.read());
      states.push(states.length < events.length ? state : asLookedUp(state));
    }
    return states[count];
  };
  /** An index gets a state as a lookup returns it: passed through JSON, and only if it is not too large. */
  const asLookedUp = (state: unknown) => {
    const encoded = encodeState(state, aggregate.type, customerId);
    onFolded?.(encoded);
    return parseJsonBytes(encoded);
  };
  const keysOfEvent = (index: Index, event: NewEvent, at: number) =>
    index.eventTypes.size === 0 || index.eventTypes.has(event.type)
      ? index.keysOfEvent!(projectedEvent(aggregate, event.read(), () => stateAfter(at + 1)))
      : [];
  const changeOf = (index: Index): KeyChange => {
    if (index.keysOfEvent !== undefined) {
      const keys = textsOf(() => events.flatMap((event, at) => keysOfEvent(index, event, at)));
      return { index, keys, areNew: stored === undefined };
    }
    const before = stored === undefined ? [] : textsOf(() => index.keysOf(stateAfter(0), customerId));
    const after = textsOf(() => index.keysOf(stateAfter(events.length), customerId));
    if (!Array.isArray(before) || !Array.isArray(after))
      return { index, keys: after, areNew: Array.isArray(before) };
    return { index, keys: after.filter((key) => !before.includes(key)), areNew: true };
  };
  // Guarding a call against loops costs more than most calls do, so these share one guard.
  const changes = aggregate.batch?.(() => indexes.map(changeOf)) ?? indexes.map(changeOf);
  return changes.filter(({ keys }) => !Array.isArray(keys) || keys.length > 0);
}

function textsOf(keysOf: () => readonly IndexKey[]): string[] | RingfoldError {
  try {
    return keysOf().map((one) =>
      latin1Text(encodeKey(typeof one === 'object' && 'amount' in one ? one.key : one)),
    );
  } catch (thrown) {
    if (thrown instanceof RingfoldError && thrown.code === 'FOLD_FAILED') return thrown;
    throw thrown;
  }
}

/** Returns an error that the model has caused, and throws any other. */
export function modelFailureIn(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code !== 'FOLD_FAILED' && error.code !== 'MODEL_OUTDATED') throw thrown;
  return error;
}
