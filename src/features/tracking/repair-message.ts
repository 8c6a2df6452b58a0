/**
 * Repairs or leaves out the parts of a message for which the store would refuse its whole event:
 * - Half an emoji, or bytes that are not UTF-8, become U+FFFD. Such an `email`, `phone` or `order_id` is left out.
 * - A trait with `NaN` or `Infinity` is left out, and any other such value is stored as null.
 * - A field named `__proto__`, or one that is nested too deeply, is left out.
 * - A `context` that makes its message too large is left out, except for its `traits`.
 */
import { JSON_DEPTH_MAX } from '../../core/model/json.js';
import { utf8SizeBytes } from '../../lib/binary/bytes.js';
import { isNestedDeeper } from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { Rejection } from '../write-keys/rejections.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';
import { NOT_A_NUMBER } from './lenient-json.js';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Matches JSON that may need a repair. `JSON.stringify` escapes a surrogate only if it is half a pair. `NOT_A_NUMBER`
 * begins with a NUL.
 */
const SUSPICIOUS = /\\ud|\\u0000|"__proto__"/;
/**
 * These ids are never repaired, because that could make two different ids equal. `identify` gets them as they were
 * sent.
 */
const SENDER_IDS: readonly unknown[] = ['userId', 'anonymousId', 'previousId'];
/** These ids are dropped if they are broken, because a repair could make two of them equal. */
const OTHER_IDS: readonly unknown[] = ['email', 'phone', 'order_id', 'orderId'];
const PATH_LENGTH_MAX = 80;

export interface Repaired {
  readonly fields: Fields;
  /** Each names a field, and says what has become of it. */
  readonly faults: readonly string[];
}

/** @throws Rejection if the message is too large even without its context */
export function repairMessage(sent: Fields): Repaired {
  const { messageBytesMax } = TRACKING_LIMITS;
  const whole = repairFields(sent);
  if (whole.sizeBytes <= messageBytesMax) return whole;
  // Drop the context except for its traits, which say whose message it is.
  const { fields, faults, sizeBytes } = repairFields({
    ...sent,
    context: { traits: Object(sent.context).traits },
  });
  if (sizeBytes <= messageBytesMax)
    return { fields, faults: ['context is too large, and was left out', ...faults] };
  throw new Rejection(
    'too-large',
    `a message has at most ${messageBytesMax} bytes, this one has ${whole.sizeBytes}`,
  );
}

/** Repairs the fields, and measures their size as JSON. Fields over the size limit of a message are only measured. */
export function repairFields(sent: Fields): Repaired & { readonly sizeBytes: number } {
  const text = jsonOf(sent);
  if (text !== undefined) {
    const sizeBytes = utf8SizeBytes(text);
    if (sizeBytes > TRACKING_LIMITS.messageBytesMax || isSound(text))
      return { fields: sent, faults: [], sizeBytes };
  }
  const mender = new Mender();
  const fields = mender.fields(sent);
  return { fields, faults: mender.faults, sizeBytes: utf8SizeBytes(JSON.stringify(fields)) };
}

function isSound(text: string): boolean {
  return !SUSPICIOUS.test(text) && !isNestedDeeper(text, JSON_DEPTH_MAX);
}

function jsonOf(fields: Fields): string | undefined {
  try {
    return JSON.stringify(fields);
  } catch {
    // The fields are nested too deeply.
    return undefined;
  }
}

class Mender {
  readonly faults: string[] = [];
  readonly #path: (string | number)[] = [];

  fields(sent: object): Fields {
    const entries = Object.entries(sent).map(([name, value]) => [
      name.toWellFormed(),
      this.#child(name, value),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  /** Returns undefined for a value that is left out. */
  #child(name: string | number, value: unknown): unknown {
    this.#path.push(name);
    if (!String(name).isWellFormed()) this.#record('has a broken character in its name, which was replaced');
    const repaired =
      name === '__proto__' ? this.#record('is a forbidden name, and was left out') : this.#value(value);
    this.#path.pop();
    return repaired;
  }

  #value(value: unknown): unknown {
    if (value === NOT_A_NUMBER) {
      this.#record('is NaN or infinite, and was left out');
      // Drop a trait, because null would delete its stored value. Keep any other property as NaN, because a refund
      // without an amount would be read as a full refund.
      return this.#path.includes('traits') ? undefined : Number.NaN;
    }
    if (typeof value === 'string') return this.#text(value);
    if (typeof value !== 'object' || value === null) return value;
    if (this.#path.length >= JSON_DEPTH_MAX) return this.#record('is nested too deeply, and was left out');
    if (!Array.isArray(value)) return this.fields(value);
    return value.map((item, at) => this.#child(at, item)).filter((item) => item !== undefined);
  }

  /** Repairs broken characters, which arise when a library truncates a page's title in the middle of an emoji. */
  #text(text: string): string | undefined {
    if (text.isWellFormed() || SENDER_IDS.includes(this.#path[0])) return text;
    if (OTHER_IDS.includes(this.#path.at(-1)))
      return this.#record('has a broken character, and was left out');
    this.#record('has a broken character, which was replaced');
    return text.toWellFormed();
  }

  #record(fault: string): undefined {
    if (this.faults.length < TRACKING_LIMITS.namedFaultsMax)
      this.faults.push(`${shorten(jsonPath(this.#path), PATH_LENGTH_MAX)} ${fault}`);
  }
}
