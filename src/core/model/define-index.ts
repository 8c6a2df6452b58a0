import { RingfoldError } from '../errors.js';
import { LIMITS } from '../limits.js';
import { amountsFingerprint, keyRowsFingerprint } from '../stream/checkpoints.js';
import { adoptAggregate } from './adopt-definitions.js';
import type { Aggregate, FoldedEvent } from './aggregate.js';
import type { EventTypeOf, StateOf, StoredEventOf } from './aggregate-definition.js';
import { BUILT_IN_STATE_VERSIONS_FROM, isExtension } from './built-in-versions.js';
import { flag, integer, invalidModel, name, object, onlyFields, show, VERSION_MAX } from './check-fields.js';
import { chosenEvents } from './event-type-selection.js';
import { fingerprintOf, fingerprintOfCode } from './fingerprint.js';
import { FoldGuard } from './fold-guard.js';
import { checkKey, selectKeys } from './ordered-key.js';
import { type CalledFor, derivedFailure, eventContext } from './view-failure.js';
import type { Index, IndexKey, Key, KeySelection } from './view-types.js';

/** What `defineIndex` takes. */
export type IndexDefinition<Of extends Aggregate> = IndexOptions<Of> &
  (KeysOfState<Of> | AmountsOfState<Of> | KeysOfEvents<Of>);

interface KeysOfState<Of extends Aggregate> {
  /**
   * Returns the keys by which a customer is found: at most 256 texts, numbers or lists of them, of up to 512 bytes
   * each. Undefined keys are skipped. It must be pure and synchronous, and must not change the state.
   */
  keys: (state: StateOf<Of>) => readonly (Key | undefined)[];
  amounts?: never;
  eventKeys?: never;
}

interface AmountsOfState<Of extends Aggregate> {
  /**
   * Like `keys`, with a safe integer for each key, such as `[[state.plan, state.cents]]`. `client.totals` sums them over
   * all customers. The amounts of a key that is listed twice are added.
   */
  amounts: (state: StateOf<Of>) => readonly (readonly [key: Key | undefined, amount: number] | undefined)[];
  keys?: never;
  eventKeys?: never;
}

interface KeysOfEvents<Of extends Aggregate> {
  /**
   * Like `keys`, for values that the state does not hold, such as the ids of all orders. The keys of each event are
   * added to the customer's earlier keys. While a customer has more than 1,000, the index's reads fail.
   */
  eventKeys: (event: StoredEventOf<Of> & FoldedEvent) => readonly (Key | undefined)[];
  keys?: never;
  amounts?: never;
}

interface IndexOptions<Of extends Aggregate> {
  /** 1 to 64 of `A-Z a-z 0-9 _ -`. `client.find` and `ringfold find` take this name. */
  name: string;
  /** Raise it when its function or the content of the state changes. Nodes then rebuild the index. */
  version: number;
  /** The aggregate to index. */
  of: Of;
  /**
   * Normalizes the texts in keys and in searches, for example `(text) => text.toLowerCase()`. Default: texts stay
   * unchanged.
   */
  normalize?: (text: string) => string;
  /**
   * The only events that change the keys. Other events then cost almost nothing, and a build folds each stream only up
   * to its last listed event. Default: all events.
   */
  events?: readonly EventTypeOf<Of>[];
  /**
   * Refuses a write with `KEY_TAKEN` if it would give its customer a key that another customer has. A write with a new
   * key needs every partition. A customer's writes of the index's events take turns, so list `events`. Duplicates that
   * exist already stay. See docs/reference/models.md#unique-keys. Default: false.
   */
  unique?: boolean;
  /**
   * Lets a new index with `eventKeys` start from the remaining events, if retention has truncated a stream. Default:
   * false, and such an index is refused.
   */
  retainedOnly?: boolean;
}

/** An index that still knows the type of the states that it finds. */
export interface DefinedIndex<State, Sum extends number | undefined = undefined> extends Index {
  /** These carry types only. They do not exist at run time. */
  readonly '~state'?: State;
  readonly '~total'?: { readonly sum: Sum };
}

/**
 * Defines keys by which customers can be found:
 *
 *     const byCity = defineIndex({
 *       name: 'city',
 *       version: 1,
 *       of: customer,
 *       keys: (state) => [state.profile.address?.city],
 *     });
 *
 * @throws INVALID_MODEL naming the place in the definition and what is wrong there
 */
