/**
 * Reads the withdrawals that are kept outside a customer and bind it:
 * docs/internals/decisions/0096-opt-outs-stay-with-the-address.md.
 */
import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import {
  addressesToCheck,
  addressIn,
  channelOf,
  givenPurposes,
  spelledAddress,
} from '../../core/shop/profile/address-opt-outs.js';
import {
  type Answer,
  consentRecordOf,
  isWithdrawal,
  latestMs,
} from '../../core/shop/profile/consent-answers.js';
import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import type { ConsentProfile } from '../../core/shop/profile/due-consents.js';
import { latestWithdrawals, type Withdrawal } from '../../core/shop/suppression.js';
import { flatMap } from '../../lib/collections/flat-map.js';
import { CUSTOMER_ID, EMAIL, isAddressId, PHONE } from '../identity/identifiers.js';
import type { IdentityServices } from '../identity/services.js';
import type { ProfileStreams, ReadProfile } from './profile-streams.js';

export type KeptOptOuts = Pick<IdentityServices, 'optOuts' | 'claims'>;

export type BoundProfile = ReadProfile & ConsentProfile;

export class InheritedOptOuts {
  readonly #streams: ProfileStreams;
  readonly #kept: KeptOptOuts;

  constructor(streams: ProfileStreams, kept: KeptOptOuts) {
    this.#streams = streams;
    this.#kept = kept;
  }

  mayExist(context: CallContext): boolean | Promise<boolean> {
    return this.#streams.keepsTimes && this.#kept.optOuts.mayExist(context);
  }

  /** Adds to each profile the opt-outs of its addresses, and what a removal has kept under its id. */
  async bind(profiles: readonly ReadProfile[], context: CallContext): Promise<BoundProfile[]> {
    const purposes = flatMap(profiles, givenPurposes);
    if (purposes.length === 0 || !(await this.mayExist(context)))
      return profiles.map((profile) => ({ ...profile, optOuts: [] }));
    const { optOuts, claims } = this.#kept;
    // An opt-out by email address can name any purpose.
    const hasPhoneConsent = purposes.some((purpose) => channelOf(purpose) === PHONE);
    const bound = async (profile: ReadProfile) => {
      const addresses = [
        spelledAddress(EMAIL, profile.state?.profile?.email || idAddressOf(profile)),
        { kind: PHONE, value: hasPhoneConsent ? addressIn(profile, 'phone') : '' },
      ].filter(({ value }) => value !== '');
      const ofAddresses = await optOuts.inForce(addresses, context);
      if (!profile.wasRemoved) return { ...profile, optOuts: ofAddresses };
      const ofId = await claims.withdrawalsOf({ kind: CUSTOMER_ID, value: profile.customerId }, context);
      return { ...profile, optOuts: latestWithdrawals([...ofAddresses, ...ofId]) };
    };
    return profiles.length === 1 ? [await bound(profiles[0]!)] : await Promise.all(profiles.map(bound));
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
    const checked = this.#streams.keepsTimes ? addressesToCheck(own, statement) : [];
    const newAddresses = checked.filter(({ isNew }) => isNew);
    if (checked.length === 0 || !(await this.mayExist(context))) return { optOuts: [], newAddresses };
    const optOuts: Withdrawal[] = [];
    for (const address of checked) {
      const { kind, value } = address;
      const known =
        value || kind !== EMAIL ? address : spelledAddress(kind, givenAddress ?? idAddressOf(own));
      const others = known.value ? [] : await readOthers();
      const addresses = [known, ...others.map(({ state }) => spelledAddress(kind, state?.profile?.[kind]))];
      const found = await this.#kept.optOuts.inForce(
        addresses.filter((one) => one.value !== ''),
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

  /**
   * Whether a new address has got an opt-out since the statement was decided. An opt-out is kept before it searches for
   * customers, so either its search or this check sees the other's write.
   */
  async hasMissed(
    { newAddresses, statement }: { newAddresses: readonly Identifier[]; statement: ProfileStatement },
    context: CallContext,
  ): Promise<boolean> {
    if (newAddresses.length === 0 || !(await this.mayExist(context))) return false;
    const isKnown = ({ purpose, atMs }: Withdrawal) =>
      statement.optOuts?.some((one) => one.purpose === purpose && one.atMs >= atMs);
    return !(await this.#kept.optOuts.inForce(newAddresses, context)).every(isKnown);
  }
}

function idAddressOf({ customerId }: ReadProfile): string {
  return isAddressId(customerId) ? customerId : '';
}

export function answersOf(profiles: readonly ReadProfile[], purpose: string): Answer[] {
  return profiles.flatMap((one) => consentRecordOf(one, purpose).answers);
}
