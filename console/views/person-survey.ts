/** Finds out which columns some persons would fill. */
import type { ListedPerson } from '../../src/server/http/person-list-schemas.js';
import { rawText, valueAt } from '../format.js';

/** More would not fit a laptop's screen. */
const BEST_TRAITS_MAX = 4;
/** A trait that fewer of the known persons have would be a column of gaps. */
const TRAIT_SHARE_MIN = 0.1;
/** Longer texts do not fit a column. This also leaves out UUIDs. */
const TRAIT_LENGTH_MAX = 30;
/** If this many persons have the same value, and nobody has another, the trait does not tell them apart. */
const SAME_VALUES_MIN = 5;
/** The first columns already show these. */
const CONTACT_TRAIT = /^((first|last|full|display|user)[ _-]?)?name$|^e-?mail$|^phone$/i;

export type SurveyedPerson = Omit<ListedPerson, 'id' | 'customerIds'>;

export interface Survey {
  readonly hasEmails: boolean;
  readonly hasPhones: boolean;
  readonly hasActivity: boolean;
  /** There are payments, but no orders, as with subscriptions. */
  readonly hasOnlyPayments: boolean;
  /** The names of all traits. */
  readonly traits: readonly string[];
  /** The traits that make good columns, the best first. */
  readonly bestTraits: readonly string[];
}

interface Candidate {
  readonly name: string;
  readonly holders: readonly SurveyedPerson[];
  /** Zero: the trait would make a bad column. */
  readonly weight: number;
  readonly distinctCount: number;
}

export function surveyOf(persons: readonly SurveyedPerson[]): Survey {
  const traits = [...new Set(persons.flatMap(({ traits = {} }) => Object.keys(traits)))];
  const known = persons.filter(({ name, email, traits }) => name ?? email ?? traits);
  return {
    hasEmails: persons.some(({ email }) => email !== undefined),
    hasPhones: persons.some(({ phone }) => phone !== undefined),
    hasActivity: persons.some(({ lastSeenAt }) => lastSeenAt !== undefined),
    hasOnlyPayments:
      persons.every(({ orders }) => !orders) &&
      persons.some(({ spend }) => spend?.some(({ paidMinor }) => paidMinor > 0)),
    traits,
    bestTraits: bestOf(traits.map((name) => candidateOf(name, known))),
  };
}

/** A trait weighs double if it puts persons into groups, as a plan or a role does. */
function candidateOf(name: string, persons: readonly SurveyedPerson[]): Candidate {
  const holders = persons.filter(({ traits }) => valueAt(traits, name) !== undefined);
  const texts = holders.map(({ traits }) => rawText(valueAt(traits, name)));
  const fitting = texts.filter(
    (text) => text !== '' && text.length <= TRAIT_LENGTH_MAX && !text.includes('://'),
  );
  const distinctCount = new Set(texts).size;
  const isBad =
    CONTACT_TRAIT.test(name) ||
    holders.length < TRAIT_SHARE_MIN * persons.length ||
    2 * fitting.length < texts.length ||
    (distinctCount === 1 && texts.length >= SAME_VALUES_MIN);
  return { name, holders, distinctCount, weight: isBad ? 0 : 2 * distinctCount <= texts.length ? 2 : 1 };
}

/** Each pick favours the persons whose rows are still empty. So a few companies among many users get a column too. */
function bestOf(candidates: readonly Candidate[]): string[] {
  const left = candidates.filter(({ weight }) => weight > 0);
  const picked: Candidate[] = [];
  const cellsOf = (person: SurveyedPerson) =>
    Number(person.email !== undefined) + picked.filter(({ holders }) => holders.includes(person)).length;
  while (left.length > 0 && picked.length < BEST_TRAITS_MAX) {
    const scores = new Map(
      left.map((one) => [
        one,
        one.holders.reduce((sum, person) => sum + one.weight / 4 ** cellsOf(person), 0),
      ]),
    );
    left.sort(
      (one, other) =>
        scores.get(other)! - scores.get(one)! ||
        one.distinctCount - other.distinctCount ||
        one.name.localeCompare(other.name),
    );
    picked.push(left.shift()!);
  }
  return picked.map(({ name }) => name);
}
