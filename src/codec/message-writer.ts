import { utf8Bytes } from '../lib/binary/bytes.js';
import type { Scratch } from '../lib/binary/scratch-buffer.js';

/** A buffer that grew beyond this size is not reused. */
const KEPT_BYTES_MAX = 256 * 1024;
const FIRST_BYTES = 4096;
/**
 * Texts up to this length are written byte by byte, which is cheaper than a call into Node. Their length fits one byte.
 */
const SHORT_TEXT_MAX = 64;
const SHORT_BYTES_MAX = 24;
/** `copy` allocates a view of its source, so the views for messages up to this size are cached. */
const SHORT_MESSAGE_MAX = 1024;
const ONE_BYTE_MAX = 0x7f;
const VARINT_BYTES_MAX = 10;
const WIRE_VARINT = 0;
const WIRE_LENGTH = 2;
const RECENT_NAMES_MAX = 512;

/**
 * Writes protobuf messages front to back into one reused buffer. protobufjs allocates an object for every field, which
 * is too slow for rows and answers. Generated code uses this class as its `Writer`. 64-bit integers are plain numbers
 * (https://protobuf.dev/programming-guides/encoding/).
 */
export class MessageWriter {
  /** The writer that is free for reuse. One is enough, because only an error can interrupt writing. */
  private static idle: MessageWriter | undefined;
  static readonly #recentNames = new Map<string, Uint8Array>();
  private buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  private at = 0;
  /** The positions of the length prefixes of open nested messages. */
  private readonly forks: number[] = [];
  /** For each depth, the bytes that `fork` reserves. That is what the last message needed, since most resemble it. */
  readonly #prefixBytes: number[] = [];
  /** Views of the buffer's beginning, by their size. */
  readonly #views = new Array<Buffer | undefined>(SHORT_MESSAGE_MAX + 1).fill(undefined);

  static create(): MessageWriter {
    const writer = MessageWriter.idle ?? new MessageWriter();
    MessageWriter.idle = undefined;
    return writer;
  }

