/** Warns of an answer about a consent that a mapping does not know. It counts as no, although it may mean yes. */
import { isSame } from '../lib/json/json-equality.js';
import { counted } from '../lib/text/printable.js';
import { shorten } from '../lib/text/shorten.js';
import type { Names } from './columns.js';
import { isList, UNASKED_WORDS } from './customer-list-cells.js';
import { plainWord, yesOrNo } from './labels-and-booleans.js';
import type { MappedRecord } from './mapped-record.js';
import type { Mapping } from './mapping.js';
import type { NamedMapping } from './ready/index.js';

const SHOWN_MAX = 30;

/** A consent's column, and its expected answers other than "no". */
type KnownAnswers = readonly [column: Names, words: readonly string[]];

export function checkConsentAnswers(record: MappedRecord, chosen: NamedMapping): void {
  const isOwn = chosen.vendor === undefined;
  const known = isOwn ? listedAnswers(chosen.mapping) : Object.entries(chosen.consentWords ?? {});
  for (const [names, words] of known) {
    const cells = record.cells(names);
    if (cells === undefined) continue;
    const [text] = cells.texts;
    if (yesOrNo(text) === false || words.includes(plainWord(text))) continue;
    const shown = shorten(text, SHOWN_MAX);
    if (isOwn)
      record.remark({
        code: `unlisted-consent:${cells.column}`,
        text: (count) =>
          `${counted(count, 'record')} had an answer in column "${cells.column}" that the mapping does not list, such as "${shown}". It counted as no, which withdraws a consent. If it means yes, add it to the "when" of consent-given. A stored withdrawal ends only with a consent that has a later time.`,
      });
    else
      record.remark({
        code: `unknown-consent:${cells.column}`,
        text: (count) =>
          `${counted(count, 'record')} had an unknown answer in column "${cells.column}", such as "${shown}". It counted as no. If it means yes, write yes and import the file again, with a later --as-of if it had one.`,
      });
  }
}

/** Only in a customer list does a row that gives no consent refuse it. */
function listedAnswers(mapping: Mapping): KnownAnswers[] {
  if (!isList(mapping)) return [];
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
