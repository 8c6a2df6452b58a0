/** Turns the forms for contact data and traits into events, and checks what they have achieved. */
import { isSameJson } from '../../../src/core/model/json-value.js';
import { normalEmail, normalPhone } from '../../../src/core/model/normal-forms.js';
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
  /** The value that the page has shown. */
  readonly shown: unknown;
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
      return { path: [field], value: typed(field) || null, shown: valueAt(shown, field) };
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
    {
      path: ['address'],
      value: country ? { ...address, country: country.toUpperCase() } : null,
      shown: shown.address,
    },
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

/** Who has which part of a person's profile. */
export interface Holdings {
  /** The profile that the page would show now. */
  readonly person: Profile;
  /** The known customers' own profiles, with accounts first. */
  readonly customers: ReadonlyMap<string, Profile>;
  /** A device counts only for a value that no known customer has, because it may be a stranger's. */
  readonly devices: ReadonlyMap<string, Profile>;
  /** Gets a value that replaces no customer's. */
  readonly mainId: string;
}

/**
 * Returns the events for each customer. A correction goes to all that have the shown value, and a deletion to all that
 * have any. So an unlink neither leaves a customer with parts of another's value, nor undoes a deletion. After an
 * interrupted attempt, it returns the events that are still missing.
 * @throws if a trait does not fit, because its event would delete the old value, or if the shown value is gone
 */
export function eventsFor(changes: readonly ProfileChange[], holdings: Holdings): Map<string, object[]> {
  const events = new Map<string, object[]>();
  for (const change of changes) {
    const { path, value } = change;
    const [field, trait] = path;
    const event = {
      type: `${field}-changed`,
      data: { [field]: trait === undefined ? value : { [trait]: value } },
    };
    checkFits(change, holdings.person);
    for (const id of recipientsOf(change, holdings)) {
      checkFits(change, holdings.customers.get(id) ?? {});
      events.set(id, [...(events.get(id) ?? []), event]);
    }
  }
  return events;
}

function recipientsOf({ path, value, shown }: ProfileChange, holdings: Holdings): string[] {
  const { person, customers, devices, mainId } = holdings;
  const now = valueAt(person, ...path);
  const isReplaced = (own: unknown) =>
    own !== undefined && (value === null || (isSameAt(path, own, shown) && !isSameJson(own, value)));
  const holdersIn = (profiles: Holdings['customers']) =>
    [...profiles.keys()].filter((id) => isReplaced(valueAt(profiles.get(id), ...path)));
  const holders = holdersIn(customers);
  if (holders.length > 0) return holders;
  if (isSameJson(now ?? null, value)) return [];
  if (value !== null && shown !== undefined && !isSameAt(path, now, shown))
    throw new Error(`the ${path.at(-1)} was changed meanwhile: cancel, and load the page again`);
  const ofDevices = value === null ? [] : holdersIn(devices);
  return ofDevices.length > 0 ? ofDevices : [mainId];
}

/** Returns the known customers that have a value, in any spelling. */
export function holdersOf(
  customers: Holdings['customers'],
  path: ProfileChange['path'],
  value: unknown,
): string[] {
  return [...customers.keys()].filter((id) => isSameAt(path, valueAt(customers.get(id), ...path), value));
}

function isSameAt([field]: ProfileChange['path'], one: unknown, other: unknown): boolean {
  const normal = field === 'email' ? normalEmail : field === 'phone' ? normalPhone : undefined;
  return normal && typeof one === 'string' && typeof other === 'string'
    ? (normal(one) || one) === (normal(other) || other)
    : isSameJson(one ?? null, other ?? null);
}

/** Returns the changes that bring a new email address or phone number. */
export function identifiersIn(changes: readonly ProfileChange[]): ProfileChange[] {
  return changes.filter(
    ({ path: [field], value }) => value !== null && (field === 'email' || field === 'phone'),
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
