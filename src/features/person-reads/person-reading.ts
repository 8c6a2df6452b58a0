/** Finds the customers that make up a person, within a reading, and caches the result. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { WantedCustomer } from '../../core/customer-reading.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { PersonRequest } from '../../core/shop/people.js';
import { isProvisional } from '../../core/shop/provisional-link-evidence.js';
import type { Derivation, Reading } from '../base/reading/reading.js';
import { identity } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID, isAddressId, normalized } from '../identity/identifiers.js';
import { unconfirmedDeviceIds } from '../identity/link-evidence.js';
import { inOrder, isKnown, outlineOf, type PersonOutline } from '../identity/person-graph.js';
import {
  hasUnmatchedAddress,
  isAsStored,
  type PresumedPerson,
  withPresumedLinks,
} from '../identity/presumed-links.js';
import type { IdentityServices } from '../identity/services.js';

/** Roughly the memory of a customer in a walk, and of each of its identifiers, links and refusals besides their texts. */
const MEMORY_BYTES = { customer: 800, item: 400 };

/** Customers that are read together. */
export class LinkedCustomers {
  /** Known customers first, each group by age. The first gives the person its id. */
  readonly customers: readonly CustomerIdentity[];
  /** Names the person in the keys of cached results. Undefined: nothing about these customers is cached. */
  readonly cacheKey: string | undefined;
  #outline: PersonOutline | undefined;
  #basis: string | undefined;

  /** @param cachedAs the kind of links that were followed. Without it, no result about these customers is cached. */
  constructor(customers: readonly CustomerIdentity[], cachedAs?: 'stored' | 'presumed') {
    this.customers = customers.length === 1 ? customers : inOrder(customers);
    this.cacheKey = cachedAs && `${cachedAs} ${this.personId}`;
  }

  get personId(): string {
    return this.customers[0]!.customerId;
  }

  get outline(): PersonOutline {
    this.#outline ??= outlineOf(this.customers);
    return this.#outline;
  }

  /**
   * A text that captures what cached results depend on besides events: the customers, which of them are known, and
   * which are unconfirmed devices.
   */
  get basis(): string {
    const { customers } = this;
    this.#basis ??= JSON.stringify([
      customers.map((customer) => [customer.customerId, isKnown(customer)]),
      unconfirmedDeviceIds(customers),
    ]);
    return this.#basis;
  }

  /** Describes how a result about these customers is cached. The result must include their `basis`. */
  derivation<Value extends { readonly basis: string }>(
    name: string,
    bytesOf: (value: Value) => number,
  ): Derivation<Value> {
    const { basis, cacheKey } = this;
    return {
      key: `${name} ${cacheKey ?? basis}`,
      fits: (value) => value.basis === basis,
      bytesOf: (value) => (cacheKey === undefined ? undefined : basis.length + bytesOf(value)),
    };
  }
}

export interface FirstStream {
  readonly customerId: string;
  readonly aggregateType: string;
}

export interface StoredPerson {
  /** The customer that was asked for comes first, then the nearest ones. */
  readonly walked: CustomerIdentity[];
  readonly person: LinkedCustomers;
  /** Whether one of the customers has events of any aggregate, or was identified. */
  readonly exists: boolean;
  /** The first stream of the first customer that has events of the model. A person without one is in no segment. */
  readonly firstStream: FirstStream | undefined;
}

export interface PersonReading extends PresumedPerson {
  /** The person, including the customers that presumed links add. */
  readonly person: LinkedCustomers;
  readonly exists: boolean;
  /** The number of digest keys when the result was computed. Undefined if it does not depend on them. */
  readonly keyCount: number | undefined;
}

/**
 * Returns what a walk from this customer reads first, if it has not changed. See `Reading.readAhead`.
 * @param addresses the person's claimed addresses, if the walk follows presumed links too
 */
export function likelyReadsOf(
  { aggregates }: Model,
  { customerId, links }: CustomerIdentity,
  addresses: readonly string[],
): WantedCustomer[] {
  const streams = [{ aggregateType: identity.type, withState: true }];
  const needsProfile = links.some(isProvisional) && aggregates.some(({ type }) => type === CUSTOMER);
  const otherIds = [...links.map((half) => half.customerId), ...addresses.filter(isAddressId)];
  return [
    {
      customerId,
      streams: needsProfile ? [...streams, { aggregateType: CUSTOMER, withState: true }] : streams,
    },
    ...otherIds.map((id) => ({ customerId: id, streams })),
  ];
}

