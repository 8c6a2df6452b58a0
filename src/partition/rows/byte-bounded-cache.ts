import { LRUCache } from 'lru-cache';

/** Stands for null, which the underlying cache does not take. Values are not wrapped, because there are millions. */
const NULL = {};

/** Keeps the most recently used values, up to `sizeBytesMax` by the sizes that `set` is given. */
export class ByteBoundedCache<Value extends object | string | null> {
  private readonly entries: LRUCache<string, object | string>;

  constructor(sizeBytesMax: number) {
    this.entries = new LRUCache({ maxSize: Math.max(1, sizeBytesMax) });
  }

  get(key: string): Value | undefined {
    const value = this.entries.get(key);
    return (value === NULL ? null : value) as Value | undefined;
  }

  /** As `get`, but the value does not count as used. */
  peek(key: string): Value | undefined {
    const value = this.entries.peek(key);
    return (value === NULL ? null : value) as Value | undefined;
  }

  /** A value larger than the whole cache is not kept. */
  set(key: string, value: Value, sizeBytes: number): void {
    this.entries.set(key, value ?? NULL, { size: Math.max(1, sizeBytes) });
  }

  delete(key: string): void {
    this.entries.delete(key);
  }
}
