/** Warns of an answer about a consent that a mapping does not know. It may count as the opposite of what it means. */
import { isSame } from '../lib/json/json-equality.js';
import { counted } from '../lib/text/printable.js';
import { shorten } from '../lib/text/shorten.js';
import type { Names } from './columns.js';
import { UNASKED_WORDS } from './customer-list-cells.js';
import { holds, type Scope } from './evaluate-mapping.js';
import { plainWord, yesOrNo } from './labels-and-booleans.js';
import type { MappedRecord } from './mapped-record.js';
import type { Mapping } from './mapping.js';
import type { NamedMapping } from './ready/index.js';

const SHOWN_MAX = 30;

export function checkVendorAnswers(record: MappedRecord, { consentWords = {} }: NamedMapping): void {
  for (const [names, words] of Object.entries(consentWords)) {
    const answer = answerOf(record, names);
    if (answer === undefined || yesOrNo(answer.word) === false || words.includes(answer.word)) continue;
    const { column, shown } = answer;
    record.remark({
      code: `unknown-consent:${column}`,
      text: (count) =>
        `${counted(count, 'record')} had an unknown answer in column "${column}", such as "${shown}". It counted as no. If it means yes, write yes and import the file again, with a later --as-of if it had one.`,
    });
  }
}

/** For a row of an imported list. In any other record, an unlisted answer withdraws nothing. */
export function checkOwnWithdrawals(record: MappedRecord, mapping: Mapping): void {
  for (const condition of consentConditions(mapping).flat())
    if ('is' in condition) checkWithdrawal(record, mapping, condition.column, condition.is);
}

/** For any record of a user's own mapping. */
export function checkOwnConsents(scope: Scope, mapping: Mapping): void {
  for (const when of consentConditions(mapping)) {
    for (const condition of when)
      if ('isNot' in condition && when.every((each) => holds(each, scope)))
        checkConsent(scope.record, condition.column, condition.isNot);
  }
}

function consentConditions({ events }: Mapping) {
  return events.filter(({ type }) => type === 'consent-given').map(({ when = [] }) => when);
}

/** Warns if an answer withdraws the consent, although nothing shows that it refuses. */
function checkWithdrawal(record: MappedRecord, mapping: Mapping, names: Names, agreeing: string[]): void {
  const answer = answerOf(record, names);
  if (answer === undefined) return;
  const { column, word, shown } = answer;
  const withdrawing = mapping.events
    .flatMap(({ type, when = [] }) => (type === 'consent-withdrawn' ? when : []))
    .flatMap((condition) => ('is' in condition && isSame(condition.column, names) ? condition.is : []));
  const isListed = [...agreeing, ...withdrawing].some((listed) => plainWord(listed) === word);
  // In a column of opt-outs, such as "Unsubscribed", no agrees and yes refuses.
  const isOptOutColumn = agreeing.some((listed) => yesOrNo(listed) === false);
  if (isListed || UNASKED_WORDS.includes(word) || yesOrNo(word) === isOptOutColumn) return;
  record.remark({
    code: `unlisted-consent:${column}`,
    text: (count) =>
      `${counted(count, 'record')} had an answer in column "${column}" that the mapping does not list, such as "${shown}". It withdraws the consent. If it means that the customer agrees, add it to the "when" of consent-given. A stored withdrawal ends only with a consent that has a later time.`,
  });
}

/** Warns if an answer gives the consent, although nothing shows that it agrees. */
function checkConsent(record: MappedRecord, names: Names, refusing: string[]): void {
  const empty = { column: [names].flat()[0]!, word: '', shown: '' };
  const { column, word, shown } = answerOf(record, names) ?? empty;
  const isOptOutColumn = refusing.some((listed) => yesOrNo(listed) === true);
  if (isOptOutColumn ? word === '' || yesOrNo(word) === false : yesOrNo(word) === true) return;
  record.remark({
    code: `assumed-consent:${column}`,
    text: (count) =>
      `${counted(count, 'record')} gave a consent with an answer in column "${column}" that "isNot" does not list, such as "${shown}". In the "when" of consent-given, list the answers that agree with "is" instead.`,
  });
}

function answerOf(record: MappedRecord, names: Names) {
  const cells = record.cells(names);
  if (cells === undefined) return undefined;
  const [text] = cells.texts;
  return { column: cells.column, word: plainWord(text), shown: shorten(text, SHOWN_MAX) };
}
