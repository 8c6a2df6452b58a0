import { isUtf8 } from 'node:buffer';
import protobuf from 'protobufjs/minimal.js';
import { MessageWriter } from './message-writer.js';

/** The longest string that `name()` caches. Its length prefix fits one byte. */
const NAME_BYTES_MAX = 0x7f;
const NO_BYTES = Buffer.alloc(0);
/** The constructor with which the language makes a view of a Buffer. */
const BufferView: new (memory: ArrayBufferLike, offset: number, length: number) => Buffer = Reflect.get(
  Buffer,
  Symbol.species,
);
const recentNames = new Array<string>(256).fill('');

/**
 * The runtime of the generated code: protobufjs with local changes. Its own settings are global to the process, and
 * would affect other users of the library.
 *
 * - 64-bit integers are plain numbers, and a value above 2^53 - 1 is an error instead of being rounded.
 * - A string that is not UTF-8 is an error, as proto3 demands. So is a string that is shorter than its length says.
 */
class StrictReader extends protobuf.BufferReader {
  #tag = 0;
  /** Caches `buf.buffer`, because each read of that property is a slow call into V8. */
  private memory: ArrayBufferLike | undefined = undefined;

  static override create(bytes: Uint8Array): StrictReader {
    const buffer = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    return new StrictReader(buffer);
  }

  // These return numbers, but the base class declares `Long`. `never` fits both.
  override uint64(): never {
    return toSafeNumber(this.varint()) as never;
  }

  override int64(): never {
    const unsigned = this.varintBig();
    return toSafeNumber(unsigned) as never;
  }

  override sint64(): never {
    const zigzag = this.varintBig();
    // Zigzag doubles the magnitude, so undo it before asking whether a number can hold it.
    const value = typeof zigzag === 'bigint' ? (zigzag >> 1n) ^ -(zigzag & 1n) : unzigzag(zigzag);
    return toSafeNumber(value) as never;
  }

  override string(): string {
    const length = this.uint32();
    const start = this.pos;
    const end = start + length;
    if (end > this.len) throw new RangeError(`index out of range: ${end} > ${this.len}`);
    if (length === 0) return '';
    this.pos = end;
    const buffer = this.buf as Buffer;
    // UTF-8 is the default. Naming it would cost a search among the encodings.
    const text = buffer.toString(undefined, start, end);
    // Invalid UTF-8 decodes to a replacement character. Valid text may contain one too, so then check the bytes.
    if (text.includes('�') && !isUtf8(buffer.subarray(start, end))) {
      throw new RangeError('a string is not valid UTF-8');
    }
    return text;
  }

  /** Returns a view, at half the cost of `subarray`. */
  override bytes(): Buffer {
    const length = this.uint32();
    const start = this.pos;
    if (start + length > this.len)
      throw new RangeError(`index out of range: ${start + length} > ${this.len}`);
    if (length === 0) return NO_BYTES;
    this.pos += length;
    this.memory ??= this.buf.buffer;
    return new BufferView(this.memory, this.buf.byteOffset + start, length);
  }

  /** Reads a string that keeps recurring, such as an event type. It usually returns the string of an earlier call. */
  name(): string {
    const { buf, pos } = this;
    const length = buf[pos] ?? 0;
    if (length === 0 || length > NAME_BYTES_MAX || pos + length >= this.len) return this.string();
    const slot = (length * 31 + buf[pos + 1]! * 7 + buf[pos + length]!) % recentNames.length;
    if (isAsciiAt(buf, pos + 1, length, recentNames[slot]!)) this.pos += 1 + length;
    else recentNames[slot] = this.string();
    return recentNames[slot]!;
  }

  /** Returns the number of the next field. Read its value next, or call `skipField`. */
  field(): number {
    this.#tag = this.tag();
    return this.#tag >>> 3;
  }

  skipField(): void {
    this.skipType(this.#tag & 7, 0, this.#tag >>> 3);
  }

  /** Limits reading to the nested message that comes next. Returns the end of the outer message, for `hasField`. */
  enter(): number {
    const outerEnd = this.len;
    const end = this.uint32() + this.pos;
    if (end > outerEnd) throw new RangeError(`index out of range: ${end} > ${outerEnd}`);
    this.len = end;
    return outerEnd;
  }

  /** Whether the nested message has another field. If not, reading continues in the outer message. */
  hasField(outerEnd: number): boolean {
    if (this.pos < this.len) return true;
    if (this.pos > this.len) throw new RangeError(`index out of range: ${this.pos} > ${this.len}`);
    this.len = outerEnd;
    return false;
  }

  /** An unsigned varint; a bigint only where a number could not hold it. */
  private varint(): number | bigint {
    let value = 0;
    let scale = 1;
    for (let length = 0; length < 7; length++) {
      const byte = this.nextByte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    return this.longVarint(value);
  }

  /** Like `varint`, but read as a signed 64-bit integer. */
  private varintBig(): number | bigint {
    const value = this.varint();
    return typeof value === 'bigint' ? BigInt.asIntN(64, value) : value;
  }

  private longVarint(low49: number): bigint {
    let value = BigInt(low49);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.nextByte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
    throw new RangeError('a varint is longer than 10 bytes');
  }

  private nextByte(): number {
    if (this.pos >= this.len) throw new RangeError(`index out of range: ${this.pos} >= ${this.len}`);
    return this.buf[this.pos++] as number;
  }
}

function isAsciiAt(bytes: Uint8Array, start: number, length: number, text: string): boolean {
  if (text.length !== length) return false;
  for (let at = 0; at < length; at++) {
    const byte = bytes[start + at]!;
    if (byte > 0x7f || byte !== text.charCodeAt(at)) return false;
  }
  return true;
}

function unzigzag(value: number): number {
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}

function toSafeNumber(value: number | bigint): number {
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw new RangeError(`integer ${value} is beyond 2^53 - 1`);
  return number;
}

export { MessageWriter as Writer, StrictReader as Reader };

/** What the generated code imports. `util` has no `Long`, so that defaults of 64-bit fields are the number 0. */
export default {
  Reader: StrictReader,
  Writer: MessageWriter,
  util: { ...protobuf.util, Long: undefined },
  roots: {},
};
