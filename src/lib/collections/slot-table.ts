/**
 * Stores values under small integers, and reuses free ones. A Map costs more when values come and go fast: after it has
 * grown, its old table still points to the values, so the young-generation collector keeps dead objects alive.
 */
export class SlotTable<Value> {
  private readonly slots: (Value | undefined)[] = [];
  private readonly free: number[] = [];

  get size(): number {
    return this.slots.length - this.free.length;
  }

  /** @returns the value's number, from 0 on */
  add(value: Value): number {
    const slot = this.free.pop() ?? this.slots.length;
    this.slots[slot] = value;
    return slot;
  }

  get(slot: number): Value | undefined {
    return this.slots[slot];
  }

  /** @returns the value that had this number */
  remove(slot: number): Value | undefined {
    const value = this.slots[slot];
    if (value === undefined) return undefined;
    this.slots[slot] = undefined;
    this.free.push(slot);
    return value;
  }

  values(): Value[] {
    return this.slots.filter((value) => value !== undefined);
  }
}
