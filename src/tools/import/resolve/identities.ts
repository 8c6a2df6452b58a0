import type { Identified, Identifiers, PersonCustomer } from '../../../client/people-types.js';
import type { CallOptions, Client } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { Semaphore } from '../../../lib/semaphore.js';
import type { Occurrence } from '../../../sources/occurrence.js';
import { recentEntries } from '../recent-entries.js';

const CALLS_AT_ONCE_MAX = 256;
const REMEMBERED_MAX = 200_000;
/** Any valid id shows whether the cluster has identifiers. */
const ANY_ID = { customerId: 'import' };

/** An error means that the node cannot use these ids. Ids of other records may be fine. */
export type Answer = Identified | RingfoldError;

/** An import's calls about people, of which many run at once. In a dry run they store nothing. */
export class Identities {
  readonly isDryRun: boolean;
  /** The account may not ask whether the cluster has identifiers. */
  isDenied = false;
  readonly #client: Pick<Client, 'identify' | 'person' | 'featureLevel'>;
  readonly #callOptions: CallOptions;
  readonly #calls = new Semaphore(CALLS_AT_ONCE_MAX);
  /** Removed persons who have begun anew in this dry run, which the node cannot know. */
  readonly #begunAnew = recentEntries<true>(REMEMBERED_MAX);
  readonly #linkedIds = recentEntries<true>(REMEMBERED_MAX);
  #hasProfiles: Promise<boolean> | undefined;
  #hasContacts: Promise<boolean> | undefined;
  #existed: Promise<boolean> | undefined;

  constructor(client: Client, callOptions: CallOptions, isDryRun: boolean) {
    this.#client = client;
    this.#callOptions = callOptions;
    this.isDryRun = isDryRun;
  }

  /** Whether the cluster had identifiers or removed persons at the first call. False if the account may not ask. */
  existed(): Promise<boolean> {
    this.#existed ??= this.exist();
    return this.#existed;
  }

  /** Stores nothing. The status is `suppressed` if the person was removed and has not begun anew. */
  ask(ids: Identifiers): Promise<Answer> {
    return this.#identify(ids, { dryRun: true, passive: true });
  }

  /** @param name the same for all records of a customer */
  async identify(
    ids: Identifiers,
    guest: boolean,
    when: Occurrence,
    name: string,
    contact?: string,
  ): Promise<Answer> {
    const passive = when.isPassive && !this.#begunAnew.has(name);
    const options = {
      guest,
      passive,
      occurredAt: new Date(when.atMs),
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
   * Returns the ids for a call after which a customer keeps the address that is its id, whatever its profile says later.
   * If the address has a holder, the node's own rule decides. Undefined if the address cannot be used.
   */
  async idsToKeepAddress(email: string): Promise<Identifiers | undefined> {
    const holder = await this.ask({ email });
    if (!isUsable(holder)) return undefined;
    return { customerId: holder.status === 'found' ? undefined : email, email };
  }

  /** Records that a sale has named the customer, although another one holds it. A customer without data needs no record. */
  async recordNamedSale(customerId: string, namedSale: string): Promise<void> {
    if (this.isDryRun || !(await this.knowsContacts()) || this.isDenied) return;
    if (holderIdOf(await this.ask({ customerId })) !== '')
      await this.#identify({ customerId }, { namedSale, passive: true, imported: true });
  }

  /** Claims the identifiers in a customer's own stream again. */
  reclaim(ids: Identifiers): Promise<Answer> {
    return this.#identify(ids, {});
  }

  /** The customers of this customer's person. */
  async customersOf(customerId: string): Promise<readonly PersonCustomer[]> {
    const person = await this.#calls.run(() => this.#client.person(customerId, this.#callOptions));
    return person?.customers ?? [];
  }

  async areLinked(customerIds: readonly string[]): Promise<boolean> {
    if (!(await this.#hasLevel(FEATURE_LEVELS.reservedAggregates))) return false;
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
      return await this.#calls.run(() => this.#client.identify(ids, { ...this.#callOptions, ...options }));
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code === 'INVALID_ARGUMENT' && error.details.neededFeatureLevel === undefined) return error;
      throw error;
    }
  }

  /** Whether the cluster can guard a write against a removal. A dry run writes nothing. */
  async hasGuards(): Promise<boolean> {
    return !this.isDryRun && (await this.#hasLevel(FEATURE_LEVELS.removalGuards));
  }

  /** Whether every node lets a customer hold the address that is its id, and a person have several ids at Stripe. */
  hasProfiles(): Promise<boolean> {
    this.#hasProfiles ??= this.#hasLevel(FEATURE_LEVELS.profiles);
    return this.#hasProfiles;
  }

  /** Whether every node lets a contact stand in for an address, and records a sale's payer. */
  knowsContacts(): Promise<boolean> {
    this.#hasContacts ??= this.#hasLevel(FEATURE_LEVELS.provisionalLinks);
    return this.#hasContacts;
  }

  async #hasLevel(level: number): Promise<boolean> {
    return (await this.#client.featureLevel(this.#callOptions)) >= level;
  }

  /** As `existed`, but asks again. */
  async exist(): Promise<boolean> {
    try {
      if (!(await this.#hasLevel(FEATURE_LEVELS.reservedAggregates))) return false;
      const answer = await this.ask(ANY_ID);
      // Only a block list can refuse that id.
      return answer instanceof RingfoldError || answer.hasIdentities;
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      this.isDenied = true;
      return false;
    }
  }
}

export function isUsable(answer: Answer): answer is Identified {
  return !(answer instanceof RingfoldError) && answer.status !== 'suppressed';
}

/** The customer that the ids name; empty if there is none. */
export function holderIdOf(answer: Answer | undefined): string {
  return answer instanceof RingfoldError || answer?.status !== 'found' ? '' : answer.customerId;
}

/** When the person was removed; 0 if never. */
export function removedAtMs(answer: Answer): number {
  return answer instanceof RingfoldError ? 0 : (answer.removedAt?.getTime() ?? 0);
}
