import { DELETED_EMAIL } from '../../core/shop/customer-profile.js';
import { type BoundedPart, CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import type { ConsentDoubt } from '../../core/shop/profile/consent-doubts.js';
import type { ProfileDecision } from '../../core/shop/profile/decide.js';
import type { UnusableFields } from '../../core/shop/profile/fields.js';
import { BOUNDED_PARTS } from '../../core/shop/profile/full-state.js';
import type { FieldNotice } from '../../core/shop/profile/redacted-fields.js';
import { STATED_TAGS_MAX } from '../../core/shop/profile/tags.js';
import { TRAITS_BYTES_MAX, TRAITS_MAX } from '../../core/shop/profile/traits.js';
import { shorten } from '../../lib/text/shorten.js';

const NAMED_FIELDS_MAX = 10;
const PATH_LENGTH_MAX = 60;

const CAUSES = {
  'left-out': 'These fields are left out, because their name or value is unusable',
  'too-many-traits': `These traits are left out, because a profile holds ${TRAITS_MAX} traits and ${TRAITS_BYTES_MAX} bytes. Delete others, and send these again`,
  'too-many-tags': `Some new tags do not count, because a person holds ${CUSTOMER_STATE_LIMITS.tagsMax} tags, and one record can state ${STATED_TAGS_MAX}. Remove some, and send this field again`,
  'too-many-consents': `These consents count as not given, because a profile holds ${CUSTOMER_STATE_LIMITS.purposesMax} purposes`,
  'maybe-removed':
    'The event is older than all removals that the state remembers, so it may have restored a removed value. Check these fields',
  'not-stored': 'These fields are left out until you add their events to your own model',
  outdated:
    'These fields keep their values, because a later record has set them. To change them, send a later time',
  'before-redaction':
    'These fields are left out, because they were redacted after the time of this record. If a value is new, send it with a later time',
  'after-redaction':
    'These fields were redacted, and this record has set them again. If it has the redacted value, delete that at its source, and redact it again',
  'email-deleted': 'The user no longer has an email address at the source, so this field is deleted',
  'email-kept': `An empty email address may mean "unknown" here. To delete the stored one, append email-changed with ${DELETED_EMAIL}. This field keeps its value`,
  'email-passed-on':
    'The customer has given this address up, and somebody else has taken it. Correct it at the source, or link the two if they are one person. This field is left out',
  'withdrawal-stands':
    'These consents stay withdrawn, because the customer or its address has opted out, and no record shows a later decision. If the customer has agreed again, report that with `at`',
  'address-stays-listed':
    'The email address or phone number stays on mailing lists, because other customers have it too. To reach them, report the opt-out for each, or with `email` and without `customerId`. They keep these consents',
  'withdrawal-overridden':
    'These consents are in force despite a withdrawal, because a stored record gave them without a date. If that record only repeated an old answer, report the withdrawal again without a time',
  'consent-stands':
    'These consents stay in force, because this source has no answer from the customer, and it is unknown which source gave them. If the customer has opted out, report the withdrawal',
  'consent-overridden':
    'These consents are withdrawn although another source gave them, because a later list or webhook says no without a date of its own. If the customer has agreed, correct the source that says no',
  'consents-unfinished':
    'The events are stored, but not yet compared with what other sources and linked customers say, so an opt-out may not count for now. You need not send them again. The cluster finishes these fields',
  'consents-unchecked':
    'The events are stored, but not compared with what other sources and linked customers say, so an opt-out may not count. Send the events for these fields again',
} as const;

/** A warning about profile fields. Its message names the fields, and never their values. */
export interface FieldWarning {
  readonly code: keyof typeof CAUSES;
  readonly message: string;
}

/** Returns a list with one warning about these fields, or an empty list if there are none. */
export function fieldWarning(code: FieldWarning['code'], paths: readonly string[]): FieldWarning[] {
  return paths.length === 0 ? [] : [{ code, message: sentenceOf(CAUSES[code], paths) }];
}

/**
 * Returns the warning about unusable fields, with advice for traits that are objects. Only imports flatten objects.
 * Doing so here would add traits to statements that senders repeat, and those could crowd out existing traits.
 */
export function leftOutWarning({ leftOut, objectTraits }: UnusableFields): FieldWarning[] {
  if (objectTraits.length === 0) return fieldWarning('left-out', leftOut);
  const objects = new Set(objectTraits);
  const others = fieldWarning(
    'left-out',
    leftOut.filter((path) => !objects.has(path)),
  );
  const sentences = [
    ...others.map(({ message }) => message),
    sentenceOf('Objects are not traits, so these are left out', objectTraits),
    'Send each field as a trait of its own, such as company_name for company.name.',
  ];
  return [{ code: 'left-out', message: sentences.join(' ') }];
}

function sentenceOf(cause: string, paths: readonly string[]): string {
  const named = paths
    .slice(0, NAMED_FIELDS_MAX)
    .map((path) => JSON.stringify(shorten(path, PATH_LENGTH_MAX)));
  const rest = paths.length > named.length ? ` and ${paths.length - named.length} more` : '';
  return `${cause}: ${named.join(', ')}${rest}.`;
}

export function noticeWarnings(doubts: readonly (ConsentDoubt | FieldNotice)[]): FieldWarning[] {
  return [...Map.groupBy(doubts, ({ code }) => code)].flatMap(([code, same]) =>
    fieldWarning(
      code,
      same.map(({ path }) => path),
    ),
  );
}

const ROOM: Record<BoundedPart, string> = {
  tags: `${CUSTOMER_STATE_LIMITS.tagsMax} tags`,
  consents: `${CUSTOMER_STATE_LIMITS.purposesMax} consents`,
  traits: `${TRAITS_MAX} traits of ${TRAITS_BYTES_MAX} bytes in all`,
};

/** Returns the warning about linked customers that have more together than their person's state holds. */
export function overfullWarning(part: BoundedPart): FieldWarning {
  const remedy =
    part === 'consents' ? 'Those count as not given' : 'Remove some, and send the missing ones again';
  return {
    code: `too-many-${part}`,
    message: `A person holds ${ROOM[part]}, and these linked customers have more, so segments miss the newest. ${remedy}.`,
  };
}

/** @param paths the fields that have found no room */
export function surplusWarnings(paths: readonly string[]): FieldWarning[] {
  return BOUNDED_PARTS.flatMap((part) =>
    fieldWarning(
      `too-many-${part}`,
      paths.filter((path) => path.startsWith(part)),
    ),
  );
}

export function unstoredWarnings({
  surplus,
  unsupported,
  overfull = [],
}: ProfileDecision & { readonly overfull?: readonly BoundedPart[] }): FieldWarning[] {
  return [
    ...surplusWarnings(surplus),
    ...overfull.map(overfullWarning),
    ...fieldWarning('not-stored', unsupported),
  ];
}
