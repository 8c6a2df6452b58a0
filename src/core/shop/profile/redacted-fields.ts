/**
 * Keeps statements from undoing a redaction. `$profile` records when a field was redacted, but nothing about the value,
 * because even a hash would confirm a guess. So an earlier statement cannot set the field to any value.
 */
import type { ProfileStatement } from './decide.js';
import {
  type Fact,
  type Field,
  isRedacted,
  isSameValue,
  pathOf,
  type StoredProfile,
  storedFact,
} from './facts.js';
import { showsRedaction } from './redaction-marks.js';
import { NEVER, redactedAtMs } from './redaction-times.js';

/** Something that the sender of a statement must be told about a field. */
export interface FieldNotice {
  readonly code:
    | 'before-redaction'
    | 'after-redaction'
    | 'email-deleted'
    | 'email-kept'
    | 'email-passed-on'
    | 'maybe-removed';
  readonly path: string;
}

/** Whether a statement has a value that the profile lacks. Only then can a linked customer's redactions matter. */
export function hasNewValue(own: StoredProfile, statement: ProfileStatement): boolean {
  return valuesIn(statement).some((one) => isNewTo(own, one));
}

/** Takes out the values that were stated before their field's redaction. */
export function withoutRedacted(
  own: StoredProfile,
  linked: readonly StoredProfile[],
  statement: ProfileStatement,
): { statement: ProfileStatement; outdated: string[]; notices: FieldNotice[] } {
  const { isDated, asOfMs } = statement;
  const person = [own, ...linked];
  const outdated: string[] = [];
  const notices: FieldNotice[] = [];
  const profile = { ...statement.profile, traits: { ...statement.profile.traits } };
  for (const stated of valuesIn(statement).filter((one) => isNewTo(own, one))) {
    const path = pathOf(stated);
    const atMs = redactedAtMs(person, stated);
    const known = person.map((one) => storedFact(one, stated));
    // The redactions of earlier releases have no time.
    if (atMs === NEVER && !known.some(showsRedaction)) continue;
    const isOlder = isDated && known.some(({ statedAtMs }) => asOfMs < statedAtMs);
    if (isDated && asOfMs <= atMs) {
      Reflect.deleteProperty(stated.kind === 'traits' ? profile.traits : profile, stated.name);
      if (isOlder) outdated.push(path);
      else notices.push({ code: 'before-redaction', path });
    } else if (!isOlder && (atMs === NEVER || !known.some((one) => isSetAfter(one, atMs))))
      notices.push({ code: 'after-redaction', path });
  }
  return { statement: { ...statement, profile }, outdated, notices };
}

function isSetAfter(fact: Fact, atMs: number): boolean {
  return fact.statedAtMs > atMs && fact.value !== null && !isRedacted(fact);
}

type StatedValue = Omit<Fact, 'statedAtMs'>;

function valuesIn({ profile: { traits = {}, ...contact } }: ProfileStatement): StatedValue[] {
  const ofKind = (kind: Field['kind'], values: object) =>
    Object.entries(values).map(([name, value]) => ({ kind, name, value }));
  return [...ofKind('contact', contact), ...ofKind('traits', traits)];
}

function isNewTo(own: StoredProfile, stated: StatedValue): boolean {
  return stated.value !== null && !isSameValue(stated.value, storedFact(own, stated).value);
}
