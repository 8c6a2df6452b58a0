/**
 * Transfers an email address that its holder has given up to the next person who uses it, and leads older records to
 * its former holder. An office address can go from one employee to the next. If its claim never ended, the two would
 * become one person, and removing one would erase both. Releasing it at each change would lose the former holder's late
 * opt-outs and old orders.
 *
 * A handover has three repeatable writes: the refusal `address-passed-on` in the former holder's `$identity`, the time
 * of the change in the address's `$rule`, and the release of the claim. Then `identify` begins again. `$rule` outlasts
 * removals, so it holds only times. Only a record from before such a time searches the index of refusals for its
 * holder.
 *
 * A user who orders as a guest with her former address thus becomes two persons, with a warning. A link mends that,
 * while a wrong erasure may be final. A sale does not record how its buyer was named, so `address-reused` can also be
 * about a sale that named the customer by id.
 */

import type { CallContext } from '../../core/customer-store.js';
import { countedMs } from '../../core/event-time.js';
import { customerHash } from '../../core/hash.js';
import { untilDecided } from '../../core/retry-budget.js';
import {
  givenUpAtMs,
  handoverAfter,
  presentAddresses,
  takenAtMs,
  withStatement,
} from '../../core/shop/address-periods.js';
import type { Identifier, IdentifyRequest, IdentifyResult } from '../../core/shop/people.js';
import { isProvisional } from '../../core/shop/provisional-link-evidence.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { isIdOfAddress } from '../../lib/network/email-spellings.js';
import { isUnreachable } from '../base/find-customers-by-index.js';
import { ANY, unchanged } from '../base/reserved-streams.js';
import { addressHistories } from '../identity/address-history.js';
import { identity, refusalsIndex, restriction } from '../identity/aggregates.js';
import { areLinked, type CustomerIdentity, handoversOf } from '../identity/customer-identities.js';
import { ensureIdentity } from '../identity/ensure-identity.js';
import { ANONYMOUS, EMAIL, isSameIdentifier, normalized, PHONE } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { isByContext } from '../identity/link-evidence.js';
import { claimedAddresses } from '../identity/own-email-addresses.js';
import { sideOf } from '../identity/provisional-links.js';
import { findMentions } from '../identity/redact-mentions.js';
import type { IdentityServices } from '../identity/services.js';
import type { UsableName } from './name-reads.js';

/** One record's use of an address. */
export interface AddressUse<Address = UsableName> {
  readonly address: Address;
  /** Whether the address alone names the record's customer, or is an account's own address, or its contact. */
  readonly role: 'name' | 'own' | 'contact';
  /** The customer that the record's account has so far. */
  readonly account: CustomerIdentity | undefined;
}

export type Ownership =
  /** The claim decides, as for any identifier. */
  | { readonly kind: 'claimed' }
  /** The record belongs with a customer who has given the address up. `isLater`: it is dated after that. */
  | { readonly kind: 'former'; readonly holder: CustomerIdentity; readonly isLater?: boolean }
  /** The record is from the time of a holder who was removed. */
  | { readonly kind: 'removed'; readonly untilMs: number }
  /** The record's account has lost the address to somebody else. */
  | { readonly kind: 'lost' }
  /** The address has passed on, so the attempt must begin again. In a dry run, it would pass on. */
  | { readonly kind: 'passed'; readonly successor?: CustomerIdentity | undefined };

const CLAIMED = { kind: 'claimed' } as const;

export class AddressHandover {
  readonly #services: IdentityServices;
  readonly #request: IdentifyRequest;
  readonly #use: AddressUse;
  readonly #address: Identifier;
  readonly #atMs: number;
  readonly #context: CallContext;

  constructor(services: IdentityServices, request: IdentifyRequest, use: AddressUse, context: CallContext) {
    this.#services = services;
    this.#request = request;
    this.#use = use;
    this.#address = { kind: EMAIL, value: use.address.value, spelling: use.address.spelling };
    const atMs = request.asOfMs ?? request.occurredAtMs;
    this.#atMs = atMs === undefined ? Number.POSITIVE_INFINITY : countedMs(atMs, services.clock.nowMs());
    this.#context = context;
  }

