import { plainWord } from '../../lib/plain-word.js';
import { counted } from '../../lib/printable.js';
import { shorten } from '../../lib/shorten.js';
import type { MappedRecord } from '../mapped-record.js';
import { yesOrNo } from '../words.js';
import type { NamedMapping } from './index.js';

const SHOWN_MAX = 30;

/** Remarks on answers about consent that a ready mapping does not know. */
export function checkConsentWords(record: MappedRecord, { consentWords = {} }: NamedMapping): void {
  for (const [name, words] of Object.entries(consentWords)) {
    const cells = record.cells(name);
    if (cells === undefined) continue;
    const [text] = cells.texts;
    if (yesOrNo(text) === false || words.includes(plainWord(text))) continue;
    record.remark({
      code: `unknown-consent:${cells.column}`,
      text: (count) =>
        `${counted(count, 'record')} had an unknown answer in column "${cells.column}", such as "${shorten(text, SHOWN_MAX)}". It counted as no. If it means yes, write yes and import the file again, with a later --as-of if it had one.`,
    });
  }
}