export function defineIndex<Of extends Aggregate>(
  definition: IndexOptions<Of> & AmountsOfState<Of>,
): DefinedIndex<StateOf<Of>, number>;
export function defineIndex<Of extends Aggregate>(definition: IndexDefinition<Of>): DefinedIndex<StateOf<Of>>;
export function defineIndex(definition: unknown): Index {
  return define(definition, false);
}

/** Like `defineIndex`, for built-in indexes, whose keys must not be lists. See `defineBuiltIn`. */
export function defineBuiltInIndex<Of extends Aggregate>(
  definition: IndexDefinition<Of>,
): DefinedIndex<StateOf<Of>> {
  return define({ ...definition, version: BUILT_IN_STATE_VERSIONS_FROM + definition.version }, true);
}

/** A definition has one of these functions. */
const FUNCTIONS = {
  keys: '(state) => [key, …]',
  amounts: '(state) => [[key, amount], …]',
  eventKeys: '(event) => [key, …]',
};
const FUNCTION_NAMES = Object.keys(FUNCTIONS) as (keyof typeof FUNCTIONS)[];

/** Checks every field, because the definition may come from plain JavaScript. */
function define(definition: unknown, isBuiltIn: boolean): Index {
  const what = 'the definition of an index';
  const fields = object(what, definition);
  const identity = { kind: 'index', name: name(what, 'name', fields.name) } as const;
  const where = `index '${identity.name}'`;
  onlyFields(where, fields, [
    'name',
    'version',
    'of',
    ...FUNCTION_NAMES,
    'normalize',
    'events',
    'unique',
    'retainedOnly',
  ]);
  const { of, amounts, eventKeys, normalize, events } = fields;
  const version = integer(where, 'version', fields.version, VERSION_MAX);
  const aggregate = adoptAggregate(of);
  if (aggregate === undefined)
    throw invalidModel(where, `of must be what defineAggregate returns, but is ${show(of)}`);
  const [functionName = 'keys', other] = FUNCTION_NAMES.filter((one) => fields[one] !== undefined);
  if (other !== undefined)
    throw invalidModel(where, `it has both ${functionName} and ${other}: leave out one of them`);
  const derive = fields[functionName];
  if (typeof derive !== 'function')
    throw invalidModel(where, `${functionName} must be a function ${FUNCTIONS[functionName]}`);
  if (normalize !== undefined && typeof normalize !== 'function')
    throw invalidModel(where, 'normalize must be a function (text) => text');
  const unique = flag(where, 'unique', fields.unique);
  const eventTypes = chosenEvents(where, 'events', aggregate, events);
  const { type: aggregateType, stateVersion } = aggregate;
  const guard = new FoldGuard();
  const folding = { fold: derive as (given: unknown) => unknown };
  const toKey = keyMaker(normalize as Normalize | undefined);
  const keysFor = <Checked>(given: unknown, checked: Checker<Checked>, calledFor: () => CalledFor) => {
    if (!isBuiltIn) guard.protect(given);
    try {
      return checked(folding.fold(given), toKey);
    } catch (thrown) {
      const reason = guard.reasonFor(thrown, folding, given, undefined);
      throw derivedFailure({ ...identity, version }, calledFor(), reason, thrown);
    }
  };
  // Built-in functions are left out, because their source text depends on how a release is built.
  const code = isBuiltIn ? [] : [derive, normalize, events];
  const fingerprint =
    amounts === undefined
      ? fingerprintOf(aggregateType, stateVersion, unique, ...code)
      : amountsFingerprint(
          fingerprintOf(
            aggregateType,
            stateVersion,
            fingerprintOfCode(derive, normalize),
            [...eventTypes].sort(),
          ),
        );
  const keysOfState: Checker<IndexKey> = amounts === undefined ? keysIn : amountsIn;
  return {
    ...identity,
    version,
    aggregateType,
    needsExtension: isExtension(aggregate),
    isUnique: unique,
    hasPlainKeys: isBuiltIn,
    isBuiltIn,
    // The listed events of a truncated stream may all be gone, so a build could not find its state through them.
    eventTypes: eventKeys === undefined && aggregate.retain !== undefined ? new Set() : eventTypes,
    isRetainedOnly: flag(where, 'retainedOnly', fields.retainedOnly),
    fingerprint,
    ...(!isBuiltIn && {
      code: { aggregateType, [functionName]: derive, normalize, events: [...eventTypes].sort() },
    }),
    keysOf: (state, customerId) =>
      eventKeys === undefined
        ? keysFor(state, keysOfState, () => ({
            functionName,
            target: `customer '${customerId}'`,
            details: { customerId },
          }))
        : [],
    keysOfEvent:
      eventKeys === undefined
        ? undefined
        : (event) => keysFor(event, keysIn, () => ({ functionName, ...eventContext(event) })),
    select: (searched) => selectKeys(searchedKeys(identity.name, searched, toKey)),
  };
}

