import { assert } from '../../lib/assert.js';
import { compareBytes, NO_BYTES } from '../../lib/binary/bytes.js';
import { invalidArgument } from '../errors.js';
import { LIMITS } from '../limits.js';
import type { EncodedKeyRange, Key, KeySelection } from './view-types.js';

/**
 * Encodes keys as bytes that sort like the keys: numbers by value, then texts by their UTF-8 bytes, then lists item by
 * item, the shorter first. No encoded key is a prefix of another, so anything may follow it in a row's key.
 *
 *     number   10, then the IEEE 754 double: its sign bit flipped, or all bits of a negative one
 *     text     20, then UTF-8 with 00 as 01 01 and 01 as 01 02, then 00
 *     list     30, then its items, then 00
 */
const NUMBER = 0x10;
const TEXT = 0x20;
const LIST = 0x30;
const END = 0x00;
const NUMBER_BYTES = 8;

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Keys are built here and then copied, because most are much shorter than the limit. */
const scratch = new Uint8Array(LIMITS.keyBytesMax);
const scratchView = new DataView(scratch.buffer);

/** @param key as `checkKey` returns it */
export function encodeKey(key: Key): Uint8Array {
  const end = put(key, 0);
  assert(end !== undefined, 'a key was checked before it is encoded');
  return scratch.slice(0, end);
}

/** An index gives this key to a customer for whom its function has failed. It sorts first, and no author can use it. */
export const LEFT_OUT_KEY = encodeKey(Number.NEGATIVE_INFINITY);

/** Returns a negative number, zero or a positive number, for sorting. */
export function compareKeys(one: Key, other: Key): number {
  return compareBytes(encodeKey(one), encodeKey(other));
}

/** Decodes the key at the start of the bytes, and returns it with its encoded length. */
export function decodeKey(bytes: Uint8Array): { key: Key; length: number } {
  if (bytes[0] !== LIST) return decodeItem(bytes, 0);
  const key: (string | number)[] = [];
  let at = 1;
  while (bytes[at] !== END) {
    const item = decodeItem(bytes, at);
    key.push(item.key);
    at += item.length;
  }
  return { key, length: at + 1 };
}

/**
 * Returns the range of the keys that match all selections.
 * @throws INVALID_ARGUMENT for a key that `checkKey` refuses, and for a prefix that is a number
 */
export function selectKeys(...selections: readonly KeySelection[]): EncodedKeyRange {
  let range: EncodedKeyRange = { start: NO_BYTES, end: undefined };
  for (const selection of selections) range = rangesOf(selection).reduce(intersection, range);
  return range;
}

function rangesOf({ equals, prefix, from, to }: KeySelection): EncodedKeyRange[] {
  const ranges: EncodedKeyRange[] = [];
  if (equals !== undefined) ranges.push(startingWith(encodeKey(checkKey(equals))));
  if (prefix !== undefined) ranges.push(startingWith(encodePrefix(checkKey(prefix))));
  if (from !== undefined) ranges.push({ start: encodeKey(checkKey(from)), end: undefined });
  if (to !== undefined) ranges.push({ start: NO_BYTES, end: encodeKey(checkKey(to)) });
  return ranges;
}

/** Whether the start of a range is the prefix of a text, and not a complete key. */
export function isTextPrefix(start: Uint8Array): boolean {
  return start[0] === TEXT && start.at(-1) !== END;
}

/** Whether a stored key is a list. */
export function isListKey(bytes: Uint8Array): boolean {
  return bytes[0] === LIST;
}

/** The lists whose first item is in the range. So `2026-12` also finds keys that consist of a day and a currency. */
export function withFirstItem({ start, end }: EncodedKeyRange): EncodedKeyRange {
  const inList = (bytes: Uint8Array) => Uint8Array.of(LIST, ...bytes);
  return { start: inList(start), end: end && inList(end) };
}

/**
 * Checks a key from user code or a caller, and turns -0 into 0.
 * @throws INVALID_ARGUMENT unless it is a text, a finite number or a list of at least one of them, of at most 512
 * encoded bytes
 */
export function checkKey(value: unknown): Key {
  const key = Array.isArray(value) ? checkList(value) : checkItem(value, 'a key');
  if (put(key, 0) === undefined) {
    throw invalidArgument(`a key has more than ${LIMITS.keyBytesMax} bytes as it is stored: make it shorter`);
  }
  return key;
}

function checkList(list: readonly unknown[]): Key {
  if (list.length === 0) throw invalidArgument('a key is an empty list');
  // Each item takes at least two bytes, so a longer list is too large anyway.
  return Array.from(list.slice(0, LIMITS.keyBytesMax), (item) => checkItem(item, 'a member of a key'));
}

