import { RingfoldError } from '../../../core/errors.js';
import { globalIdOf } from '../../../core/shop/profile/lists/shopify-ids.js';
import { vendorOf } from '../../../core/shop/vendors.js';
import { accountOf, type Person } from '../../../sources/person.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Identities } from './identity-calls.js';

const SHOPIFY_NUMBER = /^\d{1,20}$/;

/**
 * Earlier releases stored Shopify's global ids, such as `gid://shopify/Customer/7`, as customer ids and identifiers. If
 * the store knows a customer number only in that form, the record uses it too, so that it finds its customer or its
 * removal.
 */
export class ShopifyGlobalIds {
  readonly #identities: Identities;
  readonly #streams: StoredStreams;

  constructor(identities: Identities, streams: StoredStreams) {
    this.#identities = identities;
    this.#streams = streams;
  }

  /** Changes the appends of Shopify's records in place. */
  async applyTo(window: readonly NumberedAppend[][]): Promise<void> {
    const records = window.filter(([first]) => vendorOf(first!.person?.vendor).hasGlobalIds);
    const numbered = records
      .map(([first]) => first!)
      .filter(({ person }) => SHOPIFY_NUMBER.test(person!.number));
    const customerIds = await knownOnlyAsGlobal(
      numbered.flatMap(({ customerId, person }) => (customerId === person!.number ? [customerId] : [])),
      (ids) => this.#areCustomers(ids),
    );
    const accounts = await knownOnlyAsGlobal(
      numbered.map(({ person }) => person!.number),
      (numbers) => this.#areAccounts(numbers, numbered[0]!.person!),
    );
    for (const appends of records) {
      const first = appends[0]!;
      const customerId = customerIds.get(first.customerId) ?? first.customerId;
      const person = { ...first.person!, globalId: accounts.get(first.person!.number) };
      for (const append of appends) Object.assign(append, { customerId, person });
    }
  }

  async #areCustomers(ids: readonly string[]): Promise<boolean[]> {
    const streams = await this.#streams.readIfAllowed(
      ids.map((customerId) => ({ customerId, aggregate: 'customer' })),
    );
    return [...(streams?.values() ?? [])].map(({ status }) => status !== 'not_found');
  }

  async #areAccounts(numbers: readonly string[], person: Person): Promise<boolean[]> {
    if (!(await this.#identities.existed())) return [];
    const answers = await Promise.all(
      numbers.map((number) => this.#identities.ask(accountOf({ ...person, number })!)),
    );
    return answers.map((answer) => !(answer instanceof RingfoldError) && answer.status !== 'created');
  }
}

/** Finds the numbers that the store knows only as global ids, and maps each to its global id. */
async function knownOnlyAsGlobal(
  numbers: readonly string[],
  areKnown: (ids: readonly string[]) => Promise<boolean[]>,
): Promise<Map<string, string>> {
  if (numbers.length === 0) return new Map();
  const distinct = [...new Set(numbers)];
  const asGlobal = await areKnown(distinct.map(globalIdOf));
  const found = distinct.filter((_, at) => asGlobal[at]);
  const asPlain = await areKnown(found);
  return new Map(found.filter((_, at) => !asPlain[at]).map((number) => [number, globalIdOf(number)]));
}
