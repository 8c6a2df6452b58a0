/** The offsets of an entry's fields. The id is in UTF-16, and the value follows it. */
const SIZE = 0;
const HASH = 4;
const KIND = 8;
const ID_LENGTH = 12;
const STATUS = 16;
const ID = 18;

const ERASED = 0;
const UNREAD = 1;
const READ = 2;

/** Sizes are rounded up to this, so that a value which changes a little usually keeps its place. */
const SIZE_STEP_BYTES = 16;

export function entrySizeBytes(id: string, valueBytes: number): number {
  return Math.ceil((ID + 2 * id.length + valueBytes) / SIZE_STEP_BYTES) * SIZE_STEP_BYTES;
}

/** Memory, and two views of it. */
export interface PackedMemory {
  /** Equals `bytes.buffer`, which is slow to read. */
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
  readonly view: DataView;
}

/** A buffer of entries, one after the other. Methods name an entry by its offset. An erased entry keeps only its size. */
export class Chunk implements PackedMemory {
  readonly number: number;
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
  readonly view: DataView;
  /** The offset after the last entry. */
  end = 0;
  liveBytes = 0;

  constructor(number: number, sizeBytes: number) {
    const memory = new ArrayBuffer(sizeBytes);
    this.number = number;
    this.memory = memory;
    this.bytes = Buffer.from(memory);
    this.view = new DataView(memory);
  }

  get freeBytes(): number {
    return this.bytes.length - this.end;
  }

  get isSparse(): boolean {
    return this.liveBytes * 2 < this.bytes.length;
  }

  /** Adds an entry whose value is still zero, and returns its offset. */
  add(hash: number, kind: number, id: string, sizeBytes: number): number {
    const { view } = this;
    const entry = this.#take(sizeBytes);
    view.setUint32(entry + SIZE, sizeBytes, true);
    view.setInt32(entry + HASH, hash, true);
    view.setUint32(entry + KIND, kind, true);
    view.setUint32(entry + ID_LENGTH, id.length, true);
    view.setUint8(entry + STATUS, UNREAD);
    for (let at = 0; at < id.length; at++) view.setUint16(entry + ID + 2 * at, id.charCodeAt(at), true);
    return entry;
  }

  /** Adds a copy of another chunk's entry, and returns its offset. The copy counts as unread. */
  addCopy(source: Chunk, sourceEntry: number): number {
    const sizeBytes = source.sizeOf(sourceEntry);
    const entry = this.#take(sizeBytes);
    source.bytes.copy(this.bytes, entry, sourceEntry, sourceEntry + sizeBytes);
    this.bytes[entry + STATUS] = UNREAD;
    return entry;
  }

  hasKey(entry: number, kind: number, id: string): boolean {
    const { view } = this;
    if (view.getUint32(entry + KIND, true) !== kind) return false;
    if (view.getUint32(entry + ID_LENGTH, true) !== id.length) return false;
    for (let at = 0; at < id.length; at++)
      if (view.getUint16(entry + ID + 2 * at, true) !== id.charCodeAt(at)) return false;
    return true;
  }

  sizeOf(entry: number): number {
    return this.view.getUint32(entry + SIZE, true);
  }

  hashOf(entry: number): number {
    return this.view.getInt32(entry + HASH, true);
  }

  valueStart(entry: number): number {
    return entry + ID + 2 * this.view.getUint32(entry + ID_LENGTH, true);
  }

  isErased(entry: number): boolean {
    return this.bytes[entry + STATUS] === ERASED;
  }

  wasRead(entry: number): boolean {
    return this.bytes[entry + STATUS] === READ;
  }

  markRead(entry: number): void {
    this.bytes[entry + STATUS] = READ;
  }

  /** Zeroes the few bytes after a value, which may be the end of a longer value that it has replaced. */
  erasePadding(entry: number, valueBytes: number): void {
    const end = entry + this.sizeOf(entry);
    for (let at = this.valueStart(entry) + valueBytes; at < end; at++) this.bytes[at] = 0;
  }

  erase(entry: number): void {
    const sizeBytes = this.sizeOf(entry);
    this.bytes.fill(0, entry + HASH, entry + sizeBytes);
    this.liveBytes -= sizeBytes;
  }

  #take(sizeBytes: number): number {
    this.end += sizeBytes;
    this.liveBytes += sizeBytes;
    return this.end - sizeBytes;
  }
}
