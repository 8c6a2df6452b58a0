/** Warns of an answer about a consent that a mapping does not know. It counts as no, although it may mean yes. */
import { isSame } from '../lib/json/json-equality.js';
import { counted } from '../lib/text/printable.js';
import { shorten } from '../lib/text/shorten.js';
import type { Names } from './columns.js';
import { UNASKED_WORDS } from './customer-list-cells.js';
import { plainWord, yesOrNo } from './labels-and-booleans.js';
import type { MappedRecord } from './mapped-record.js';
import type { Mapping } from './mapping.js';
import type { NamedMapping } from './ready/index.js';

const SHOWN_MAX = 30;

/** A consent's column, and its expected answers other than "no". */
type KnownAnswers = readonly [column: Names, words: readonly string[]];

export function checkVendorAnswers(record: MappedRecord, { consentWords = {} }: NamedMapping): void {
  for (const { column, shown } of unknownAnswers(record, Object.entries(consentWords)))
    record.remark({
      code: `unknown-consent:${column}`,
      text: (count) =>
        `${counted(count, 'record')} had an unknown answer in column "${column}", such as "${shown}". It counted as no. If it means yes, write yes and import the file again, with a later --as-of if it had one.`,
    });
}

/** For a row of an imported list. In a webhook with a user's own mapping, an unlisted answer withdraws nothing. */
export function checkOwnAnswers(record: MappedRecord, mapping: Mapping): void {
  for (const { column, shown } of unknownAnswers(record, listedAnswers(mapping)))
    record.remark({
      code: `unlisted-consent:${column}`,
      text: (count) =>
        `${counted(count, 'record')} had an answer in column "${column}" that the mapping does not list, such as "${shown}". It counted as no, which withdraws a consent. If it means yes, add it to the "when" of consent-given. A stored withdrawal ends only with a consent that has a later time.`,
    });
}

function* unknownAnswers(record: MappedRecord, known: readonly KnownAnswers[]) {
  for (const [names, words] of known) {
    const cells = record.cells(names);
    if (cells === undefined) continue;
    const [text] = cells.texts;
    if (yesOrNo(text) !== false && !words.includes(plainWord(text)))
      yield { column: cells.column, shown: shorten(text, SHOWN_MAX) };
  }
}

function listedAnswers(mapping: Mapping): KnownAnswers[] {
  const conditionsOf = (type: string) =>
    mapping.events
      .flatMap((event) => (event.type === type ? (event.when ?? []) : []))
      .filter((condition) => 'is' in condition);
  const giving = conditionsOf('consent-given');
  const all = [...giving, ...conditionsOf('consent-withdrawn')];
  return giving.map(({ column }) => {
    const listed = all.flatMap((other) => (isSame(other.column, column) ? other.is : []));
    return [column, [...listed.map(plainWord), ...UNASKED_WORDS]];
  });
}