  /** Returns a copy of the message, in `scratch` if that is given. The writer must not be used afterwards. */
  finish(scratch?: Scratch): Buffer {
    const { buffer, at } = this;
    const message = scratch?.take(at) ?? Buffer.allocUnsafe(at);
    if (at > SHORT_MESSAGE_MAX) buffer.copy(message, 0, 0, at);
    else {
      this.#views[at] ??= buffer.subarray(0, at);
      message.set(this.#views[at]);
    }
    if (buffer.length <= KEPT_BYTES_MAX) {
      this.at = 0;
      MessageWriter.idle = this;
    }
    return message;
  }

  /** Begins an integer, boolean or enum field. Its value must follow. */
  varintField(fieldNumber: number): this {
    return this.uint32((fieldNumber << 3) | WIRE_VARINT);
  }

  /** Begins a string, bytes or message field. Its value must follow. */
  lengthField(fieldNumber: number): this {
    return this.uint32((fieldNumber << 3) | WIRE_LENGTH);
  }

  uint32(value: number): this {
    this.reserve(VARINT_BYTES_MAX);
    this.putUint32(value >>> 0);
    return this;
  }

  int32(value: number): this {
    return this.int64(value | 0);
  }

  /** @throws RangeError when it is NaN or infinite */
  uint64(value: number): this {
    return this.int64(value);
  }

  /** @throws RangeError when it is NaN or infinite */
  int64(value: number): this {
    this.reserve(VARINT_BYTES_MAX);
    if (value >= 0 && value <= Number.MAX_SAFE_INTEGER) this.putVarint(value);
    else this.putBigVarint(BigInt.asUintN(64, BigInt(value)));
    return this;
  }

  /** Zigzag: small magnitudes are short, whatever their sign. */
  sint64(value: number): this {
    this.reserve(VARINT_BYTES_MAX);
    const doubled = Math.abs(value) * 2;
    if (Number.isSafeInteger(doubled)) this.putVarint(value < 0 ? doubled - 1 : doubled);
    else this.putBigVarint(BigInt(Math.abs(value)) * 2n - (value < 0 ? 1n : 0n));
    return this;
  }

  bool(value: boolean): this {
    return this.uint32(value ? 1 : 0);
  }

  /** Lone surrogates become replacement characters. */
  string(value: string): this {
    if (value.length <= SHORT_TEXT_MAX && this.putAscii(value)) return this;
    const sizeBytes = Buffer.byteLength(value);
    this.uint32(sizeBytes).reserve(sizeBytes);
    this.at += this.buffer.write(value, this.at, 'utf8');
    return this;
  }

  /** Writes a short string that keeps recurring. It usually copies the bytes of an earlier call. */
  name(value: string): this {
    let encoded = MessageWriter.#recentNames.get(value);
    if (encoded === undefined) {
      if (MessageWriter.#recentNames.size === RECENT_NAMES_MAX) MessageWriter.#recentNames.clear();
      // A Buffer would keep the rest of Node's pool alive.
      encoded = new Uint8Array(utf8Bytes(value));
      MessageWriter.#recentNames.set(value, encoded);
    }
    return this.bytes(encoded);
  }

  bytes(value: Uint8Array): this {
    const { length } = value;
    this.uint32(length).reserve(length);
    const { buffer, at } = this;
    if (length > SHORT_BYTES_MAX) buffer.set(value, at);
    else for (let index = 0; index < length; index++) buffer[at + index] = value[index]!;
    this.at += length;
    return this;
  }

  /** Begins a nested message. */
  fork(): this {
    const depth = this.forks.push(this.at) - 1;
    if (depth === this.#prefixBytes.length) this.#prefixBytes.push(1);
    this.reserve(VARINT_BYTES_MAX);
    this.at += this.#prefixBytes[depth]!;
    return this;
  }

  /** Ends a nested message. If its length needs more or fewer bytes than were reserved, the content is moved. */
  ldelim(): this {
    const lengthAt = this.forks.pop()!;
    const depth = this.forks.length;
    const start = lengthAt + this.#prefixBytes[depth]!;
    const length = this.at - start;
    const prefixBytes = uint32Bytes(length);
    if (lengthAt + prefixBytes !== start) {
      this.reserve(prefixBytes);
      this.buffer.copyWithin(lengthAt + prefixBytes, start, this.at);
      this.#prefixBytes[depth] = prefixBytes;
    }
    this.at = lengthAt;
    this.putUint32(length);
    this.at += length;
    return this;
  }

  /** Returns false, and writes nothing, if the text is not ASCII. Its length must fit one byte. */
  private putAscii(value: string): boolean {
    const { length } = value;
    this.reserve(length + 1);
    const { buffer, at } = this;
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index);
      if (code > ONE_BYTE_MAX) return false;
      buffer[at + 1 + index] = code;
    }
    buffer[at] = length;
    this.at = at + 1 + length;
    return true;
  }

  private putUint32(value: number): void {
    const { buffer } = this;
    let { at } = this;
    let rest = value;
    while (rest > ONE_BYTE_MAX) {
      buffer[at++] = (rest & ONE_BYTE_MAX) | 0x80;
      rest >>>= 7;
    }
    buffer[at++] = rest;
    this.at = at;
  }

  private putVarint(value: number): void {
    let rest = value;
    while (rest >= 2 ** 32) {
      this.buffer[this.at++] = (rest & ONE_BYTE_MAX) | 0x80;
      rest = Math.floor(rest / 128);
    }
    this.putUint32(rest >>> 0);
  }

  private putBigVarint(value: bigint): void {
    let rest = value;
    for (; rest > 0x7fn; rest >>= 7n) this.buffer[this.at++] = Number(rest & 0x7fn) | 0x80;
    this.buffer[this.at++] = Number(rest);
  }

  private reserve(moreBytes: number): void {
    const neededBytes = this.at + moreBytes;
    if (neededBytes <= this.buffer.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(neededBytes, 2 * this.buffer.length));
    this.buffer.copy(larger, 0, 0, this.at);
    this.buffer = larger;
    this.#views.fill(undefined);
  }
}

function uint32Bytes(value: number): number {
  let sizeBytes = 1;
  for (let rest = value; rest > ONE_BYTE_MAX; rest >>>= 7) sizeBytes++;
  return sizeBytes;
}
