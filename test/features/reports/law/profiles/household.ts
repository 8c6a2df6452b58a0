/** The people of one trial. Nothing here knows how Ringfold stores or matches them. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';

export interface Resident {
  /** Part of the resident's ids, email addresses and streets, and of nobody else's. */
  readonly mark: string;
  /** Undefined for a guest. */
  readonly accountId: string | undefined;
  /** The customer number in Shopify's lists, if they show one. */
  readonly number: string | undefined;
  readonly firstName: string;
  readonly emails: readonly string[];
  readonly phones: readonly string[];
  readonly devices: readonly string[];
}

export interface Household {
  readonly residents: readonly Resident[];
  /** The right persons. Each is one resident, or two whom the shop has linked, as "log in as" does. */
  readonly persons: readonly (readonly Resident[])[];
  readonly sharedPhone: string | undefined;
}

export function generateHousehold(index: number, random: Prng): Household {
  const firstNames = random.shuffled(['Ana', 'Bo', 'Cai']).slice(0, random.pick([1, 2, 2, 3]));
  const numberOf = (at: number) => String(1_000_000 + index * 10 + at);
  const sharedPhone = random.chance(0.6) ? `+4930${numberOf(9)}` : undefined;
  const sharedDevice = random.chance(0.6) ? `tablet-${index}` : undefined;
  const hasNamesakes = random.chance(0.25);
  const hasLinkedPair = firstNames.length > 1 && random.chance(0.25);
  const residents = firstNames.map((firstName, at): Resident => {
    const mark = `${firstName.toLowerCase()}-${index}-`;
    const hasAccount = (hasLinkedPair && at === 0) || random.chance(0.6);
    // A guard refuses to add a second Shopify account to a person, so a linked pair has at most one.
    const hasNumber = !(hasLinkedPair && at === 0) && random.chance(0.4);
    // Only a customer number shows that two addresses are one guest's. A link names a guest by its only address.
    const mayMove = hasNumber && !(hasLinkedPair && at === 1);
    const emailCount = random.pick(hasAccount ? [0, 1, 1, 1, 2, 2, 2, 2] : mayMove ? [1, 2] : [1]);
    return {
      mark,
      accountId: hasAccount ? `${mark}account` : undefined,
      // As long as Shopify's. With a short number, another name and address are taken for a stranger's.
      number: hasNumber ? `700000${numberOf(at)}` : undefined,
      firstName: hasNamesakes ? 'Kim' : firstName,
      emails: ['home', 'work'].slice(0, emailCount).map((box) => `${mark}${box}@example.com`),
      phones: [`+4940${numberOf(at)}`, sharedPhone ?? `+4989${numberOf(at)}`],
      devices: [`${mark}laptop`, sharedDevice ?? `${mark}tablet`],
    };
  });
  const singles = residents.map((resident) => [resident]);
  const persons = hasLinkedPair ? [residents.slice(0, 2), ...singles.slice(2)] : singles;
  return { residents, persons, sharedPhone };
}

export function namesOf({ accountId, emails }: Resident): string[] {
  return accountId === undefined ? [...emails] : [accountId, ...emails];
}
