import type { NewKey } from '../../core/append-checks.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { LIMITS } from '../../core/limits.js';
import { withoutAmount } from '../../core/model/index-keys.js';
import { isKeyError, keysUnknown } from '../../core/model/key-errors.js';
import type { Model } from '../../core/model/model.js';
import { decodeKey, LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import { isOutgoing } from '../../core/model/rollout.js';
import type { NewEvent } from '../../core/model/rules.js';
import {
  type KeyChange,
  keyChangesOf,
  modelFailureIn,
  type StreamState,
} from '../../core/model/unique-keys.js';
import type { Index } from '../../core/model/view-types.js';
import type { AppendEntry, StreamAppend } from '../../core/stream/log-entry.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import type { Cancel } from '../../ports/clock.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import type { CustomerAddress } from '../rows/keys.js';
import { tooManyKeys } from '../views/derive-keys.js';
import { stateIn } from '../views/derive-step.js';
import type { ViewsJob } from '../views/views-job.js';
import { changesKeys, keyHashOf } from './recent-keys.js';

const LEFT_OUT = latin1Text(LEFT_OUT_KEY);
/** A lookup by time is not cached, so a state with only the built-in fields cannot pass for the whole one. */
const UNCACHED = { kind: 'time', timeMs: Number.POSITIVE_INFINITY } as const;

/** Thrown if a split, a restore or a change of leader has overtaken a write before its entry was offered. */
export const OVERTAKEN = new RingfoldError('UNAVAILABLE', 'the write must be decided again');

export interface VersionKey {
  readonly version: number;
  readonly key: string;
}

/** The keys that a write adds to one index, in any of its versions. */
export interface NewKeys {
  readonly index: string;
  readonly keys: readonly VersionKey[];
  /** The index has left the customer out, and the write ends that. */
  readonly isRepair: boolean;
}

export interface KeyClaim {
  readonly customerId: string;
  readonly newKeys: readonly NewKeys[];
  readonly context: CallContext;
  /** When the write arrived, on the monotonic clock. A customer's queued writes would otherwise each wait the whole time. */
  readonly sinceMs?: number;
  /** Ends a wait by throwing. */
  check?(): void;
}

/** Keeps other customers from taking keys, in the whole cluster. */
export interface KeyReserver {
  /**
   * Resolves once no other customer has one of the keys, or can get it before the returned function is called.
   * @throws KEY_TAKEN, FOLD_FAILED, UNAVAILABLE, RESOURCE_EXHAUSTED
   */
  reserve(claim: KeyClaim): Promise<Cancel>;
  /** Reserves nothing. @throws as `reserve` */
  checkFree(claim: KeyClaim): Promise<void>;
}

export interface KeyEnvironment {
  model: Model;
  featureLevel: () => number;
  /** As `enforcedIndexesOf`. */
  uniqueIndexes: readonly Index[];
  keyReserver: KeyReserver;
}

export type OtherStates = ReadonlyMap<Index, StreamState>;

interface KeyStates {
  /** The model's own state, as in `StreamState`. */
  readonly stored: unknown;
  readonly others: OtherStates | undefined;
}

/** An entry that the rules allow, and its changes to unique indexes that need a check. */
export interface Decision {
  readonly entry: AppendEntry;
  readonly changes: readonly KeyChange[];
}

/** A write in its customer's turn. */
export interface CheckedWrite<Result> extends Pick<KeyClaim, 'context' | 'sinceMs'> {
  /** The tenure in which the states were read. */
  readonly tenure: number | undefined;
  /** Decides the write at the present time. Undefined if a state is outdated. */
  decide(): Decision | undefined | Promise<Decision | undefined>;
  /** Resolves or rejects when the log has answered the entry. */
  offer(entry: AppendEntry): Promise<Result>;
}

/** The side of a partition's writes in the protocol of `service/queries/key-reservations.ts`. */
export class KeyChecks {
  readonly #environment: KeyEnvironment;
  readonly #copy: PartitionCopy;
  readonly #views: ViewsJob;
  readonly #lookups: Lookups;
  readonly #previousLookups: Pick<Lookups, 'find'> | undefined;
  /** Stands for the present turn of the event loop, if a write has asked for it. */
  #turn: object | undefined;

  constructor(environment: KeyEnvironment, copy: PartitionCopy, lookups: Lookups, views: ViewsJob) {
    this.#environment = environment;
    this.#copy = copy;
    this.#views = views;
    this.#lookups = lookups;
    this.#previousLookups = environment.model.previous && lookups.forPreviousModel();
  }

  get isEnforced(): boolean {
    return this.#environment.featureLevel() >= FEATURE_LEVELS.uniqueKeys;
  }

  concerns(stream: StreamAppend): boolean {
    for (const index of this.#environment.uniqueIndexes)
      if (changesKeys(stream, index)) return this.isEnforced;
    return false;
  }

  /**
   * Folds the states of the indexes that are not derived from the model's own state. These are the versions that only the
   * previous model of a rollout has, and the indexes of built-in fields if an extension's fold fails.
   * @param hasFailed whether the model cannot fold the stream of this aggregate
   */
  async otherStates(
    { streams }: AppendEntry,
    address: CustomerAddress,
    hasFailed: (type: string) => boolean,
  ): Promise<OtherStates> {
    const { model, uniqueIndexes } = this.#environment;
    const states = new Map<Index, StreamState>();
    for (const index of uniqueIndexes.filter((one) => streams.some((stream) => changesKeys(stream, one)))) {
      const type = index.aggregateType;
      const isPrevious = isOutgoing(model, index);
      const isSpared = hasFailed(type) && !index.needsExtension && index.keysOfEvent === undefined;
      const aggregate = isPrevious
        ? model.previous!.aggregate(type)
        : isSpared && model.aggregate(type).hooks?.builtInPart;
      if (!aggregate) continue;
      const find = async () =>
        await (isPrevious
          ? this.#previousLookups!.find(address, aggregate, undefined)
          : this.#lookups.find(address, aggregate, UNCACHED));
      const stored = await new PartitionScope(this.#copy).read(find).then(stateIn, modelFailureIn);
      states.set(index, { aggregate, stored });
    }
    return states;
  }

  changesOf(
    customerId: string,
    stream: StreamAppend,
    { stored, others }: KeyStates,
    events: readonly NewEvent[],
    onFolded?: (folded: StreamAppend['folded']) => void,
  ): KeyChange[] {
    const { model, uniqueIndexes } = this.#environment;
    const aggregate = model.aggregate(stream.aggregateType);
    const own = uniqueIndexes.filter((index) => changesKeys(stream, index) && !others?.has(index));
    const changes = keyChangesOf(own, customerId, { aggregate, stored }, events, (state) =>
      onFolded?.({ stateVersion: aggregate.stateVersion, state }),
    );
    for (const [index, other] of others ?? []) {
      // The previous model's indexes stop at an event of the second step, so they have no keys to reserve.
      const hasStopped = other.stored instanceof RingfoldError && other.stored.code === 'MODEL_OUTDATED';
      if (changesKeys(stream, index) && !(hasStopped && isOutgoing(model, index)))
        changes.push(...keyChangesOf([index], customerId, other, events));
    }
    return changes;
  }

  /** Returns the error with which a unique index would refuse these events now, or else their new keys. */
  async preview(
    customerId: string,
    stream: StreamAppend,
    states: KeyStates,
    events: readonly NewEvent[],
    context: CallContext,
  ): Promise<RingfoldError | NewKey[]> {
    if (!this.concerns(stream)) return [];
    try {
      const newKeys = await this.#newKeys(customerId, this.changesOf(customerId, stream, states, events));
      await this.#environment.keyReserver.checkFree({ customerId, newKeys, context });
      const jsonOf = (key: string) => JSON.stringify(decodeKey(Buffer.from(key, 'latin1')).key);
      return newKeys.flatMap(({ index, keys }) =>
        [...new Set(keys.map(({ key }) => jsonOf(key)))].map((key) => ({ index, key })),
      );
    } catch (thrown) {
      return isKeyError(thrown) ? thrown : modelFailureIn(thrown);
    }
  }

  /** Offers the entry while its new keys are reserved. @throws OVERTAKEN, and as `KeyReserver.reserve` */
  async store<Result>(first: Decision, write: CheckedWrite<Result>): Promise<Result> {
    const copy = this.#copy;
    const { customerId } = first.entry;
    const turn = this.#presentTurn();
    const { signal } = copy;
    const check = () => {
      if (signal.aborted || copy.log.tenure !== write.tenure) throw OVERTAKEN;
    };
    const newKeys = await this.#newKeys(customerId, first.changes);
    const release = await this.#environment.keyReserver.reserve({
      customerId,
      newKeys,
      context: write.context,
      sinceMs: write.sinceMs,
      check,
    });
    try {
      // An entry that has waited needs a new time. It keeps the first one only if its keys depend on that.
      const again = turn === this.#turn ? undefined : await write.decide();
      const { entry } = again !== undefined && haveSameKeys(again.changes, first.changes) ? again : first;
      entry.newKeyHashes = newKeys.flatMap(({ keys }) =>
        keys.map(({ key }) => keyHashOf(Buffer.from(key, 'latin1'))),
      );
      check();
      return await write.offer(entry);
    } finally {
      release();
    }
  }

  #presentTurn(): object {
    if (this.#turn !== undefined) return this.#turn;
    this.#copy.clock.defer(() => {
      this.#turn = undefined;
    });
    this.#turn = {};
    return this.#turn;
  }

  /** @throws FOLD_FAILED if an index would leave the customer out; as `ViewsJob.keysOf` */
  async #newKeys(customerId: string, changes: readonly KeyChange[]): Promise<NewKeys[]> {
    const byIndex = new Map<string, NewKeys>();
    for (const change of changes) {
      const stored = change.areNew ? [] : await this.#storedKeys(customerId, change);
      const { name, version } = change.index;
      const other = byIndex.get(name);
      const keys = [
        ...(other?.keys ?? []),
        ...addedKeys(customerId, change, stored).map((key) => ({ version, key })),
      ];
      const isRepair =
        other?.isRepair || (stored.includes(LEFT_OUT) && change.index.keysOfEvent === undefined);
      if (keys.length > 0) byIndex.set(name, { index: name, keys, isRepair });
    }
    return [...byIndex.values()];
  }

  async #storedKeys(customerId: string, { index, keys }: KeyChange): Promise<string[]> {
    const read = async (mayLag: boolean) => {
      const stored = await this.#views.keysOf(index, customerId, mayLag).catch((thrown) => {
        throw RingfoldError.from(thrown).code === 'FOLD_FAILED' ? keysUnknown(index.name, thrown) : thrown;
      });
      // A build will leave out a customer whose present keys are unknown.
      return stored?.map((key) => latin1Text(withoutAmount(key))) ?? (index.keysOfEvent ? [] : [LEFT_OUT]);
    };
    if (index.keysOfEvent === undefined || !Array.isArray(keys)) return await read(false);
    // No event frees such a key, so an index that lags can show that all keys are old.
    const known = await read(true);
    return new Set(keys).isSubsetOf(new Set(known)) ? known : await read(false);
  }
}

/** @throws FOLD_FAILED if the index has the customer, and would leave it out */
export function addedKeys(
  customerId: string,
  { index, keys }: KeyChange,
  stored: readonly string[],
): readonly string[] {
  if (keys instanceof RingfoldError) {
    if (index.keysOfEvent === undefined && stored.includes(LEFT_OUT)) return [];
    throw keysUnknown(index.name, keys);
  }
  const added = stored.length === 0 ? keys : [...new Set(keys).difference(new Set(stored))];
  const count = added.length + (index.keysOfEvent === undefined ? 0 : stored.length);
  if (added.length > 0 && count > LIMITS.eventKeysPerCustomerMax)
    throw keysUnknown(index.name, tooManyKeys(customerId));
  return added;
}

function haveSameKeys(some: readonly KeyChange[], others: readonly KeyChange[]): boolean {
  const textOf = (changes: readonly KeyChange[]) =>
    JSON.stringify(
      changes.map(({ index, keys }) => [index.name, index.version, Array.isArray(keys) && keys]),
    );
  return textOf(some) === textOf(others);
}
