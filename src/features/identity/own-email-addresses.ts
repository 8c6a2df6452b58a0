import { CUSTOMER } from '../../core/access/caller.js';
import type { AppendRequest, CallContext, ProposedEvent, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { isViolation } from '../../core/model/constraints.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { isIdOwnAddress } from '../../core/shop/address-periods.js';
import { customer as customerAggregate } from '../../core/shop/customer.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import { DELETED_EMAIL, hasDeletedEmail } from '../../core/shop/customer-profile.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { isJunkEmail } from '../../core/shop/email-address.js';
import { RETRACTED_ADDRESS } from '../../core/shop/person-contact.js';
import { RESTATED } from '../../core/shop/profile/change.js';
import { EMAIL_FIELD } from '../../core/shop/profile/earlier-addresses.js';
import { storedFact } from '../../core/shop/profile/facts.js';
import { LIST_FIELD } from '../../core/shop/profile/lists/list-row.js';
import { hasStandIn } from '../../core/shop/provisional-link-evidence.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { type Change, NO_CHANGE, type Updates } from '../base/optimistic-updates.js';
import { type CustomerParts, currentCustomer } from '../base/read-built-in-customer.js';
import type { ReservedStreams } from '../base/reserved-streams.js';
import { type CustomerIdentity, lostAddresses } from './customer-identities.js';
import { EMAIL, isAddressId } from './identifiers.js';

interface Services extends CustomerParts {
  readonly streams: ReservedStreams;
  readonly updates: Updates;
}

/** The append options with which `complete` may store an address as a customer's first event. */
export type FirstWrite = Pick<AppendRequest, 'notRemovedAfter' | 'isImported'>;

/** An address in an event of a profile. */
interface ProfileAddress {
  readonly address: string;
  readonly revision: number;
  /** Whether the address was only filled in because the profile had none. It may be a sale's contact. */
  readonly isStandIn: boolean;
}

/** Returns the addresses that the customer has as its id or as identifiers. */
export function claimedAddresses({
  customerId,
  identifiers,
}: Pick<CustomerIdentity, 'customerId' | 'identifiers'>): string[] {
  const claimed = identifiers.filter(({ kind }) => kind === EMAIL).map(({ value }) => value);
  const address = isAddressId(customerId) ? normalEmail(customerId) : undefined;
  return address === undefined || claimed.includes(address) ? claimed : [...claimed, address];
}

/** The email addresses that customers have themselves, as opposed to the contacts on their sales. All are in normal form. */
export class OwnAddresses {
  readonly #services: Services;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Whether one of the customers has an own address. It reads no history. */
  async existFor(customers: readonly CustomerIdentity[], context: CallContext): Promise<boolean> {
    if (customers.some((customer) => presentedAddresses(customer).length > 0)) return true;
    const profiles = await Promise.all(
      customers.map(({ customerId }) => this.inProfile(customerId, context)),
    );
    return profiles.some(
      (profile) => profile !== undefined && !profile.isStandIn && !isJunkEmail(profile.address),
    );
  }

  /** Returns every own address that one of the customers has or had, unless it has passed to somebody else. */
  async everOf(customers: readonly CustomerIdentity[], context: CallContext): Promise<Set<string>> {
    const stated = await Promise.all(customers.map(({ customerId }) => this.statedBy(customerId, context)));
    const presented = customers.flatMap((customer, at) =>
      presentedAddresses(
        isIdOwnAddress(customer.customerId, stated[at]!) ? customer : { ...customer, customerId: '' },
      ),
    );
    const lost = lostAddresses(customers);
    return new Set([...stated.flat(), ...presented].filter((address) => !lost.includes(address)));
  }

  /** Returns the own addresses that the customer's profile has had. */
  async statedBy(customerId: string, context: CallContext): Promise<string[]> {
    const history = await this.#historyOf(customerId, context);
    return [...new Set(history.filter(({ isStandIn }) => !isStandIn).map(({ address }) => address))];
  }

  /**
   * Returns the profile's current email address, which is empty if it has none. Returns undefined if the customer has
   * no readable state.
   */
  async inProfile(
    customerId: string,
    context: CallContext,
  ): Promise<(Omit<ProfileAddress, 'revision'> & { isDeleted: boolean }) | undefined> {
    try {
      const state = await currentCustomer(this.#services, customerId, context);
      if (state === undefined) return undefined;
      // A model file may have replaced the aggregate, so the state can be anything.
      const { profile, email } = Object(state);
      const address = normalEmail(String((profile?.email ?? email) || ''));
      return { address, isStandIn: hasStandIn(state), isDeleted: hasDeletedEmail(state) };
    } catch (thrown) {
      if (['FOLD_FAILED', 'UNKNOWN_AGGREGATE'].includes(RingfoldError.from(thrown).code)) return undefined;
      throw thrown;
    }
  }

  /**
   * Adds an address to a profile that has none, or one of `replaced`. It has no date, so any statement takes precedence.
   * An import finds the customer by it, and a mailing list needs it. Returns whether it was added.
   */
  async complete(
    customerId: string,
    email: string,
    context: CallContext,
    { replaced, firstWrite }: { replaced?: ReadonlySet<string>; firstWrite?: FirstWrite | undefined } = {},
  ): Promise<boolean> {
    const events = this.standInEvents(email);
    if (events.length === 0) return false;
    return await this.#update(customerId, context, (state) => {
      const stored = state?.profile?.email === RETRACTED_ADDRESS ? undefined : state?.profile?.email;
      const lacksAddress =
        stored === undefined
          ? email !== (isAddressId(customerId) && normalEmail(customerId))
          : replaced?.has(normalEmail(stored));
      if ((state === undefined && firstWrite === undefined) || !lacksAddress || hasDeletedEmail(state))
        return NO_CHANGE;
      return { ...firstWrite, streams: [{ aggregateType: CUSTOMER, events }] };
    });
  }

  /**
   * Deletes an address that has passed to somebody else from a profile that still has it. The event takes the time of
   * the one that has set the address, so that it does not override the person's new address at a linked customer.
   */
  async vacate(customerId: string, address: string, context: CallContext): Promise<void> {
    if (!hasBuiltInFields(this.#services.model.aggregate(CUSTOMER))) return;
    await this.#update(customerId, context, (state) => {
      const { value, eventAtMs } = storedFact({ state, times: {} }, EMAIL_FIELD);
      // Without an address in the profile, a mailing list falls back on the id.
      const listed = value ?? (state === undefined || hasDeletedEmail(state) ? '' : customerId);
      if (normalEmail(String(listed)) !== address) return NO_CHANGE;
      const events = [addressEvent(DELETED_EMAIL, eventAtMs ?? UNDATED_AT_MS)];
      return { streams: [{ aggregateType: CUSTOMER, events }] };
    });
  }

  /** Appends the customer's address again, so that it outranks what a linked customer has stated up to `afterMs`. */
  async renew(customerId: string, afterMs: number, context: CallContext): Promise<void> {
    if (!hasBuiltInFields(this.#services.model.aggregate(CUSTOMER))) return;
    await this.#update(customerId, context, (state) => {
      const { value, eventAtMs } = storedFact({ state, times: {} }, EMAIL_FIELD);
      if (typeof value !== 'string' || eventAtMs! > afterMs) return NO_CHANGE;
      const event = { ...addressEvent(value, afterMs + 1), metadata: utf8Bytes(JSON.stringify(RESTATED)) };
      return { streams: [{ aggregateType: CUSTOMER, events: [event] }] };
    });
  }

  /** Returns whether something was written. */
  async #update(
    customerId: string,
    context: CallContext,
    decide: (state: Partial<CustomerState> | undefined) => Change,
  ): Promise<boolean> {
    const { updates } = this.#services;
    const wanted = {
      aggregateTypes: [CUSTOMER],
      read: (reading: CallContext) => currentCustomer(this.#services, customerId, reading),
    };
    try {
      // The expected revision also keeps the address out of a stream that is removed meanwhile.
      return (await updates.update(customerId, wanted, decide, context)).written !== undefined;
    } catch (thrown) {
      // A stage may remove addresses, and a constraint may refuse them. That must not fail a sale which is already stored.
      if (RingfoldError.from(thrown).code !== 'INVALID_EVENT' && !isViolation(thrown)) throw thrown;
      return false;
    }
  }

  /** Returns the event that `complete` appends, or none if the model or the address does not allow it. */
  standInEvents(email: string): ProposedEvent[] {
    const isUsable = isAddressId(email) && customerEvents.emailChanged.safeParse({ email }).success;
    if (!isUsable || !hasBuiltInFields(this.#services.model.aggregate(CUSTOMER))) return [];
    return [addressEvent(email, UNDATED_AT_MS)];
  }

  /**
   * Erases these contacts from the profile of the side's first customer, and stores the side's own address instead, if
   * it has one.
   * @param coming the own address that the side is about to get
   */
  async retract(
    side: readonly CustomerIdentity[],
    contacts: ReadonlySet<string>,
    context: CallContext,
    coming?: string,
  ): Promise<void> {
    const { customerId } = side[0]!;
    const standIns = (await this.#historyOf(customerId, context)).filter(
      ({ address, isStandIn }) => isStandIn && contacts.has(address),
    );
    if (standIns.length === 0) return;
    const [own = coming] = await this.everOf(side, context);
    if (own !== undefined) await this.complete(customerId, own, context, { replaced: contacts });
    for (const { revision } of standIns)
      await this.#services.streams.redact(
        customerId,
        customerAggregate,
        revision,
        EMAIL,
        context,
        RETRACTED_ADDRESS,
      );
  }

  async #historyOf(customerId: string, context: CallContext): Promise<ProfileAddress[]> {
    const { model, streams } = this.#services;
    const history: ProfileAddress[] = [];
    if (!model.aggregates.some(({ type }) => type === CUSTOMER)) return history;
    for await (const event of streams.events(customerId, customerAggregate, context)) {
      const stored = addressIn(event);
      if (stored !== undefined) history.push(stored);
    }
    return history;
  }
}

