import { counted } from '../../../../lib/printable.js';
import type { Remark } from '../../../../sources/remark.js';

export const WITHDRAWAL_STANDS: Remark = {
  code: 'withdrawal-stands',
  text: (count) =>
    `${counted(count, 'consent')} not given: the customer has withdrawn it, and the file has no later date for the yes. ` +
    'If the customer has agreed again, append consent-given.',
};

export const REFUSAL_STANDS: Remark = {
  code: 'refusal-stands',
  text: (count) =>
    `${counted(count, 'consent')} not given: another list or row says no, and the file has no date for the yes. ` +
    'If the customer has agreed since, append consent-given, or import a file with the date.',
};

export const GIVEN_AFTER_NO: Remark = {
  code: 'given-after-no',
  text: (count) =>
    `${counted(count, 'consent')} given, although this list said no when it was last imported. If this file is older ` +
    'than that one, import the newer file again to withdraw it.',
};

export const CONSENT_STANDS: Remark = {
  code: 'consent-stands',
  text: (count) =>
    `${counted(count, 'consent')} not withdrawn: it was given elsewhere after this list first said no. ` +
    'If the list is right, append consent-withdrawn.',
};

export const CONSENT_WITHDRAWN: Remark = {
  code: 'consent-withdrawn',
  text: (count) => `${counted(count, 'consent')} withdrawn, because the list says no.`,
};

export const WITHDRAWAL_RESTORED: Remark = {
  code: 'withdrawal-restored',
  text: (count) =>
    `${counted(count, 'consent')} withdrawn again: an earlier import of a row without a date had overridden the withdrawal.`,
};

export const STORED_VALUE_STANDS: Remark = {
  code: 'stored-value-stands',
  text: (count) =>
    `${counted(count, 'change')} of a name, email address, phone number or address not applied: a program has set ` +
    'the stored value, and the row has no date. To apply it, use --on-change correct.',
};

export const TAG_STANDS: Remark = {
  code: 'tag-stands',
  text: (count) =>
    `${counted(count, 'tag')} left as stored: a program or another list has set or removed it, and the row has no date.`,
};

export const UNDATED: Remark = {
  code: 'undated',
  text: (count) =>
    `${counted(count, 'row')} without a date stored as of 1970-01-01, so that every dated event counts as newer.`,
};

export const NOT_COMPARED: Remark = {
  code: 'not-compared',
  text: (count) =>
    `${counted(count, 'row')} not fully compared with the store, so changes may be missing. ` +
    'Import the file with an account that has --read customer and is not masked.',
};