type Normalize = (text: string) => unknown;

/** Returns a function that checks and normalizes a key, from `keys` or from a search. */
function keyMaker(normalize: Normalize | undefined): (value: unknown) => Key {
  if (normalize === undefined) return checkKey;
  const normalized = (item: unknown) => (typeof item === 'string' ? normalize(item) : item);
  return (value) => {
    const key = checkKey(value);
    return checkKey(typeof key === 'object' ? key.map(normalized) : normalized(key));
  };
}

/** Checks what an author's function has returned. */
type Checker<Checked> = (returned: unknown, toKey: (value: unknown) => Key) => readonly Checked[];

const keysIn: Checker<Key> = (returned, toKey) => {
  const items = itemsIn(returned, 'keys');
  checkKeyCount((returned as unknown[]).length);
  const keys = items.map(toKey);
  return keys.length < 2 ? keys : [...new Map(keys.map((key) => [JSON.stringify(key), key])).values()];
};

const amountsIn: Checker<IndexKey> = (returned, toKey) => {
  const byKey = new Map<string, { key: Key; amount: number }>();
  for (const pair of itemsIn(returned, 'pairs [key, amount]')) {
    if (!Array.isArray(pair) || pair.length !== 2)
      throw new TypeError(`it must return a list of pairs [key, amount], but one item is ${show(pair)}`);
    if (pair[0] === undefined) continue;
    const key = toKey(pair[0]);
    const text = JSON.stringify(key);
    byKey.set(text, { key, amount: checkAmount((byKey.get(text)?.amount ?? 0) + checkAmount(pair[1])) });
  }
  checkKeyCount(byKey.size);
  return [...byKey.values()];
};

function checkKeyCount(count: number): void {
  if (count > LIMITS.keysPerCustomerMax)
    throw new RangeError(`it returned ${count} keys, at most ${LIMITS.keysPerCustomerMax} are allowed`);
}

function checkAmount(amount: unknown): number {
  if (Number.isSafeInteger(amount)) return amount as number;
  throw new RangeError(`an amount must be a safe integer, such as a number of cents, but is ${show(amount)}`);
}

function itemsIn(returned: unknown, what: string): unknown[] {
  if (!Array.isArray(returned))
    throw new TypeError(`it must return a list of ${what}, but returned ${show(returned)}`);
  return returned.filter((item) => item !== undefined);
}

function searchedKeys(
  index: string,
  { equals, prefix, from, to }: KeySelection,
  toKey: (value: unknown) => Key,
): KeySelection {
  const searched = (key: Key | undefined) => {
    try {
      return key === undefined ? undefined : toKey(key);
    } catch (thrown) {
      if (thrown instanceof RingfoldError) throw thrown;
      const reason = thrown instanceof Error ? thrown.message : String(thrown);
      const message = `index '${index}' cannot be searched for ${JSON.stringify(key)}: ${reason}`;
      throw new RingfoldError('INVALID_ARGUMENT', message, { cause: thrown });
    }
  };
  return { equals: searched(equals), prefix: searched(prefix), from: searched(from), to: searched(to) };
}

/**
 * Returns the next version of a built-in index with `eventKeys`, whose keys are stored with their events. No key may
 * depend on its event's revision or time of recording. Backups leave its rows out, so its aggregate must keep all events.
 */
export function withKeyRows(index: Index): Index {
  const fingerprint = keyRowsFingerprint(index);
  return { ...index, version: index.version + 1, fingerprint };
}

/** Gives an index a name that callers can neither list nor search. Ringfold's own writes search it, so it is eager. */
export function reservedIndex(index: Index): Index {
  return { ...index, name: `$${index.name}`, isEager: true };
}
