/**
 * Gives a customer the opt-outs of its addresses when a consent or an address arrives after them:
 * docs/internals/decisions/0096-opt-outs-stay-with-the-address.md.
 */
import type { CallContext, WriteRequest } from '../../core/customer-store.js';
import { isRuleError } from '../../core/model/rule-errors.js';
import type { Identifier } from '../../core/shop/people.js';
import { addressesToCheck, addressIn, EMPTY_STATEMENT } from '../../core/shop/profile/address-opt-outs.js';
import { RESTATED } from '../../core/shop/profile/change.js';
import { consentRecordOf, isWithdrawal } from '../../core/shop/profile/consent-answers.js';
import type { ConsentDoubt } from '../../core/shop/profile/consent-doubts.js';
import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import { consentCases } from '../../core/shop/profile/decide-consents.js';
import { pathOf } from '../../core/shop/profile/facts.js';
import { fieldOf, GIVEN } from '../../core/shop/profile/lists/list-history.js';
import type { Withdrawal } from '../../core/shop/suppression.js';
import type { AddressOptOuts } from '../identity/address-opt-outs.js';
import { isAddressId } from '../identity/identifiers.js';
import { type ProfileStreams, type ReadProfile, unlessModelFailure } from './profile-streams.js';

type Customer = Pick<WriteRequest, 'customerId' | 'isImported'>;

/** The part of `ProfileWriter` that is used here. */
interface Profiles {
  readonly streams: ProfileStreams;
  write(
    request: Customer & {
      statement: ProfileStatement;
      isAccount: false;
      isInherited: true;
      metadata: object;
    },
    context: CallContext,
  ): Promise<{ readonly doubts?: readonly ConsentDoubt[] }>;
}

export class InheritedOptOuts {
  readonly #profiles: Profiles;
  readonly #kept: AddressOptOuts;

  constructor(profiles: Profiles, kept: AddressOptOuts) {
    this.#profiles = profiles;
    this.#kept = kept;
  }

  async mayExist(context: CallContext): Promise<boolean> {
    return this.#profiles.streams.keepsAnswers && (await this.#kept.mayExist(context));
  }

  /**
   * Returns the opt-outs of the addresses that a mailing list could show for the customer after the statement, and the
   * addresses that the statement brings.
   */
  async read(
    { statement, givenAddress }: { statement: ProfileStatement; givenAddress?: string | undefined },
    own: ReadProfile,
    readOthers: () => Promise<readonly ReadProfile[]>,
    context: CallContext,
  ): Promise<{ optOuts: Withdrawal[]; newAddresses: Identifier[] }> {
    const checked = own.keepsTimes ? addressesToCheck(own, statement) : [];
    const newAddresses = checked.filter(({ isNew }) => isNew);
    if (checked.length === 0 || !(await this.mayExist(context))) return { optOuts: [], newAddresses };
    const addresses: Identifier[] = [];
    for (const { kind, value } of checked) {
      const idAddress = isAddressId(own.customerId) ? own.customerId : '';
      const known = value || (kind === 'email' ? (givenAddress ?? idAddress) : '');
      const values = known ? [known] : (await readOthers()).map((one) => addressIn(one, kind));
      addresses.push(...values.filter(Boolean).map((one) => ({ kind, value: one })));
    }
    return { optOuts: await this.#kept.inForce(addresses, context), newAddresses };
  }

  /** Ends the customer's consents that the opt-outs of its addresses defeat. Returns a doubt for each. */
  async apply(customer: Customer, context: CallContext): Promise<readonly ConsentDoubt[]> {
    if (!(await this.mayExist(context))) return [];
    return (await this.#state(customer, EMPTY_STATEMENT, context)) ?? [];
  }

  /**
   * As `apply`, if a new address has got an opt-out since the statement was decided. An opt-out is kept before it searches
   * for customers, so either its search or this check sees the other's write.
   */
  async applyMissed(
    customer: Customer,
    { newAddresses, statement }: { newAddresses: readonly Identifier[]; statement: ProfileStatement },
    context: CallContext,
  ): Promise<readonly ConsentDoubt[]> {
    if (newAddresses.length === 0 || !(await this.mayExist(context))) return [];
    const isKnown = ({ purpose, atMs }: Withdrawal) =>
      statement.optOuts?.some((one) => one.purpose === purpose && one.atMs >= atMs);
    const optOuts = await this.#kept.inForce(newAddresses, context);
    return optOuts.every(isKnown) ? [] : await this.apply(customer, context);
  }

  /** As `apply`, for a customer who was read anyway. Nearly all addresses have no opt-out. */
  async applyTo(
    own: ReadProfile,
    person: readonly ReadProfile[],
    isImported: boolean | undefined,
    context: CallContext,
  ): Promise<readonly ConsentDoubt[]> {
    const { optOuts } = await this.read({ statement: EMPTY_STATEMENT }, own, async () => person, context);
    if (optOuts.length === 0) return [];
    const customer = { customerId: own.customerId, isImported };
    const isDue = consentCases(own, person, { ...EMPTY_STATEMENT, optOuts }).length > 0;
    return [
      ...(isDue ? await this.apply(customer, context) : []),
      ...(isImported ? await this.#endUndated(customer, optOuts, person, context) : []),
    ];
  }

  /** A list may show a linked customer's address for the consent of a customer without one. */
  async applyToLinked(
    person: readonly ReadProfile[],
    isImported: boolean | undefined,
    context: CallContext,
  ): Promise<void> {
    for (const own of person)
      if (addressIn(own, 'email') === '') await this.applyTo(own, person, isImported, context);
  }

  /**
   * An imported consent without a time is dated by its import, although it may be older than the opt-out. The import has
   * compared it only with the customer's own withdrawals.
   */
  async #endUndated(
    customer: Customer,
    optOuts: readonly Withdrawal[],
    person: readonly ReadProfile[],
    context: CallContext,
  ): Promise<ConsentDoubt[]> {
    const unseen = optOuts.filter(
      ({ purpose }) => !person.some((one) => consentRecordOf(one, purpose).answers.some(isWithdrawal)),
    );
    if (unseen.length === 0) return [];
    const given = await this.#profiles.streams.eventsOf(customer.customerId, [GIVEN], context);
    const consents = unseen.flatMap(({ purpose, atMs }) => {
      const later = given.filter((one) => fieldOf(one, 'purpose') === purpose && one.occurredAtMs > atMs);
      const isUndated = later.length > 0 && later.every((one) => one.isImported && !one.isTimeGiven);
      return isUndated ? { purpose, isGiven: false, atMs: later.at(-1)!.occurredAtMs } : [];
    });
    if (consents.length === 0 || !(await this.#state(customer, { ...EMPTY_STATEMENT, consents }, context)))
      return [];
    return consents.map(({ purpose: name }) => ({
      code: 'withdrawal-stands',
      path: pathOf({ kind: 'consents', name }),
    }));
  }

  /** Returns undefined if the model refuses the withdrawal. */
  #state(
    customer: Customer,
    statement: ProfileStatement,
    context: CallContext,
  ): Promise<readonly ConsentDoubt[] | undefined> {
    return this.#profiles
      .write({ ...customer, statement, isAccount: false, isInherited: true, metadata: RESTATED }, context)
      .then(({ doubts = [] }) => doubts)
      .catch((thrown) => (isRuleError(thrown) ? undefined : unlessModelFailure(thrown)));
  }
}
