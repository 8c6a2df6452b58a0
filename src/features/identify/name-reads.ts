/**
 * The reads with which `identify` begins.
 *
 * A message reads several customers, and each may have another owner. One after another, these reads would take more
 * round trips than the message's writes. So each read starts as soon as its customer is known, here and in the writers
 * of sales. The failure of an early read reaches only a step that needs its result. No race changes the outcome:
 *
 * - Nothing is written before the restrictions and claims of all names have been read, and the writes have their
 *   guards.
 * - Only an operator's restore lifts a suppression, so a sale that passes an early check would also have passed before.
 * - A link expects the revision at which the device's holder was read.
 * - The read of the customer whose id is an address counts only if it finds nobody. If that customer appears later,
 *   readers presume the link.
 * - The customers that `identify` has seen only tell a reading whom to ask first. It follows the links that it finds.
 * - A new customer and its device or contact are claimed at once, because each claim has its own guard.
 * - A new buyer's final checks run at once, because each follows the last write that can change its answer.
 *
 * These steps must stay in order: a claim, its customer's identity, the partner's half of the link, the check for a
 * removal, and the caller's events. The second check for a removed sale follows the read of the ledgers, and the person
 * is read again after a profile's write. These checks repeat a read on purpose, so no cache may answer them.
 */
import type { CallContext } from '../../core/customer-store.js';
import type { Identifier, IdentifyRequest, Refusal } from '../../core/shop/people.js';
import { startedEarly } from '../../lib/async/started-early.js';
import type { ClaimLookup } from '../identity/claim-lookup.js';
import type { CustomerIdentities } from '../identity/customer-identities.js';
import type { CheckedRestriction, Claims } from '../identity/identifier-claims.js';
import { ANONYMOUS, CUSTOMER_ID, EMAIL, isJunk } from '../identity/identifiers.js';
import type { IdentityServices } from '../identity/services.js';
import type { GivenNames } from './requested-identifiers.js';

/** A name with its restriction and its claim. Junk has neither. */
interface ReadName {
  readonly identifier: Identifier;
  readonly stored?: Awaited<ReturnType<Claims['inspect']>>;
}

/** A name that is neither junk nor blocked, with its restriction. */
export type UsableName = Identifier & CheckedRestriction & { readonly lookup: ClaimLookup };

export function screened(names: readonly ReadName[]): { usable: UsableName[]; refused: Refusal[] } {
  const usable: UsableName[] = [];
  const refused: Refusal[] = [];
  for (const { identifier, stored } of names) {
    const { kind, value, spelling } = identifier;
    if (stored === undefined) refused.push({ kind, value, reason: 'junk' });
    else if (stored.restriction.isBlocked) refused.push({ kind, value, reason: 'blocked' });
    else usable.push({ kind, value, spelling, lookup: stored.lookup, ...stored.restriction });
  }
  return { usable, refused };
}

/** Asks the owners of all names in a request at once. It serves one attempt, and needs the keys of `HiddenIds`. */
export class NameReads {
  readonly given: Promise<ReadName[]>;
  readonly contact: Promise<ReadName> | undefined;
  readonly #services: IdentityServices;
  readonly #request: IdentifyRequest;
  readonly #context: CallContext;
  #named: ReturnType<CustomerIdentities['inspect']> | undefined;

  constructor(
    services: IdentityServices,
    request: IdentifyRequest,
    { given, contact }: GivenNames,
    context: CallContext,
  ) {
    this.#services = services;
    this.#request = request;
    this.#context = context;
    this.given = startedEarly(Promise.all(given.map((one, at) => this.#read(one, at === 0))));
    this.contact = contact && startedEarly(this.#read(contact, given.length === 1));
  }

  /** Returns the customer whose id the request has. */
  named(): ReturnType<CustomerIdentities['inspect']> {
    this.#named ??= this.#services.identities.inspect(this.#request.customerId!, this.#context);
    return this.#named;
  }

  forgetNamed(): void {
    this.#named = undefined;
  }

  /** @param precedesLinks the attempt uses the name's holder before it makes any link */
  async #read(identifier: Identifier, precedesLinks: boolean): Promise<ReadName> {
    if (isJunk(identifier)) return { identifier };
    const { claims, addresses } = this.#services;
    const { customerId, isDryRun, isImported } = this.#request;
    const { kind, value } = identifier;
    if (kind === CUSTOMER_ID) startedEarly(this.named());
    const known =
      customerId === undefined ? undefined : { customerId, read: async () => (await this.named()).customer };
    const inspecting = claims.inspect(identifier, this.#context, known);
    // A dry run needs few of the further reads, and an import's addresses are often ids.
    if (isDryRun || isImported) return { identifier, stored: await inspecting };
    const mayBeId = kind === EMAIL && value !== customerId;
    const addressOfId = mayBeId ? startedEarly(addresses.addressOfId(identifier, this.#context)) : undefined;
    const stored = await inspecting;
    stored.lookup.addressOfId = addressOfId;
    // The other holders are read in their turn, because the attempt's earlier links may change them.
    if (kind === ANONYMOUS || (precedesLinks && kind !== CUSTOMER_ID)) startedEarly(stored.lookup.holder());
    return { identifier, stored };
  }
}