/** Returns the customers that stored links join to this one. */
export function storedPerson(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<StoredPerson> {
  const how: Derivation<StoredPerson> = {
    key: `links ${customerId}`,
    bytesOf: ({ walked, exists }) => (exists ? memoryOf(walked) : undefined),
  };
  const walk = async (part: Reading): Promise<StoredPerson> => {
    const start = await services.identities.read(customerId, part);
    const walked = start.links.length === 0 ? [start] : await services.identities.walk(start, part);
    const person = new LinkedCustomers(walked, 'stored');
    const hasEvents = async (id: string, type: string) => (await part.presence(id, type)) === 'found';
    const firstStream = await firstStreamOf(services.model, person.customers, hasEvents);
    const exists =
      walked.length > 1 ||
      start.isIdentified ||
      firstStream !== undefined ||
      (await part.presenceInAny(customerId)) === 'found';
    return { walked, person, firstStream, exists };
  };
  return services.readings.run(context, (reading) => reading.derive(how, walk));
}

/** Returns a customer's person, with the links that are only presumed. A customer that does not exist is alone in it. */
export function readPerson(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<PersonReading> {
  const { hiddenIds } = services;
  const how: Derivation<PersonReading> = {
    key: `person ${customerId}`,
    fits: ({ keyCount }) => keyCount === undefined || keyCount === hiddenIds.keyCount,
    bytesOf: ({ customers, exists }) => (exists ? memoryOf(customers) : undefined),
  };
  const presume = async (part: Reading): Promise<PersonReading> => {
    const stored = await storedPerson(services, customerId, part);
    const usesKeys = hasUnmatchedAddress(stored.walked);
    if (usesKeys) await hiddenIds.load(part);
    const keyCount = hiddenIds.keyCount;
    const presumed = await withPresumedLinks(services, stored.walked, part);
    const isStored = isAsStored(presumed);
    const { customers } = presumed;
    return {
      ...presumed,
      person: isStored ? stored.person : new LinkedCustomers(customers, 'presumed'),
      exists: isStored
        ? stored.exists
        : customers.length > 1 || (await isPresent(services, customers[0]!, part)),
      keyCount: usesKeys || !isStored ? keyCount : undefined,
    };
  };
  return services.readings.run(context, async (reading) => {
    const read = await reading.derive(how, presume);
    if (read.keyCount === undefined) return read;
    // Compute the person again if an import has added a digest key, because further claims may be stored under it.
    await hiddenIds.load(reading);
    return read.keyCount === hiddenIds.keyCount ? read : await presume(reading);
  });
}

/** Returns the id of the customer that has this id or identifier. It need not exist. */
export async function customerIdOf(
  { hiddenIds, addresses }: IdentityServices,
  who: PersonRequest['who'],
  reading: Reading,
): Promise<string | undefined> {
  if (typeof who === 'string') return who;
  const identifier = normalized(who);
  if (identifier.kind === CUSTOMER_ID)
    throw new RingfoldError('INVALID_ARGUMENT', "a customer's id is given by itself, not as an identifier");
  await hiddenIds.load(reading);
  const how: Derivation<string | undefined> = {
    // Two spellings of an address have the same digests, but may lead to two customers.
    key: `holder ${hiddenIds.of(identifier)}${identifier.spelling === undefined ? '' : ' as spelled'}`,
    bytesOf: (customerId) => (customerId === undefined ? undefined : 2 * customerId.length),
  };
  const find = async (part: Reading) => (await addresses.holder(identifier, part))?.customerId;
  // Without keys, an identifier has no digest to be cached under.
  return await (hiddenIds.keyCount === 0 ? find(reading) : reading.derive(how, find));
}

async function isPresent(
  { identities }: IdentityServices,
  customer: CustomerIdentity,
  reading: Reading,
): Promise<boolean> {
  return (await identities.presence(customer, reading)) === 'found';
}

export async function firstStreamOf(
  { aggregates }: Model,
  customers: readonly CustomerIdentity[],
  hasEvents: (customerId: string, aggregateType: string) => Promise<boolean>,
): Promise<FirstStream | undefined> {
  for (const { customerId } of customers)
    for (const { type: aggregateType } of aggregates)
      if (await hasEvents(customerId, aggregateType)) return { customerId, aggregateType };
  return undefined;
}

function memoryOf(customers: readonly CustomerIdentity[]): number {
  let sizeBytes = 0;
  for (const { identifiers, links, apart, refusals } of customers) {
    const itemCount = identifiers.length + links.length + apart.length + refusals.length;
    sizeBytes += MEMORY_BYTES.customer + MEMORY_BYTES.item * itemCount;
    for (const { evidence } of links) sizeBytes += 2 * evidence.length;
  }
  return sizeBytes;
}