/** Returns the customer's claimed addresses, and those that it was refused because another account holds them. */
function presentedAddresses(customer: CustomerIdentity): string[] {
  const refused = customer.refusals.filter(
    ({ kind, reason }) => kind === EMAIL && reason === 'shared-identifier',
  );
  return [...claimedAddresses(customer), ...refused.map(({ value }) => value)];
}

function addressEvent(email: string, occurredAtMs: number): ProposedEvent {
  return {
    type: 'email-changed',
    data: utf8Bytes(JSON.stringify({ email })),
    metadata: NO_BYTES,
    occurredAtMs,
  };
}

/** Returns the address that an event of `customer` puts into the profile. */
export function addressIn(
  event: Pick<RecordedEvent, 'type' | 'revision' | 'occurredAtMs' | 'metadata'> & { readonly data: unknown },
): ProfileAddress | undefined {
  const { type, data, revision, occurredAtMs } = event;
  const email = type === 'registered' || type === 'email-changed' ? Object(data).email : undefined;
  if (typeof email !== 'string' || isJunkEmail(normalEmail(email))) return undefined;
  const isStandIn =
    type === 'email-changed' && occurredAtMs === UNDATED_AT_MS && !(LIST_FIELD in metadataOf(event));
  return { address: normalEmail(email), revision, isStandIn };
}
