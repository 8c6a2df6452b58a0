import { EVENT_INDEX, type IndexName } from './model.js';

export interface IndexedKey {
  readonly index: IndexName;
  readonly key: string;
}

export interface KeyEvent extends IndexedKey {
  readonly type: 'taken' | 'freed';
}

/** A time in which a customer has had a key. */
export interface Holding extends IndexedKey {
  readonly customerId: string;
  readonly fromMs: number;
  /** Infinite while it lasts. */
  untilMs: number;
}

export function isSameKey(one: IndexedKey, other: IndexedKey): boolean {
  return one.index === other.index && one.key === other.key;
}

/** Returns the keys that a customer has after one write. Only the state after all its events counts. */
export function keysAfter(before: readonly IndexedKey[], events: readonly KeyEvent[]): IndexedKey[] {
  let keys = [...before];
  for (const { type, index, key } of events) {
    if (type === 'freed' && index === EVENT_INDEX) continue;
    keys = keys.filter((one) => !isSameKey(one, { index, key }));
    if (type === 'taken') keys.push({ index, key });
  }
  return keys;
}

/** The oracle: who has had which key, and when. It uses neither the model's functions nor an index. */
export class Holders {
  readonly #all: Holding[] = [];
  #current: readonly Holding[] = [];

  get current(): readonly Holding[] {
    return this.#current;
  }

  keysOf(customerId: string): Holding[] {
    return this.#current.filter((one) => one.customerId === customerId);
  }

  holderOf(key: IndexedKey): string | undefined {
    return this.#current.find((one) => isSameKey(one, key))?.customerId;
  }

  historyOf(key: IndexedKey): Holding[] {
    return this.#all.filter((one) => isSameKey(one, key));
  }

  /** Gives a customer exactly these keys from now on. */
  set(
    customerId: string,
    keys: readonly IndexedKey[],
    nowMs: number,
  ): { taken: Holding[]; freed: Holding[] } {
    const before = this.keysOf(customerId);
    const freed = before.filter((held) => !keys.some((key) => isSameKey(held, key)));
    const taken = keys
      .filter((key) => !before.some((held) => isSameKey(held, key)))
      .map(({ index, key }) => ({
        index,
        key,
        customerId,
        fromMs: nowMs,
        untilMs: Number.POSITIVE_INFINITY,
      }));
    for (const holding of freed) holding.untilMs = nowMs;
    this.#all.push(...taken);
    this.#current = [...this.#current.filter((one) => !freed.includes(one)), ...taken];
    return { taken, freed };
  }
}
