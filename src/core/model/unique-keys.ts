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

function byVersion(one: Index, other: Index): number {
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
  const folded = [stored === undefined ? aggregate.initial : stored];
  const states = new Map([[0, folded[0]]]);
  /** An index gets a state as a lookup returns it: passed through JSON, and only if it is not too large. */
  const stateAfter = (count: number) => {
    if (stored instanceof RingfoldError) throw stored;
    return states.getOrInsertComputed(count, () => {
      while (folded.length <= count)
        folded.push(aggregate.fold(folded.at(-1), events[folded.length - 1]!.read()));
      const encoded = encodeState(folded[count], aggregate.type, customerId);
      if (count === events.length) onFolded?.(encoded);
      return parseJsonBytes(encoded);
    });
  };
  const keysOfEvent = (index: Index, event: NewEvent, at: number) =>
    index.eventTypes.size === 0 || index.eventTypes.has(event.type)
      ? index.keysOfEvent!(
          projectedEvent(aggregate, { ...event.read(), isImported: event.isImported }, () =>
            stateAfter(at + 1),
          ),
        )
      : [];
  const changeOf = (index: Index): KeyChange => {
    if (index.keysOfEvent !== undefined) {
      const keys = textsOf(() => events.flatMap((event, at) => keysOfEvent(index, event, at)));
      return { index, keys: Array.isArray(keys) ? [...new Set(keys)] : keys, areNew: stored === undefined };
    }
    const before = stored === undefined ? [] : textsOf(() => index.keysOf(stateAfter(0), customerId));
    const after = textsOf(() => index.keysOf(stateAfter(events.length), customerId));
    const builtInPart = index.needsExtension ? undefined : aggregate.hooks?.builtInPart;
    // If an extension's fold fails, an index of built-in fields goes on without it.
    if (!Array.isArray(after) && builtInPart !== undefined)
      return (
        keyChangesOf([index], customerId, { aggregate: builtInPart, stored }, events)[0] ?? {
          index,
          keys: [],
          areNew: true,
        }
      );
    if (!Array.isArray(before) || !Array.isArray(after))
      return { index, keys: after, areNew: Array.isArray(before) };
    // The index lacks the initial state's keys until the stream has a listed event.
    if (index.eventTypes.size > 0 && before.some((key) => initialKeysOf(index, aggregate).includes(key)))
      return { index, keys: after, areNew: false };
    return { index, keys: after.filter((key) => !before.includes(key)), areNew: true };
  };
  // Guarding a call against loops costs more than most calls do, so these share one guard.
  const changes = aggregate.batch?.(() => indexes.map(changeOf)) ?? indexes.map(changeOf);
  return changes.filter(({ keys }) => !Array.isArray(keys) || keys.length > 0);
}

const INITIAL_KEYS = new WeakMap<Index, readonly string[]>();

function initialKeysOf(index: Index, { initial }: Aggregate): readonly string[] {
  return INITIAL_KEYS.getOrInsertComputed(index, () => {
    const keys = textsOf(() => index.keysOf(initial, ''));
    return Array.isArray(keys) ? keys : [];
  });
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
