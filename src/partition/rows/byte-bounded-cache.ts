import { LRUCache } from 'lru-cache';

/** For null, which the cache below does not take. Nothing is wrapped: there are millions of values. */
const NULL = {};

/** Keeps what was used last, as much as fits into `sizeBytesMax` by the sizes it is told. */
export class ByteBoundedCache<Value extends object | null> {
  private readonly entries: LRUCache<string, object>;

  constructor(sizeBytesMax: number) {
    this.entries = new LRUCache({ maxSize: Math.max(1, sizeBytesMax) });
  }

  get(key: string): Value | undefined {
    const value = this.entries.get(key);
    return (value === NULL ? null : value) as Value | undefined;
  }

  /** A value larger than the whole cache is not kept. */
  set(key: string, value: Value, sizeBytes: number): void {
    this.entries.set(key, value ?? NULL, { size: Math.max(1, sizeBytes) });
  }

  delete(key: string): void {
    this.entries.delete(key);
  }

  clear(): void {
    this.entries.clear();
  }

  get sizeBytes(): number {
    return this.entries.calculatedSize;
  }

  get count(): number {
    return this.entries.size;
  }
}
