import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import type { ReservedStreams } from '../base/reserved-streams.js';
import { identity } from './aggregates.js';
import type { AddressOfId, ClaimLookup } from './claim-lookup.js';
import { areLinked, type CustomerIdentity, halfOf, handoversOf } from './customer-identities.js';
import { type EnsureIdentityServices, ensureIdentity } from './ensure-identity.js';
import { spellingsOf } from './hidden-customer-ids.js';
import { CUSTOMER_ID, EMAIL, isAddressId } from './identifiers.js';
import type { Links } from './links.js';
import type { OwnAddresses } from './own-email-addresses.js';

/**
 * The grounds for linking an address's holder to the customer whose id is that address. The link only records what
 * stored data already implies, so segments treat it as a backfill.
 */
export const SAME_ADDRESS = { by: EMAIL, evidence: '', isImported: true } as const;

interface Services extends EnsureIdentityServices {
  readonly ownAddresses: OwnAddresses;
  readonly streams: ReservedStreams;
  readonly links: Links;
}

/**
 * A customer whose id is an email address holds that address without a claim: see docs/reference/people.md. Imports
 * create such customers. Identifiers are in their normal form, and the keys of `HiddenIds` are loaded.
 */
export class EmailCustomerIds {
  readonly #services: Services;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Returns the customer that an identifier of any kind belongs to. It stores nothing. */
  async holder(
    identifier: Identifier,
    context: CallContext,
    lookup = this.#services.claims.lookUp(identifier, context),
  ): Promise<CustomerIdentity | undefined> {
    return (await lookup.holder()) ?? (await this.#holderById(identifier, context, lookup));
  }

  /** As `holderById`, but remembers a miss for the rest of the call. Most addresses are no customer's id. */
  async #holderById(
    address: Identifier,
    context: CallContext,
    lookup: ClaimLookup,
  ): Promise<CustomerIdentity | undefined> {
    const holder = lookup.lacksHolderById ? undefined : await this.holderById(address, context, lookup);
    lookup.lacksHolderById = holder === undefined;
    return holder;
  }

  /**
   * Finds the customer whose id is a spelling of the address, and prefers the given one. Undefined if none has a
   * profile. Activity alone is not enough, because a browser's key can store it under any id.
   */
  async addressOfId(address: Identifier, context: CallContext): Promise<AddressOfId | undefined> {
    const ids = spellingsOf(address);
    for (const customerId of address.spelling ? new Set([address.spelling, ...ids]) : ids) {
      const profile =
        isAddressId(customerId) && (await this.#services.ownAddresses.inProfile(customerId, context));
      if (profile) return { customerId, email: profile.address };
    }
    return undefined;
  }

  /** Returns the customer whose id entitles it to the address, whether or not another one has the claim. */
  async holderById(
    address: Identifier,
    context: CallContext,
    lookup?: ClaimLookup,
  ): Promise<CustomerIdentity | undefined> {
    const { kind, value } = address;
    if (kind !== EMAIL) return undefined;
    const reading = lookup?.addressOfId ?? this.addressOfId(address, context);
    if (lookup) lookup.addressOfId = reading;
    const named = await reading;
    if (named === undefined || (named.email !== '' && named.email !== value)) return undefined;
    const customer = await this.#unrestricted(address, named.customerId, context);
    return customer && handoversOf(customer, value).length === 0 ? customer : undefined;
  }

  /** Returns the customer whose id is the address, but whose profile has another one by now. */
  async formerHolderById(
    address: Identifier,
    context: CallContext,
    lookup: ClaimLookup,
  ): Promise<CustomerIdentity | undefined> {
    lookup.addressOfId ??= this.addressOfId(address, context);
    const named = await lookup.addressOfId;
    return named?.email && named.email !== address.value
      ? await this.#unrestricted(address, named.customerId, context)
      : undefined;
  }

  /** Returns the customer whose id is the address, unless a block, a removal or a release has taken that away. */
  async #unrestricted(
    address: Identifier,
    customerId: string,
    context: CallContext,
  ): Promise<CustomerIdentity | undefined> {
    const { identities, claims } = this.#services;
    const [customer, ...restrictions] = await Promise.all([
      identities.read(customerId, context),
      claims.restrictionOf(address, context),
      claims.restrictionOf({ kind: CUSTOMER_ID, value: customerId }, context),
    ]);
    if (restrictions.some(({ isBlocked, removedAtMs }) => isBlocked || removedAtMs > customer.removedAtMs))
      return undefined;
    return (await this.#hasReleasedAddress(customer, context)) ? undefined : customer;
  }

  /**
   * Stores what an address as id implies: the customer with the address as its id gets the claim, or a link to the
   * claim's holder. Returns the ids of the two customers if it has linked them.
   * @throws CUSTOMER_REMOVED
   */
  async settle(
    address: Identifier,
    context: CallContext,
    lookup = this.#services.claims.lookUp(address, context),
  ): Promise<string[]> {
    const { identities, claims, links } = this.#services;
    const { value } = address;
    const claimant = await lookup.holder();
    if (claimant?.customerId === value) return [];
    if (claimant && halfOf(claimant, value) && areLinked(claimant, await identities.read(value, context)))
      return [];
    const named = await this.#holderById(address, context, lookup);
    if (named === undefined) return [];
    const namedId = named.customerId;
    if (claimant && (claimant.customerId === namedId || areLinked(claimant, named))) return [];
    const restriction = await claims.restrictionOf(address, context);
    if (restriction.isBlocked || restriction.removedAtMs > named.removedAtMs) return [];
    lookup.invalidate();
    await ensureIdentity(this.#services, named, context);
    const { customerId } =
      claimant ?? (await claims.take(address, restriction, { customerId: namedId }, context));
    if (customerId === namedId) return [];
    return (await links.join(customerId, namedId, SAME_ADDRESS, context)) === 'linked'
      ? [customerId, namedId]
      : [];
  }

  /** As `Claims.release`. Only a claim leaves a record of its release, so a holder without one gets it first. */
  async release(identifier: Identifier, context: CallContext): Promise<string | undefined> {
    const { claims } = this.#services;
    const claimantId = await claims.release(identifier, context);
    await this.settle(identifier, context);
    const namedId = await claims.release(identifier, context);
    return claimantId ?? namedId;
  }

  /**
   * Whether any email address was ever released from the customer. A release erases the value, so it may have been the
   * address that is the customer's id.
   */
  async #hasReleasedAddress(
    { customerId, revision }: CustomerIdentity,
    context: CallContext,
  ): Promise<boolean> {
    if (revision === undefined) return false;
    const claimIds = new Set<string>();
    for await (const { type, data } of this.#services.streams.events(customerId, identity, context)) {
      if (type === 'identifier-added' && data.kind === EMAIL) claimIds.add(data.claimId);
      if (type === 'identifier-released' && claimIds.has(data.claimId)) return true;
    }
    return false;
  }
}
