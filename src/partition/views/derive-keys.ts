import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { encodeIndexKey } from '../../core/model/index-keys.js';
import { encodeKey, LEFT_OUT_KEY } from '../../core/model/ordered-key.js';
import type { Index, ProjectedEvent } from '../../core/model/view-types.js';
import { hasKeyRows } from '../../core/stream/checkpoints.js';
import type { CustomerKeysChange } from '../../core/stream/log-entry.js';
import { areShortBytesEqual, latin1Text } from '../../lib/binary/bytes.js';
import { customerPart } from '../write/checkpoint-changes.js';

/** After this many changed customers in a row, the next ones are taken to have changed too. */
const STREAK_MIN = 8;
/** During a streak, one customer in this many is still compared, to detect its end. */
const STREAK_SAMPLE = 32;

/** Collects one step's changes to an index whose keys come from states. */
export class StateKeys {
  readonly definition: Index;
  readonly changes: CustomerKeysChange[] = [];
  sizeBytes = 0;
  keyCount = 0;
  /** The customers of this step, each with whether its stream begins here. */
  private readonly seen = new Map<string, boolean>();
  private readonly keysRowOf: (who: Uint8Array) => Uint8Array | undefined;
  private streak = 0;

  constructor(definition: Index, keysRowOf: (who: Uint8Array) => Uint8Array | undefined) {
    this.definition = definition;
    this.keysRowOf = keysRowOf;
  }

  /** Returns false if this step has indexed the event's customer already. */
  begin({ customerId, revision }: { readonly customerId: string; readonly revision: number }): boolean {
    if (this.seen.has(customerId)) return false;
    this.seen.set(customerId, revision === 0);
    return true;
  }

  /** @throws FOLD_FAILED when the author's function fails for the state */
  update(customerId: string, state: unknown): void {
    this.set(customerId, this.definition.keysOf(state, customerId).map(encodeIndexKey));
  }

  /** Replaces the customer's keys by the mark that no search returns. */
  leaveOut(customerId: string): void {
    this.set(customerId, [LEFT_OUT_KEY]);
  }

  /**
   * Records a customer's keys, unless a comparison shows that they are stored already. Applying the entry compares the
   * keys with the stored ones in any case. Comparing them here only keeps the entry small, which is not worth a read
   * while all customers change: in a build, or in an index by the last order.
   */
  private set(customerId: string, keys: readonly Uint8Array[]): void {
    const isNew = this.seen.get(customerId);
    if (isNew && keys.length === 0) return;
    const isCompared = !isNew && (this.streak < STREAK_MIN || this.streak % STREAK_SAMPLE === 0);
    if (isCompared && this.areStored(customerId, keys)) {
      this.streak = 0;
      return;
    }
    this.streak++;
    this.changes.push({ customerId, keys, areAdded: false });
    this.sizeBytes += sizeOf(customerId, keys);
    this.keyCount += keys.length;
  }

  private areStored(customerId: string, keys: readonly Uint8Array[]): boolean {
    const row = this.keysRowOf(customerPart(customerId));
    const stored = row === undefined ? [] : decodeCustomerKeys(row);
    return keys.length === stored.length && keys.every((key, at) => areShortBytesEqual(key, stored[at]!));
  }
}

/** Collects one step's changes to an index whose keys come from events. */
export class EventKeys {
  private readonly definition: Index;
  private readonly added = new Map<string, Uint8Array[]>();
  /** By customer: the stored keys and the added ones, as texts. */
  private readonly held = new Map<string, Set<string>>();
  private readonly stored = new Map<string, readonly Uint8Array[]>();
  private readonly keysRowOf: (who: Uint8Array) => Uint8Array | undefined;
  sizeBytes = 0;
  keyCount = 0;

  constructor(definition: Index, keysRowOf: (who: Uint8Array) => Uint8Array | undefined) {
    this.definition = definition;
    this.keysRowOf = keysRowOf;
  }

  /**
   * A full list takes no further keys, because they would displace the mark of a left-out customer in the end. Only a
   * built-in index takes them, since its searches go on.
   * @throws FOLD_FAILED if the author's function fails, or the customer's list is full
   */
  count(event: ProjectedEvent): void {
    const keys = this.definition.keysOfEvent!(event).map(encodeKey);
    if (keys.length === 0) return;
    const { customerId } = event;
    const isFull = mayFillIndex(this.definition, event) && !this.#hasRoom(customerId, keys);
    if (!isFull || isBuiltInViewVersion(this.definition.version)) this.#add(customerId, keys);
    if (isFull) throw tooManyKeys(customerId);
  }

  /** Adds the mark of a left-out customer in place of an event's keys. */
  leaveOut(customerId: string): void {
    this.#add(customerId, [LEFT_OUT_KEY]);
  }

  #add(customerId: string, keys: readonly Uint8Array[]): void {
    const known = this.added.get(customerId) ?? [];
    const isNew = (key: Uint8Array) => !known.some((one) => areShortBytesEqual(one, key));
    this.added.set(customerId, [...known, ...keys.filter(isNew)]);
    for (const key of keys) this.held.get(customerId)?.add(latin1Text(key));
    this.sizeBytes += sizeOf(customerId, keys);
    this.keyCount += keys.length;
  }

  /** Whether the customer's list can take these keys without losing its oldest ones. */
  #hasRoom(customerId: string, keys: readonly Uint8Array[]): boolean {
    if (!this.stored.has(customerId)) {
      const row = this.keysRowOf(customerPart(customerId));
      this.stored.set(customerId, row === undefined ? [] : decodeCustomerKeys(row));
    }
    const [stored, added] = [this.stored.get(customerId)!, this.added.get(customerId) ?? []];
    if (stored.length + added.length + keys.length <= LIMITS.eventKeysPerCustomerMax) return true;
    const held = this.held.getOrInsertComputed(
      customerId,
      () => new Set([...stored, ...added].map(latin1Text)),
    );
    const newCount = new Set(keys.map(latin1Text)).difference(held).size;
    return newCount === 0 || held.size + newCount <= LIMITS.eventKeysPerCustomerMax;
  }

  changes(): { customers: CustomerKeysChange[] } {
    return { customers: [...this.added].map(([customerId, keys]) => ({ customerId, keys, areAdded: true })) };
  }
}

/** Whether the stream is long enough to have more keys than the index keeps. Key rows have no such limit. */
export function mayFillIndex(index: Index, { revision }: { readonly revision: number }): boolean {
  return !hasKeyRows(index) && (revision + 1) * LIMITS.keysPerCustomerMax > LIMITS.eventKeysPerCustomerMax;
}

export function tooManyKeys(customerId: string): RingfoldError {
  const reason = `more than ${LIMITS.eventKeysPerCustomerMax} keys`;
  return new RingfoldError('FOLD_FAILED', `the events of customer '${customerId}' give ${reason}`, {
    details: { customerId },
  });
}

function sizeOf(customerId: string, keys: readonly Uint8Array[]): number {
  return keys.reduce((sum, key) => sum + key.length, customerId.length);
}
