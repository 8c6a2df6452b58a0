const NONE: readonly never[] = [];
/** `push` reserves room for 16 more items, so a shorter list is copied instead. */
const PUSHED_LENGTH_MIN = 16;

/** Lists by key, in little memory if most keys have one or two values. A value must not be an array. */
export class CompactMultimap<Value extends object> {
  readonly #byKey = new Map<string, Value | Value[]>();

  /** Returns the values in the order in which they were added. */
  get(key: string): readonly Value[] {
    const found = this.#byKey.get(key);
    if (found === undefined) return NONE;
    return Array.isArray(found) ? found : [found];
  }

  add(key: string, value: Value): void {
    const found = this.#byKey.get(key);
    if (found === undefined) this.#byKey.set(key, value);
    else if (!Array.isArray(found)) this.#byKey.set(key, [found, value]);
    else if (found.length < PUSHED_LENGTH_MIN) this.#byKey.set(key, found.concat([value]));
    else found.push(value);
  }

  delete(key: string, value: Value): void {
    const others = this.get(key).filter((other) => other !== value);
    this.#byKey.set(key, others);
  }
}
