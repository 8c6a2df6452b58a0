import { firstTextField } from '../../lib/json/first-text-field.js';
import { MomentError, momentText, parseMoment } from '../../lib/time/moment.js';
import { RingfoldError } from '../errors.js';
import { FEATURE_LEVELS } from '../feature-levels.js';
import { LIMITS } from '../limits.js';
import { defineBuiltInIndex, withKeyRows } from '../model/define-index.js';
import {
  foldedTag,
  normalEmail,
  normalOrderId,
  normalPhone,
  trimmed,
  trimmedStart,
} from '../model/normal-forms.js';
import { selectKeys } from '../model/ordered-key.js';
import type { Index, Key, KeySelection } from '../model/view-types.js';
import { customer } from './customer.js';
import { nameKeys, selectNames, writtenName } from './name-keys.js';
import { paymentKeysOf, REFERENCING_EVENTS } from './sales/payment-references.js';

const emailIndex = defineBuiltInIndex({
  name: 'email',
  version: 3,
  of: customer,
  normalize: normalEmail,
  keys: (state) => [state.profile.email],
  events: ['registered', 'email-changed'],
});

const phoneIndex = defineBuiltInIndex({
  name: 'phone',
  version: 2,
  of: customer,
  normalize: normalPhone,
  keys: (state) => [state.profile.phone],
  events: ['registered', 'phone-changed'],
});

const orderIndex = defineBuiltInIndex({
  name: 'order',
  version: 2,
  of: customer,
  normalize: normalOrderId,
  eventKeys: (event) => (event.type === 'order-placed' ? [orderIdOf(event)] : []),
  events: ['order-placed'],
});

/** Parsing an order with its items would be a fifth of the work of all eager indexes. */
function orderIdOf(event: {
  readonly storedData?: Uint8Array;
  readonly data: { readonly orderId: string };
}): string {
  return (event.storedData && firstTextField(event.storedData, 'orderId')) ?? event.data.orderId;
}

const paymentIndex = defineBuiltInIndex({
  name: 'payment',
  version: 1,
  of: customer,
  eventKeys: paymentKeysOf,
  events: REFERENCING_EVENTS,
});

const tagIndex = defineBuiltInIndex({
  name: 'tag',
  version: 3,
  of: customer,
  keys: (state) => tagKeys(state.tags),
  events: ['tagged', 'untagged'],
});

const lastOrderIndex = defineBuiltInIndex({
  name: 'last-order',
  version: 2,
  of: customer,
  keys: ({ orders: { lastAtMs } }) => [lastAtMs === null ? undefined : momentText(lastAtMs)],
  events: ['order-placed', 'order-voided', 'order-reported'],
});

const nameIndex: Index = {
  ...defineBuiltInIndex({
    name: 'name',
    version: 1,
    of: customer,
    keys: (state) => nameKeys(state.profile.name),
    events: ['registered', 'name-changed'],
  }),
  select: selectNames,
  shownKey: writtenName,
  countedKey: withoutSpelling,
  readsListedEventsOnly: true,
};

/** Tells the built-in index `name` from a custom index of the same name. */
export function isNameIndex({ select }: Index): boolean {
  return select === selectNames;
}

/** Before level 13, a time in the future could leave another value in the state, and so another key in the index. */
function builtAgain(index: Index): Index[] {
  return [index, { ...index, version: index.version + 1, fromLevel: FEATURE_LEVELS.countedTimes }];
}

/** The built-in indexes. When an index's keys change, add a new version with a `fromLevel` beside it. */
export const customerIndexes: readonly Index[] = [
  ...builtAgain({ ...emailIndex, select: selectEmails, isEager: true, readsListedEventsOnly: true }),
  ...builtAgain({ ...phoneIndex, select: selectPhones, isEager: true, readsListedEventsOnly: true }),
  ...builtAgain({
    ...tagIndex,
    select: selectTags,
    shownKey: tagOf,
    countedKey: withoutSpelling,
    readsListedEventsOnly: true,
  }),
  { ...withKeyRows(orderIndex), isEager: true },
  ...builtAgain({ ...lastOrderIndex, select: selectTimes }),
  ...builtAgain(nameIndex),
  { ...withKeyRows(paymentIndex), isEager: true },
];

