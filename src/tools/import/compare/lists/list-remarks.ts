import { CUSTOMER_STATE_LIMITS } from '../../../../core/shop/customer-state.js';
import type { RowRemark } from '../../../../core/shop/profile/lists/row-difference.js';
import { TRAITS_BYTES_MAX, TRAITS_MAX } from '../../../../core/shop/profile/traits.js';
import { counted } from '../../../../lib/text/printable.js';
import type { Remark } from '../../../../sources/remark.js';

const TEXTS: Record<RowRemark, Remark['text']> = {
  'withdrawal-stands': (count) =>
    `${counted(count, 'consent')} not given: the customer has withdrawn it, and the file has no later date for the consent. ` +
    'If the customer has agreed again, report the consent with `at`, or import a file with the date.',
  'refusal-stands': (count) =>
    `${counted(count, 'consent')} not given: another list or row says no, and the file has no date for the consent. ` +
    'If the customer has agreed since, report the consent with `at`, or import a file with the date.',
  'given-after-no': (count) =>
    `${counted(count, 'consent')} given, although this list said no when it was last imported. If this file is older ` +
    'than that one, import the newer file again to withdraw it.',
  'given-again': (count) =>
    `${counted(count, 'withdrawn consent')} given again, because the list has a later date for the consent. ` +
    "If the list's source did not know of the withdrawal, report that again.",
  'consent-stands': (count) =>
    `${counted(count, 'consent')} not withdrawn: it was given elsewhere after this list first said no. ` +
    'If the list is right, report the withdrawal.',
  'consent-withdrawn': (count) => `${counted(count, 'consent')} withdrawn, because the list says no.`,
  'withdrawal-restored': (count) =>
    `${counted(count, 'consent')} withdrawn again: an earlier import of a row without a date had overridden the withdrawal.`,
  'stored-value-stands': (count) =>
    `${counted(count, 'change')} of a name, email address, phone number, address or trait not applied: a program or another list has set ` +
    'the stored value, and the row has no date. To apply it, use --on-change correct.',
  'tag-stands': (count) =>
    `${counted(count, 'tag')} left as stored: a program or another list has set or removed it, or it was redacted.`,
  'redaction-stands': (count) =>
    `A value of ${counted(count, 'row')} was left as stored, because a redaction or a stage of the model has changed its event. ` +
    'If the value is new, append it.',
  'may-undo-redaction': (count) =>
    `${counted(count, 'row')} changed a field whose earlier value may have been redacted. If this is an old export, ` +
    'the erased value is back: redact it again, and import the newest export.',
  'erased-row': (count) =>
    `${counted(count, 'event')} with traits or a consent left out, because the row was removed with its customer. ` +
    'To import it again, use --on-removed restore.',
  'surplus-trait': (count) =>
    `${counted(count, 'trait')} left out, because a profile holds at most ${TRAITS_MAX} traits, of ${TRAITS_BYTES_MAX} bytes in all. ` +
    'Name fewer columns with --traits.',
  'too-many-tags': (count) =>
    `${counted(count, 'tag')} left out, because a customer holds at most ${CUSTOMER_STATE_LIMITS.tagsMax}. The stored tags stay. ` +
    'Remove some, and import the file again.',
  'traits-not-stored': (count) =>
    `The traits of ${counted(count, 'row')} were left out, because the cluster cannot store traits-changed. ` +
    'Add that event to your model, and import the file again.',
  'blank-consent': (count) =>
    `${counted(count, 'consent')} of this list not withdrawn: the cell is empty, which is no answer in a dated list. ` +
    'If it means no, write "no" in it, or import the file without --as-of.',
  'older-export': (count) =>
    `${counted(count, 'change')} of a tag or note not applied, because a later export of this list or a later webhook came before.`,
  'value-deleted': (count) =>
    `${counted(count, 'value')} deleted, because the cell of a phone number, address or trait is empty.`,
  'later-value-stands': (count) =>
    `${counted(count, 'change')} of a name, email address, phone number, address or trait not applied: the stored ` +
    'value is at least as recent as --as-of.',
  'later-answer-stands': (count) =>
    `${counted(count, 'consent')} left as stored, although the list says otherwise: the customer or its address has an answer that is at least as recent. ` +
    '`ringfold why ID consents` shows it.',
  'list-date-not-kept': (count) =>
    `The cluster cannot keep the date of --as-of, so it has compared ${counted(count, 'row')} as undated. ` +
    'A dated list needs the built-in customer.',
  undated: (count) =>
    `${counted(count, 'row')} without a date stored as of 1970-01-01, so that every dated event counts as newer.`,
  'list-history-truncated': (count) =>
    `Retention has dropped earlier events of the customers of ${counted(count, 'row')}, so changes may be missing. ` +
    'Check these customers.',
};

export function listRemark(code: RowRemark): Remark {
  return { code, text: TEXTS[code] };
}
