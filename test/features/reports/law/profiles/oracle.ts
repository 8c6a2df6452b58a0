/** The right profile for a set of statements. It shares no code with Ringfold, and never sees the order of arrival. */
import { type Contact, isRow, type Statement } from './statements.js';

const RISING_TYPES = ['boolean', 'number', 'object', 'string'];

interface StatedValue {
  readonly name: string;
  readonly value: unknown;
  readonly atMs: number;
}

export interface RightProfile {
  readonly contact: Contact;
  readonly traits: Readonly<Record<string, unknown>>;
  /** The purposes in force, sorted. */
  readonly consents: readonly string[];
  /** Sorted. */
  readonly tags: readonly string[];
}

export function rightProfileOf(statements: readonly Statement[]): RightProfile {
  const claimsOf = (part: 'contact' | 'traits') =>
    statements.flatMap((one) =>
      Object.entries(one[part]).map(([name, value]) => ({ name, value, atMs: one.asOfMs })),
    );
  return {
    contact: winnersOf(claimsOf('contact')),
    traits: winnersOf(claimsOf('traits')),
    consents: consentsOf(statements),
    tags: tagsOf(statements),
  };
}

/** A yes must follow every no. If it has no date of its own, its source must have said no in between. */
function consentsOf(statements: readonly Statement[]): string[] {
  const answers = statements.flatMap((from) =>
    from.answers.map((one) => ({ ...one, from, timeMs: one.atMs ?? from.asOfMs })),
  );
  const numberOf = ({ entrance, resident }: Statement) =>
    entrance === 'account-list' ? undefined : resident.number;
  const isSameSource = (one: Statement, other: Statement) =>
    !isRow(one)
      ? one.source === other.source
      : isRow(other) &&
        (one.entrance === 'account-list') === (other.entrance === 'account-list') &&
        (numberOf(one) === undefined || numberOf(other) === undefined || numberOf(one) === numberOf(other));
  const counting = answers.filter((yes) => {
    const noes = answers.filter(({ isGiven, purpose }) => !isGiven && purpose === yes.purpose);
    const isNewSince = (timeMs: number) =>
      yes.atMs !== undefined || noes.some((no) => no.timeMs >= timeMs && isSameSource(yes.from, no.from));
    return yes.isGiven && noes.every(({ timeMs }) => timeMs < yes.timeMs && isNewSince(timeMs));
  });
  return [...new Set(counting.map(({ purpose }) => purpose))].sort();
}

/** Each list has its own tags for a resident. In a tie, a removal wins over a mention, and a mention over an omission. */
function tagsOf(statements: readonly Statement[]): string[] {
  const isSameList = (one: Statement, other: Statement) =>
    one.resident === other.resident &&
    (one.entrance === 'account-list') === (other.entrance === 'account-list');
  const ends = ({ tags, asOfMs }: Statement, tag: string, setAtMs: number) =>
    tags?.names.includes(tag)
      ? tags.kind === 'removed' && asOfMs >= setAtMs
      : tags?.kind === 'all' && asOfMs > setAtMs;
  const inForce = statements.flatMap((one) =>
    (one.tags?.names ?? []).filter(
      (tag) => !statements.some((other) => isSameList(one, other) && ends(other, tag, one.asOfMs)),
    ),
  );
  return [...new Set(inForce)].sort();
}

function winnersOf(stated: readonly StatedValue[]): Record<string, unknown> {
  const unbeaten = stated.filter(
    (one) => !stated.some((other) => other.name === one.name && beats(other, one)),
  );
  return Object.fromEntries(
    unbeaten.filter(({ value }) => value !== null).map(({ name, value }) => [name, value]),
  );
}

/** The later statement wins. In a tie, a withdrawal or deletion does, and then the greater value. */
function beats(one: StatedValue, other: StatedValue): boolean {
  if (one.atMs !== other.atMs) return one.atMs > other.atMs;
  if (one.value === null || other.value === null) return other.value !== null;
  if (typeof one.value !== typeof other.value)
    return RISING_TYPES.indexOf(typeof one.value) > RISING_TYPES.indexOf(typeof other.value);
  if (typeof one.value === 'number' && typeof other.value === 'number') return one.value > other.value;
  return JSON.stringify(one.value) > JSON.stringify(other.value);
}
