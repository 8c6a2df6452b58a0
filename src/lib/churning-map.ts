/** The map is renewed after this many deletions, or after as many as it has entries. */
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

  delete(key: Key): void {
    this.entries.delete(key);
    if (++this.deletionCount < Math.max(DELETIONS_MIN, this.entries.size)) return;
    this.deletionCount = 0;
    this.entries = new Map(this.entries);
  }

  /** Empties the map, and returns its values. */
  takeAll(): Value[] {
    const values = [...this.entries.values()];
    this.entries = new Map();
    return values;
  }
}