function selectEmails({ equals, ...parts }: KeySelection) {
  // The dot of `ana@mail.` does not end the domain, so it must stay.
  const part = (text: string) => normalEmail(text).replace(/\.?$/, (dot) => (text.endsWith('.') ? '.' : dot));
  return selectKeys(mapTexts({ equals }, normalEmail), mapTexts(parts, part));
}

function selectPhones({ prefix, ...others }: KeySelection) {
  // Normalizing `ana` would leave an empty prefix, which matches every number.
  const digits = (text: string) => (/\p{L}/u.test(text) ? text : normalPhone(text));
  return selectKeys(mapTexts(others, normalPhone), mapTexts({ prefix }, digits));
}

/** In an index key, separates the case-folded tag from its original spelling. A tag cannot contain this character. */
const SPELLING = '\0';
/** The type byte, the escaped separator and the end byte of a stored key. */
const TAG_KEY_OVERHEAD_BYTES = 4;
const encoder = new TextEncoder();

/** A customer with several spellings of a tag gets one key, with the first spelling. */
function tagKeys(tags: readonly string[]): string[] {
  const keys = new Map<string, string>();
  for (const tag of tags) {
    const folded = foldedTag(trimmed(tag));
    if (keys.has(folded)) continue;
    const isSpelt =
      tag !== folded && encoder.encode(folded + tag).length + TAG_KEY_OVERHEAD_BYTES <= LIMITS.keyBytesMax;
    keys.set(folded, `${folded}${SPELLING}${isSpelt ? tag : ''}`);
  }
  return [...keys.values()];
}

function tagOf(key: Key): Key {
  const [folded, spelling] = String(key).split(SPELLING);
  return spelling || folded!;
}

/** A key of `tag` or `name`, without the text as it was written. */
function withoutSpelling(key: Key): Key {
  return String(key).split(SPELLING)[0]!;
}

function selectTags({ equals, prefix, from, to }: KeySelection) {
  const whole = (text: string) => foldedTag(trimmed(text));
  return selectKeys(
    typeof equals === 'string' ? { prefix: whole(equals) + SPELLING } : { equals },
    mapTexts({ prefix }, (text) => foldedTag(trimmedStart(text))),
    mapTexts({ from, to }, whole),
  );
}

/** A year, a month or a day, in UTC. */
const PERIOD = /^\d{4}(?:-\d{2}){0,2}$/;
/** The form of every key, with 0 for each digit. */
const KEY_FORM = '0000-00-00T00:00:00.000Z';

/** Keys are times in UTC, which sort as texts. Any other spelling of a time is converted first. */
function selectTimes({ equals, prefix, from, to }: KeySelection) {
  const keyOf = (key: Key | undefined) => (key === undefined ? undefined : timeKey(key));
  const isKeyStart = typeof prefix === 'string' && KEY_FORM.startsWith(prefix.replace(/\d/g, '0'));
  const period = typeof equals === 'string' ? PERIOD.exec(trimmed(equals))?.[0] : undefined;
  return selectKeys(
    period === undefined ? { equals: keyOf(equals) } : { prefix: timeKey(period).slice(0, period.length) },
    { prefix: isKeyStart ? prefix : keyOf(prefix), from: keyOf(from), to: keyOf(to) },
  );
}

function timeKey(key: Key): string {
  try {
    if (typeof key !== 'string') throw new MomentError();
    const text = trimmed(key);
    const time = momentText(parseMoment(PERIOD.test(text) ? `${text}-01-01`.slice(0, 10) : text).getTime());
    // A year after 9999 begins with `+`, which sorts before all digits. The prefix `~` makes it sort after them.
    return time.startsWith('+') ? `~${time}` : time;
  } catch (thrown) {
    if (!(thrown instanceof MomentError)) throw thrown;
    const message = `index 'last-order' cannot be searched for ${JSON.stringify(key)}: it ${thrown.message}`;
    throw new RingfoldError('INVALID_ARGUMENT', message, { cause: thrown });
  }
}

function mapTexts(keys: KeySelection, change: (text: string) => string): KeySelection {
  return Object.fromEntries(
    Object.entries(keys).map(([part, key]) => [part, typeof key === 'string' ? change(key) : key]),
  );
}