  /** Decides whose address it is at the record's time, and stores a handover that is due. @throws CUSTOMER_REMOVED */
  async settle(): Promise<Ownership> {
    const { address, role, account } = this.#use;
    const { addresses, ownAddresses } = this.#services;
    // A dry run links nothing, so the address does not matter for an account.
    if (role !== 'name' && this.#request.isDryRun) return CLAIMED;
    if (account && isIdOfAddress(account.customerId, address.value) && address.handoversMs.length === 0)
      return CLAIMED;
    if (role === 'contact' && account && claimedAddresses(account).length > 0) return CLAIMED;
    const claimant = await address.lookup.holder();
    const isUnclaimed = claimant === undefined && address.handoversMs.length === 0;
    const holder = isUnclaimed
      ? await addresses.formerHolderById(address, this.#context, address.lookup)
      : claimant;
    const endedAtMs = handoverAfter(address.handoversMs, this.#atMs);
    if (holder === undefined && endedAtMs === undefined) return CLAIMED;
    if (account && (account.customerId === holder?.customerId || areLinked(account, holder))) return CLAIMED;
    if (role === 'name' && endedAtMs === undefined && claimant && !mayHaveOtherAddress(claimant))
      return CLAIMED;

    const own = account ? await this.#sideOf(account) : [];
    if (own.some(({ customerId }) => customerId === holder?.customerId)) return CLAIMED;
    if (role === 'contact' && (await ownAddresses.existFor(own, this.#context))) return CLAIMED;
    const hasLost = own.some((customer) => handoversOf(customer, address.value).length > 0);
    if (endedAtMs !== undefined)
      return hasLost ? { kind: 'former', holder: account! } : await this.#holderUntil(endedAtMs);

    const holders = await this.#sideOf(holder!);
    const untilMs = await this.#givenUpAtMs(holders);
    if (untilMs === undefined || this.#atMs <= untilMs) {
      if (hasLost) return { kind: 'lost' };
      const leftAtMs = await this.#leftBefore(own, holders);
      if (leftAtMs !== undefined) return await this.#recordEarlierHolder(own, leftAtMs);
      return untilMs === undefined ? CLAIMED : { kind: 'former', holder: holder! };
    }
    const histories = await this.#historiesOf(own);
    // A source that has only repeated a lost address does not take it back.
    if (hasLost && histories[0]!.periods.at(-1)?.address === address.value) return { kind: 'lost' };
    // An account that had the address at the same time as the holder is no successor.
    const sinceMs = takenAtMs(histories, address.value);
    const successor = await this.#refusedOwner(holders);
    const { isPassive, isNewUse } = this.#request;
    const isSuccessor =
      role === 'name' ? !isPassive || isNewUse : hasLost || (sinceMs ?? this.#atMs) > untilMs;
    if (!isSuccessor && !successor && claimant) return { kind: 'former', holder: claimant, isLater: true };
    if (!this.#request.isDryRun) await this.#pass(holders, untilMs, successor);
    return { kind: 'passed', successor };
  }

  async #sideOf(customer: CustomerIdentity): Promise<CustomerIdentity[]> {
    // A bookkeeper's address may have a hundred provisional links, which need not be read.
    if (!hasFirmLink(customer)) return [customer];
    return sideOf(customer, await this.#services.identities.walkKnown(customer, this.#context));
  }

  #historiesOf(side: readonly CustomerIdentity[]) {
    return addressHistories(this.#services, side, this.#context);
  }

  async #hasOtherAddress(side: readonly CustomerIdentity[]): Promise<boolean> {
    const profiles = await Promise.all(
      side.map(({ customerId }) => this.#services.ownAddresses.inProfile(customerId, this.#context)),
    );
    return profiles.some(
      (profile) => profile?.isDeleted || (profile?.address && profile.address !== this.#address.value),
    );
  }

  async #givenUpAtMs(side: readonly CustomerIdentity[]): Promise<number | undefined> {
    if (!(await this.#hasOtherAddress(side))) return undefined;
    return givenUpAtMs(await this.#historiesOf(side), this.#address.value);
  }

  /** Returns when the record's account gave the address up, if that was before the holder first had it. */
  async #leftBefore(
    own: readonly CustomerIdentity[],
    holders: readonly CustomerIdentity[],
  ): Promise<number | undefined> {
    if (this.#atMs <= UNDATED_AT_MS || !(await this.#hasOtherAddress(own))) return undefined;
    const address = this.#address.value;
    const [first, ...others] = await this.#historiesOf(own);
    const statement = { address, atMs: this.#atMs, recordedAtMs: this.#services.clock.nowMs() };
    const untilMs = givenUpAtMs([withStatement(first!, statement), ...others], address);
    if (untilMs === undefined) return undefined;
    return (takenAtMs(await this.#historiesOf(holders), address) ?? untilMs) > untilMs ? untilMs : undefined;
  }

  async #recordEarlierHolder(own: readonly CustomerIdentity[], untilMs: number): Promise<Ownership> {
    await this.#record(own, untilMs);
    return { kind: 'passed' };
  }

  async #holderUntil(untilMs: number): Promise<Ownership> {
    for (const customerId of await findMentions(this.#services, [this.#address], this.#context)) {
      const holder = await this.#services.identities.read(customerId, this.#context);
      if (handoversOf(holder, this.#address.value).includes(untilMs)) return { kind: 'former', holder };
    }
    return { kind: 'removed', untilMs };
  }

  /** Returns an account that has the address, and was refused it before the holder's change was known. */
  async #refusedOwner(holders: readonly CustomerIdentity[]): Promise<CustomerIdentity | undefined> {
    const { streams, identities } = this.#services;
    const search = {
      index: refusalsIndex.name,
      keys: { equals: customerHash('', this.#address.value) },
      isDescending: false,
      limit: IDENTITY_LIMITS.handoversMax,
      pageToken: '',
    };
    // An outage must not stop the record. The account's next record links it to the new holder.
    const page = await streams.calls.findReachable(search, this.#context).catch((thrown) => {
      if (!isUnreachable(thrown)) throw thrown;
    });
    for (const { customerId } of page?.customers ?? []) {
      if (holders.some((holder) => holder.customerId === customerId)) continue;
      const customer = await identities.read(customerId, this.#context);
      const isRefused = customer.refusals.some(
        (one) => one.reason === 'shared-identifier' && isSameIdentifier(one, this.#address),
      );
      if (isRefused && !(await this.#hasOtherAddress(await this.#sideOf(customer)))) return customer;
    }
    return undefined;
  }

  /** The claim ends last, so that a retry finds the same holder and finishes the records. */
  async #pass(
    holders: readonly CustomerIdentity[],
    untilMs: number,
    successor: CustomerIdentity | undefined,
  ): Promise<void> {
    const { claims } = this.#services;
    if (!(await this.#record(holders, untilMs))) return;
    await this.#vacate(holders);
    await this.#freeDevice(holders, untilMs);
    await claims.release(this.#address, this.#context, holders[0]!.customerId);
    if (successor === undefined) return;
    const checked = await claims.restrictionOf(this.#address, this.#context);
    if (!checked.isBlocked && checked.removedAtMs === this.#use.address.removedAtMs)
      await claims.take(this.#address, checked, { customerId: successor.customerId }, this.#context);
  }

  /**
   * Takes the address from the linked customers whose sources have not heard of the change. Their profiles would put the
   * new owner on mailing lists, and attract his opt-outs.
   */
  async #vacate(holders: readonly CustomerIdentity[]): Promise<void> {
    const { ownAddresses } = this.#services;
    const { value } = this.#address;
    const histories = await this.#historiesOf(holders);
    const withAddress = (address: string | undefined) =>
      histories.flatMap(({ periods }, at) => {
        const { last } = periods.at(-1) ?? {};
        return last && last.address === address
          ? { customerId: holders[at]!.customerId, atMs: last.atMs }
          : [];
      });
    const stale = withAddress(value);
    const staleAtMs = Math.max(...stale.map(({ atMs }) => atMs));
    const present = withAddress(presentAddresses(histories)[0]);
    if (present.length > 0 && present.every(({ atMs }) => atMs <= staleAtMs))
      await ownAddresses.renew(present[0]!.customerId, staleAtMs, this.#context);
    for (const { customerId } of stale) await ownAddresses.vacate(customerId, value, this.#context);
  }

  /** Unlinks the record's device if only a guest's message since the change has led it to the former holder. */
  async #freeDevice(holders: readonly CustomerIdentity[], untilMs: number): Promise<void> {
    const { claims, identities, links } = this.#services;
    const name = this.#request.identifiers.find(({ kind }) => kind === ANONYMOUS);
    if (name === undefined) return;
    await untilDecided('the device', this.#context, async () => {
      const device = await claims.holder(normalized(name), this.#context);
      const half = device?.links.find((one) =>
        holders.some(({ customerId }) => customerId === one.customerId),
      );
      if (half === undefined || !isByContext(half) || half.atMs <= untilMs) return true;
      const holder = await identities.read(half.customerId, this.#context);
      return !areLinked(holder, device) || (await links.end(holder, device!, this.#context)) || undefined;
    });
  }

  /** Stores the end of the person's period with the person, and then with the address. False if the person has changed. */
  async #record(side: readonly CustomerIdentity[], untilMs: number): Promise<boolean> {
    const { streams } = this.#services;
    const { value, lookup, handoversMs } = this.#use.address;
    // A customer whose id is the address gets the record, because that also ends what its id entitles it to.
    const chosen = side.find(({ customerId }) => isIdOfAddress(customerId, value)) ?? side[0]!;
    if (!handoversOf(chosen, value).includes(untilMs)) {
      const former = await ensureIdentity(this.#services, chosen, this.#context);
      const data = { kind: EMAIL, value: this.#address.value, reason: 'address-passed-on', untilMs } as const;
      const change = { events: [{ type: 'refused', data }] as const, expected: unchanged(former) };
      if ((await streams.append(former.customerId, identity, change, this.#context)) === undefined)
        return false;
    }
    const events = [{ type: 'passed-on', data: { untilMs } }] as const;
    if (handoversMs.includes(untilMs)) return true;
    await streams.append(lookup.hiddenIds[0]!, restriction, { events, expected: ANY }, this.#context);
    if (handoversMs.length >= IDENTITY_LIMITS.handoversMax) this.#services.drops.record('handovers');
    return true;
  }
}

export function formerAddressOf(
  ownership: Ownership,
  { address, role }: AddressUse,
): IdentifyResult['formerAddress'] {
  if (ownership.kind === 'passed') return 'passed-on';
  if (ownership.kind === 'former' && ownership.isLater && role === 'name') return 'kept';
  return ownership.kind !== 'claimed' || (role === 'name' && address.handoversMs.length > 0)
    ? 'by-date'
    : undefined;
}

/**
 * A new address is claimed, refused, or links its customer, and only a vendor's account deletes one. So most holders need
 * no read of their profile.
 */
function mayHaveOtherAddress(holder: CustomerIdentity): boolean {
  return (
    claimedAddresses(holder).length > 1 ||
    holder.identifiers.some(({ kind }) => kind !== EMAIL && kind !== PHONE) ||
    holder.refusals.some(({ kind }) => kind === EMAIL) ||
    hasFirmLink(holder)
  );
}

function hasFirmLink({ links }: CustomerIdentity): boolean {
  return links.some((half) => !half.isAnonymous && !isProvisional(half));
}
