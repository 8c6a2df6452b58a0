/**
 * Gives a customer the opt-outs of its addresses when a consent or an address arrives after them:
 * docs/internals/decisions/0096-opt-outs-stay-with-the-address.md.
 */
import type { CallContext, WriteRequest } from '../../core/customer-store.js';
import { isRuleError } from '../../core/model/rule-errors.js';
import type { Identifier } from '../../core/shop/people.js';
import { addressesToCheck, addressIn, EMPTY_STATEMENT } from '../../core/shop/profile/address-opt-outs.js';
import { RESTATED } from '../../core/shop/profile/change.js';
import {
  type Answer,
  consentRecordOf,
  isWithdrawal,
  isYes,
  latestMs,
} from '../../core/shop/profile/consent-answers.js';
import type { ConsentDoubt } from '../../core/shop/profile/consent-doubts.js';
import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import { consentCases } from '../../core/shop/profile/decide-consents.js';
import { pathOf } from '../../core/shop/profile/facts.js';
import { fieldOf, GIVEN } from '../../core/shop/profile/lists/list-history.js';
import { latestWithdrawals, type Withdrawal } from '../../core/shop/suppression.js';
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
    return this.#profiles.streams.keepsTimes && (await this.#kept.mayExist(context));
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
    const checked = this.#profiles.streams.keepsTimes ? addressesToCheck(own, statement) : [];
    const newAddresses = checked.filter(({ isNew }) => isNew);
    if (checked.length === 0 || !(await this.mayExist(context))) return { optOuts: [], newAddresses };
    const optOuts: Withdrawal[] = [];
    for (const { kind, value } of checked) {
      const idAddress = isAddressId(own.customerId) ? own.customerId : '';
      const known = value || (kind === 'email' ? (givenAddress ?? idAddress) : '');
      const others = known ? [] : await readOthers();
      const values = [known, ...others.map((one) => addressIn(one, kind))].filter(Boolean);
      const found = await this.#kept.inForce(
        values.map((one) => ({ kind, value: one })),
        context,
      );
      // The opt-out of a linked customer's address binds this one only while they are linked.
      optOuts.push(
        ...found.filter(
          ({ purpose, atMs }) => latestMs(answersOf(others, purpose).filter(isWithdrawal)) < atMs,
        ),
      );
    }
    return { optOuts: latestWithdrawals(optOuts), newAddresses };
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
    const { customerId } = customer;
    const unseen = optOuts.filter(({ purpose }) => !answersOf(person, purpose).some(isWithdrawal));
    if (unseen.length === 0) return [];
    const given = await this.#profiles.streams.eventsOf(customerId, [GIVEN], context);
    const linked = person.filter((one) => one.customerId !== customerId);
    const doubts: ConsentDoubt[] = [];
    for (const { purpose, atMs } of unseen) {
      const later = given.filter((one) => fieldOf(one, 'purpose') === purpose && one.occurredAtMs > atMs);
      if (later.length === 0 || later.some((one) => !one.isImported || one.isTimeGiven)) continue;
      // A withdrawal at that time would also end a linked customer's consent.
      const consents = [{ purpose, isGiven: false, atMs: later.at(-1)!.occurredAtMs }];
      const isEnded =
        latestMs(answersOf(linked, purpose).filter(isYes)) <= atMs &&
        (await this.#state(customer, { ...EMPTY_STATEMENT, consents }, context)) !== undefined;
      const path = pathOf({ kind: 'consents', name: purpose });
      doubts.push({ code: isEnded ? 'withdrawal-stands' : 'withdrawal-overridden', path });
    }
    return doubts;
  }

  /** Returns undefined if the model fails. Its rules do not apply to a restatement, so they cannot keep an opt-out out. */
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

function answersOf(profiles: readonly ReadProfile[], purpose: string): Answer[] {
  return profiles.flatMap((one) => consentRecordOf(one, purpose).answers);
}
