import type { Identified, Identifiers, PersonCustomer } from '../../../client/people-types.js';
import type { CallOptions, Client } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { Semaphore } from '../../../lib/async/semaphore.js';
import { lruCache } from '../lru-cache.js';
import type { RecordTime } from './person-record.js';
import { type IdentifyingClient, RetriedIdentify } from './retried-identify.js';

const CALLS_AT_ONCE_MAX = 256;
const REMEMBERED_MAX = 200_000;
/** Every answer of `identify` says whether the cluster has identifiers, so any valid id serves to ask. */
const ANY_ID = { customerId: 'import' };

/** The node's answer to `identify`. An error concerns only the ids of that call, not the whole import. */
export type Answer = Identified | RingfoldError;

/**
 * Makes an import's `identify` and `person` calls, and limits how many run at once. In a dry run they store nothing.
 */
export class Identities {
  readonly isDryRun: boolean;
  readonly #client: Pick<Client, 'person'>;
  readonly #retried: RetriedIdentify;
  readonly #callOptions: CallOptions;
  readonly #calls = new Semaphore(CALLS_AT_ONCE_MAX);
  /** Removed persons whom a newer record has brought back in this dry run. The node does not know of them. */
  readonly #begunAnew = lruCache<true>(REMEMBERED_MAX);
  readonly #linkedIds = lruCache<true>(REMEMBERED_MAX);
  #existed: Promise<boolean> | undefined;

  constructor(client: IdentifyingClient, callOptions: CallOptions, isDryRun: boolean) {
    this.#client = client;
    this.#retried = new RetriedIdentify(client);
    this.#callOptions = callOptions;
    this.isDryRun = isDryRun;
  }

  /** Whether the cluster had identifiers or removed persons when this was first called. */
  existed(): Promise<boolean> {
    this.#existed ??= this.exist();
    return this.#existed;
  }

  /**
   * Looks up ids without storing anything. The status is `suppressed` if their person was removed and has not returned.
   */
  ask(ids: Identifiers): Promise<Answer> {
    return this.#identify(ids, { dryRun: true, passive: true, imported: true });
  }

  /** Looks up who a record of this time belongs to, if its email address has had several holders. It stores nothing. */
  askAt(email: string, { atMs, isPassive, asOf }: RecordTime): Promise<Answer> {
    return this.#identify({ email }, { dryRun: true, passive: isPassive, occurredAt: new Date(atMs), asOf });
  }

  /**
   * Finds or creates the customer with these ids, and claims them.
   * @param name a key that all records of the customer share. A dry run remembers under it that a removed person has
   * returned.
   */
  async identify(
    ids: Identifiers,
    guest: boolean,
    when: RecordTime,
    name: string,
    contact?: string,
  ): Promise<Answer> {
    const passive = when.isPassive && !this.#begunAnew.has(name);
    const options = {
      guest,
      passive,
      occurredAt: new Date(when.atMs),
      asOf: when.asOf,
      dryRun: this.isDryRun,
      imported: true,
      contact,
    };
    const answer = await this.#identify(ids, options);
    if (this.isDryRun && isUsable(answer) && answer.removedAt !== undefined) this.#begunAnew.set(name, true);
    if (isUsable(answer) && answer.linked.length > 0)
      for (const customerId of [answer.customerId, ...answer.linked]) this.#linkedIds.set(customerId, true);
    return answer;
  }

  /** Whether this import has linked the customer to another one. */
  hasLinked(customerId: string): boolean {
    return this.#linkedIds.has(customerId);
  }

  /**
   * For a customer whose id is an email address, returns the arguments of an `identify` call that makes this address an
   * identifier. The customer then keeps it when its profile changes. If the address already finds a customer, the call
   * names only the address. Returns undefined if the address is refused or suppressed.
   */
  async idsToKeepAddress(email: string): Promise<Identifiers | undefined> {
    const holder = await this.ask({ email });
    if (!isUsable(holder)) return undefined;
    // A call with only a former address would take it away from its holder.
    if (holder.status === 'found' && holder.formerAddress) return undefined;
    return { customerId: holder.status === 'found' ? undefined : email, email };
  }

  /**
   * Records that a sale mentions this customer but is stored under another one. Skips a customer that does not exist.
   */
  async recordNamedSale(customerId: string, namedSale: string): Promise<void> {
    if (this.isDryRun) return;
    if (holderIdOf(await this.ask({ customerId })) !== '')
      await this.#identify({ customerId }, { namedSale, passive: true, imported: true });
  }

  /** Claims the identifiers in a customer's own stream again. */
  reclaim(ids: Identifiers): Promise<Answer> {
    return this.#identify(ids, {});
  }

  /** Returns this customer and all customers that are linked to it. */
  async customersOf(customerId: string): Promise<readonly PersonCustomer[]> {
    const person = await this.#calls.run(() => this.#client.person(customerId, this.#callOptions));
    return person?.customers ?? [];
  }

  async areLinked(customerIds: readonly string[]): Promise<boolean> {
    const customers = await this.customersOf(customerIds[0]!);
    return customerIds.every((id) => customers.some(({ customerId }) => customerId === id));
  }

  async identifiersOf(customerId: string): Promise<PersonCustomer['identifiers']> {
    return (
      (await this.customersOf(customerId)).find((one) => one.customerId === customerId)?.identifiers ?? []
    );
  }

  async #identify(ids: Identifiers, options: Parameters<Client['identify']>[1]): Promise<Answer> {
    try {
      return await this.#calls.run(() => this.#retried.identify(ids, { ...this.#callOptions, ...options }));
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code === 'INVALID_ARGUMENT') return error;
      throw error;
    }
  }

  /** Whether the cluster has identifiers or removed persons. Unlike `existed`, it asks the node each time. */
  async exist(): Promise<boolean> {
    const answer = await this.ask(ANY_ID);
    // Only a block list can refuse this id, and a cluster with a block list needs the checks too.
    return answer instanceof RingfoldError || answer.hasIdentities;
  }
}

export function isUsable(answer: Answer): answer is Identified {
  return !(answer instanceof RingfoldError) && answer.status !== 'suppressed';
}

/** Returns the id of the existing customer that `identify` has found, or an empty string. */
export function holderIdOf(answer: Answer | undefined): string {
  return answer instanceof RingfoldError || answer?.status !== 'found' ? '' : answer.customerId;
}

/** Returns the id that an import gives to the first customer with a free identifier, or an empty string. */
export function importedIdOf(answer: Answer | undefined): string {
  return answer instanceof RingfoldError || answer?.status !== 'created' ? '' : answer.customerId;
}

/** When the person was removed; 0 if never. */
export function removedAtMs(answer: Answer): number {
  return answer instanceof RingfoldError ? 0 : (answer.removedAt?.getTime() ?? 0);
}