function checkItem(value: unknown, what: string): string | number {
  if (typeof value === 'string') {
    // UTF-8 replaces lone surrogates, so two different texts would become one key.
    if (value.isWellFormed()) return value;
    throw invalidArgument(`${what} has half a surrogate pair, which UTF-8 cannot express`);
  }
  if (typeof value === 'number' && Number.isFinite(value)) return value === 0 ? 0 : value;
  const allowed = what === 'a key' ? 'a text, a number or a list of them' : 'a text or a number';
  throw invalidArgument(`${what} must be ${allowed}, but is ${describe(value)}`);
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  return typeof value === 'function' || typeof value === 'symbol' ? `a ${typeof value}` : String(value);
}

/** Writes a key into `scratch` and returns where it ends, or undefined if it does not fit. */
function put(key: Key, at: number): number | undefined {
  if (typeof key === 'number') return putNumber(key, at);
  if (typeof key === 'string') return putText(key, at);
  scratch[at] = LIST;
  let end: number | undefined = at + 1;
  for (const item of key) {
    end = put(item, end);
    if (end === undefined) return undefined;
  }
  return putEnd(end);
}

function putNumber(value: number, at: number): number | undefined {
  const end = at + 1 + NUMBER_BYTES;
  if (end > scratch.length) return undefined;
  scratch[at] = NUMBER;
  scratchView.setFloat64(at + 1, value);
  orderBits(scratchView, at + 1, value < 0);
  return end;
}

/** Flips bits so that doubles sort as bytes. Given the sign, it is its own inverse. */
function orderBits(view: DataView, at: number, isNegative: boolean): void {
  view.setUint32(at, view.getUint32(at) ^ (isNegative ? 0xffffffff : 0x80000000));
  if (isNegative) view.setUint32(at + 4, view.getUint32(at + 4) ^ 0xffffffff);
}

function putText(text: string, at: number): number | undefined {
  // No character takes less than a byte.
  if (at + 1 + text.length >= scratch.length) return undefined;
  scratch[at] = TEXT;
  // Nearly all keys are ASCII, which needs neither escapes nor the encoder.
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit <= 0x01 || unit > 0x7f) return putEscapedText(text, at);
    scratch[at + 1 + i] = unit;
  }
  return putEnd(at + 1 + text.length);
}

function putEscapedText(text: string, at: number): number | undefined {
  const escaped = text.replaceAll('\x01', '\x01\x02').replaceAll('\x00', '\x01\x01');
  const { read, written } = encoder.encodeInto(escaped, scratch.subarray(at + 1));
  return read === escaped.length ? putEnd(at + 1 + written) : undefined;
}

function putEnd(at: number): number | undefined {
  if (at >= scratch.length) return undefined;
  scratch[at] = END;
  return at + 1;
}

function decodeItem(bytes: Uint8Array, at: number): { key: string | number; length: number } {
  if (bytes[at] === NUMBER) return { key: decodeNumber(bytes, at + 1), length: 1 + NUMBER_BYTES };
  assert(bytes[at] === TEXT, 'a stored key is a number, a text or a list of them');
  const end = bytes.indexOf(END, at);
  assert(end !== -1, 'a stored key has an end');
  const escaped = decoder.decode(bytes.subarray(at + 1, end));
  const key = escaped.replaceAll('\x01\x01', '\x00').replaceAll('\x01\x02', '\x01');
  return { key, length: end + 1 - at };
}

function decodeNumber(bytes: Uint8Array, at: number): number {
  const view = new DataView(Uint8Array.from(bytes.subarray(at, at + NUMBER_BYTES)).buffer);
  orderBits(view, 0, view.getUint8(0) < 0x80);
  return view.getFloat64(0);
}

/** Encodes a text or list without its end byte. All keys with this prefix begin with these bytes. */
function encodePrefix(prefix: Key): Uint8Array {
  if (typeof prefix === 'number')
    throw invalidArgument(
      `a prefix must be a text or a list, but is ${prefix}: select numbers by 'from' and 'to'`,
    );
  return encodeKey(prefix).subarray(0, -1);
}

function startingWith(start: Uint8Array): EncodedKeyRange {
  let last = start.length - 1;
  while (start[last] === 0xff) last--;
  const end = start.slice(0, last + 1);
  // Every key begins with a byte below 0xff.
  end[last]!++;
  return { start, end };
}

function intersection(one: EncodedKeyRange, other: EncodedKeyRange): EncodedKeyRange {
  return {
    start: compareBytes(one.start, other.start) < 0 ? other.start : one.start,
    end: isBefore(one.end, other.end) ? one.end : other.end,
  };
}

function isBefore(end: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  return end !== undefined && (other === undefined || compareBytes(end, other) < 0);
}
