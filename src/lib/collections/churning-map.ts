/** The map is renewed after this many deletions, or after as many as it has entries if that is more. */
const DELETIONS_MIN = 512;

/**
 * A map for entries that come and go by the thousand each second. V8 links each outgrown table of a `Map` to the next.
 * Once one table is in the old generation, it keeps all later ones alive, with their deleted values, until a full
 * collection. Moving the entries to a new `Map` now and then ends that chain.
 */
export class ChurningMap<Key, Value> {
  private entries = new Map<Key, Value>();
  private deletionCount = 0;

  get size(): number {
    return this.entries.size;
  }

  has(key: Key): boolean {
    return this.entries.has(key);
  }

  get(key: Key): Value | undefined {
    return this.entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.entries.set(key, value);
  }

  /** Returns whether the key was there. */
  delete(key: Key): boolean {
    if (!this.entries.delete(key)) return false;
    if (++this.deletionCount >= Math.max(DELETIONS_MIN, this.entries.size)) {
      this.deletionCount = 0;
      this.entries = new Map(this.entries);
    }
    return true;
  }

  /** Returns a copy, so the map may change while the caller iterates. */
  values(): Value[] {
    return [...this.entries.values()];
  }

  /** Empties the map, and returns its values. */
  takeAll(): Value[] {
    const values = this.values();
    this.entries = new Map();
    return values;
  }
}
