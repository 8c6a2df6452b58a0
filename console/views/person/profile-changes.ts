/** Turns the forms for contact data and traits into events, and checks what they have achieved. */
import { isSameJson } from '../../../src/core/model/json-value.js';
import type { Profile } from '../../../src/core/shop/customer-state.js';
import {
  isApplied,
  TRAITS_BYTES_MAX,
  TRAITS_MAX,
  withTraits,
} from '../../../src/core/shop/profile/trait-limits.js';
import { FieldError } from '../../field-error.js';
import { rawText, sizeText, valueAt } from '../../format.js';

export interface ProfileChange {
  /** Within the profile. */
  readonly path: readonly [field: string, trait?: string] & readonly string[];
  /** Null deletes the value. */
  readonly value: unknown;
}

export const ADDRESS_FIELDS = ['street', 'postalCode', 'city', 'region', 'country'] as const;
export const TRAIT_TYPES = { text: 'Text', number: 'Number', boolean: 'True or false', list: 'List' };
export type TraitType = keyof typeof TRAIT_TYPES;

/** Returns only the edited fields, because others may have changed since the page was loaded. */
export function contactChanges(shown: Profile, typed: (field: string) => string): ProfileChange[] {
  // An input field drops line ends.
  const isEdited = (owner: unknown, field: string) =>
    typed(field) !==
    rawText(valueAt(owner, field))
      .replace(/[\r\n]/g, '')
      .trim();
  const changes = ['name', 'email', 'phone']
    .filter((field) => isEdited(shown, field))
    .map((field): ProfileChange => {
      if (typed(field) === '' && field !== 'phone')
        throw new FieldError(field, `the ${field} cannot be empty: to erase it, redact it in the timeline`);
      return { path: [field], value: typed(field) || null };
    });
  if (!ADDRESS_FIELDS.some((field) => isEdited(shown.address, field))) return changes;
  const address = Object.fromEntries(ADDRESS_FIELDS.filter(typed).map((field) => [field, typed(field)]));
  const { country } = address;
  const missing = ['street', 'city', 'country'].find((field) => !address[field]);
  if (Object.keys(address).length > 0 && missing !== undefined)
    throw new FieldError(
      missing,
      'an address needs a street, a city and a country: fill them in, or empty all its fields',
    );
  return [
    ...changes,
    { path: ['address'], value: country ? { ...address, country: country.toUpperCase() } : null },
  ];
}

export function traitTypeOf(value: unknown): TraitType {
  if (Array.isArray(value)) return 'list';
  if (typeof value === 'number') return 'number';
  return typeof value === 'boolean' ? 'boolean' : 'text';
}

const EXAMPLES = {
  number: 'a number, such as 12.5',
  boolean: 'true or false',
  list: 'a list, such as ["tea", "coffee"]',
};

export function traitValueOf(type: TraitType, text: string): unknown {
  if (type === 'text') return text;
  const value = jsonIn(text);
  if (traitTypeOf(value) !== type) throw new FieldError('value', `the value must be ${EXAMPLES[type]}`);
  if ([value].flat().some((item) => typeof item === 'number' && Math.abs(item) > Number.MAX_SAFE_INTEGER))
    throw new FieldError('value', 'such a large number would lose digits: save it as text');
  return value;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns the events for each customer. An edit goes to one customer, and wins for the person because it is the latest.
 * A deletion goes to all that have a value. So an unlink neither leaves an edit with somebody else, nor undoes a deletion.
 * @param mainId gets the edits
 * @throws if a trait does not fit, because its event would delete the old value
 */
export function eventsFor(
  changes: readonly ProfileChange[],
  person: Profile,
  customers: ReadonlyMap<string, Profile>,
  mainId: string,
): Map<string, object[]> {
  const events = new Map<string, object[]>();
  for (const change of changes) {
    const { path, value } = change;
    const [field, trait] = path;
    const holders = [...customers.keys()].filter(
      (id) => value === null && valueAt(customers.get(id), ...path) !== undefined,
    );
    const event = {
      type: `${field}-changed`,
      data: { [field]: trait === undefined ? value : { [trait]: value } },
    };
    checkFits(change, person);
    for (const id of holders.length > 0 ? holders : [mainId]) {
      checkFits(change, customers.get(id) ?? {});
      events.set(id, [...(events.get(id) ?? []), event]);
    }
  }
  return events;
}

/** Returns the new email address and phone number, by their kinds of identifier. */
export function identifiersIn(changes: readonly ProfileChange[]): [kind: string, value: unknown][] {
  return changes.flatMap(({ path: [field], value }) =>
    value !== null && (field === 'email' || field === 'phone') ? [[field, value]] : [],
  );
}

function checkFits({ path: [, name], value }: ProfileChange, { traits }: Profile): void {
  if (name === undefined || isApplied(withTraits<unknown>(traits, [[name, value]]), [name, value])) return;
  throw new Error(
    `the trait does not fit, so nothing was saved. A profile holds ${TRAITS_MAX} traits, of ` +
      `${sizeText(TRAITS_BYTES_MAX)} in all: remove or shorten another one`,
  );
}

/** Returns the names of the changes that the profile does not show. */
export function missingIn(profile: Profile, changes: readonly ProfileChange[]): string[] {
  return changes
    .filter(({ path, value }) => !isSameJson(valueAt(profile, ...path) ?? null, value))
    .map(({ path }) => path.at(-1)!);
}
