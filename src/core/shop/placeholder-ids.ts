import { trimmed } from '../model/normal-forms.js';

/** What programs send, and what tables hold, when they have no id. */
const PLACEHOLDERS = new Set([
  '',
  '0',
  '-1',
  '-',
  '--',
  '–',
  '—',
  '\\n',
  'null',
  'nil',
  'none',
  'undefined',
  'nan',
  'n/a',
  'na',
  'true',
  'false',
  '[object object]',
  'anonymous',
  'guest',
  'unknown',
  'not_authenticated',
  '00000000-0000-0000-0000-000000000000',
  'id',
  'userid',
  'user_id',
  'anonymousid',
  'anonymous_id',
  'customerid',
  'customer_id',
  'email',
]);

/** Whether the text names nobody, whatever its case and its quotes. */
export function isPlaceholderId(text: string): boolean {
  return PLACEHOLDERS.has(
    trimmed(text)
      .toLowerCase()
      .replace(/^["'\s]+|["'\s]+$/g, ''),
  );
}
