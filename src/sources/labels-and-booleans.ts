import { plainWord } from '../lib/text/normalize-name.js';

export { plainWord };

/** Turns text into a label such as `shopify-payments`. The result may be empty. */
export function labelOf(text: string): string {
  return text
    .normalize('NFKD')
    .replace(/\p{Mark}/gu, '')
    .toLowerCase()
    .replaceAll('ß', 'ss')
    .replace(/[^a-z0-9._:]+/g, '-')
    .replace(/^[^a-z0-9]+|-+$/g, '')
    .slice(0, 64);
}

const YES = new Set(['yes', 'true', '1', 'y', 'ja', 'oui', 'si', 'wahr', 'vrai', 'subscribed', 'sim', 'x']);
const NO = new Set([
  'no',
  'false',
  '0',
  'n',
  'nein',
  'non',
  'falsch',
  'faux',
  'notsubscribed',
  'unsubscribed',
  'nao',
]);

/** Reads yes or no in several languages. Returns undefined for any other word. */
export function yesOrNo(text: string): boolean | undefined {
  const word = plainWord(text);
  if (YES.has(word)) return true;
  return NO.has(word) ? false : undefined;
}
