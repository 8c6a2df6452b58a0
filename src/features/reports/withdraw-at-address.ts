/**
 * What an opt-out means for the other customers with its email address or phone number. One by address reaches them all,
 * and one by id only warns of them: docs/internals/decisions/0096-opt-outs-stay-with-the-address.md.
 */

import type { CallContext } from '../../core/customer-store.js';
import type { RingfoldError } from '../../core/errors.js';
import { handoverAfter, takenAtMs } from '../../core/shop/address-periods.js';
import type { Identifier } from '../../core/shop/people.js';
import { addressIn, channelOf, givenPurposes } from '../../core/shop/profile/address-opt-outs.js';
import type { ProfileStatement, StatedConsent } from '../../core/shop/profile/decide.js';
import { pathOf } from '../../core/shop/profile/facts.js';
import { WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { OTHER_CUSTOMERS_TEXT } from '../../core/shop/reports.js';
import { mapInBatches } from '../../lib/async/batches.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { isUnreachable, searchProfiles } from '../base/find-customers-by-index.js';
import { unlessModelFailure } from '../base/model-failures.js';
import { currentCustomer } from '../base/read-built-in-customer.js';
import { addressHistories } from '../identity/address-history.js';
import { isJunk, normalized } from '../identity/identifiers.js';
import type { WriteCheck } from '../profiles/checked-writes.js';
import { type FieldWarning, fieldWarning } from '../profiles/warnings.js';
import type { SalesParts } from './dependencies.js';
import type { SaleWarning } from './warnings.js';

/**
 * Customers with one email address or phone number that an opt-out reaches. Past this limit, the answer has the warning
 * `address-not-searched`.
 */
const REACHED_CUSTOMERS_MAX = 5000;
/** Customers with one address whose consents are read for a warning. */
const CHECKED_CUSTOMERS_MAX = 1000;
const NAMED_CUSTOMERS_MAX = 5;
const CUSTOMERS_AT_ONCE_MAX = 16;

export interface AddressWithdrawal {
  readonly address: Identifier;
  /** It has only opt-outs. */
  readonly statement: ProfileStatement;
  /** The customer that has got the opt-out already, or an empty string. */
  readonly holderId: string;
  readonly isDryRun?: boolean | undefined;
}

/**
 * Keeps opt-outs with their address, and then passes them to `write` for each customer who has it. While a partition is
 * down, it does so for all who can be reached, and then throws.
 */
export async function withdrawAtAddress(
  parts: SalesParts,
  { statement, holderId, isDryRun, ...given }: AddressWithdrawal,
  write: (customerId: string, statement: ProfileStatement) => Promise<unknown>,
  context: CallContext,
): Promise<SaleWarning[]> {
  const { people } = parts;
  const address = normalized(given.address);
  const timeOf = ({ atMs = statement.asOfMs }: StatedConsent) => atMs;
  const optOuts = statement.consents.map((one) => ({ purpose: one.purpose, atMs: timeOf(one) }));
  let unreached: RingfoldError | undefined;
  const handoversMs = await people.services.optOuts
    .keep(address, optOuts, context, isDryRun)
    .catch((thrown) => {
      if (!isUnreachable(thrown)) throw thrown;
      unreached = thrown;
      return [];
    });
  const isFormerOwners = (one: StatedConsent) => handoverAfter(handoversMs, timeOf(one)) !== undefined;
  const { linkedIds, otherIds, isComplete, missing } = await othersAt(
    parts,
    address,
    holderId,
    REACHED_CUSTOMERS_MAX,
    context,
  );
  // Linked customers get their own withdrawals, which outlast an unlink or the holder's removal.
  const reached = await mapInBatches(
    [...otherIds, ...linkedIds],
    CUSTOMERS_AT_ONCE_MAX,
    async (customerId) => {
      // A former owner's opt-out reaches only a customer who shared the address at its time.
      const sinceMs =
        statement.consents.some(isFormerOwners) && (await ownedSinceMs(parts, customerId, address, context));
      const consents = statement.consents.filter(
        (one) => !isFormerOwners(one) || (sinceMs !== false && sinceMs <= timeOf(one)),
      );
      if (consents.length > 0) await write(customerId, { ...statement, consents });
      return consents.length > 0 && !linkedIds.includes(customerId);
    },
  );
  if (unreached ?? missing) throw unreached ?? missing;
  if (!isComplete) return ['address-not-searched'];
  return reached.includes(true) ? ['shared-address'] : [];
}

async function ownedSinceMs(
  { people: { services } }: SalesParts,
  customerId: string,
  { value }: Identifier,
  context: CallContext,
): Promise<number> {
  const customer = await services.identities.read(customerId, context);
  return takenAtMs(await addressHistories(services, [customer], context), value) ?? Number.NEGATIVE_INFINITY;
}

/** Finds the other customers with an address in their profiles: those of the person of `ownId`, and the rest. */
async function othersAt(
  parts: SalesParts,
  address: Identifier,
  ownId: string,
  countMax: number,
  context: CallContext,
) {
  const { customerIds, lacksIndex, hasMore, missing } = await searchProfiles(
    parts,
    address,
    countMax,
    context,
  );
  const ids = customerIds.filter((id) => id !== ownId);
  const ownIds = ownId === '' || ids.length === 0 ? [] : await parts.people.customersOf(ownId, context);
  return {
    linkedIds: ids.filter((id) => ownIds.includes(id)),
    otherIds: ids.filter((id) => !ownIds.includes(id)),
    isComplete: !lacksIndex && !hasMore,
    missing,
  };
}

/**
 * Warns if other customers keep a customer's address on the lists that it has left. It ignores what it cannot read, because
 * an opt-out by id needs only its own partition.
 * @param namesThem false for a warning that is stored, where the ids would outlast a removal
 */
export async function warnOfSharedAddress(
  parts: SalesParts,
  {
    customerId,
    purposes,
    namesThem,
  }: { customerId: string; purposes: readonly string[]; namesThem: boolean },
  context: CallContext,
): Promise<FieldWarning[]> {
  const profileOf = async (id: string) => ({
    state: await currentCustomer(parts, id, context).catch(unlessUnreadable),
  });
  const own = await profileOf(customerId);
  const kept: { id: string; purpose: string }[] = [];
  for (const [kind, ofChannel] of Map.groupBy(purposes, channelOf)) {
    const address = { kind, value: addressIn(own, kind) };
    if (isJunk(address)) continue;
    const found = await othersAt(parts, address, customerId, CHECKED_CUSTOMERS_MAX, context).catch(
      unlessUnreadable,
    );
    await mapInBatches(found?.otherIds ?? [], CUSTOMERS_AT_ONCE_MAX, async (id) => {
      for (const purpose of givenPurposes(await profileOf(id)))
        if (ofChannel.includes(purpose)) kept.push({ id, purpose });
    });
  }
  const paths = new Set(kept.map(({ purpose: name }) => pathOf({ kind: 'consents', name })));
  const ids = [...new Set(kept.map(({ id }) => JSON.stringify(id)))].sort();
  const rest = ids.length > NAMED_CUSTOMERS_MAX ? ` and ${ids.length - NAMED_CUSTOMERS_MAX} more` : '';
  const names = namesThem
    ? `${OTHER_CUSTOMERS_TEXT}${ids.slice(0, NAMED_CUSTOMERS_MAX).join(', ')}${rest}.`
    : '';
  return fieldWarning('address-stays-listed', [...paths].sort()).map((one) => ({
    ...one,
    message: one.message + names,
  }));
}

function unlessUnreadable(thrown: unknown): undefined {
  return isUnreachable(thrown) ? undefined : unlessModelFailure(thrown);
}

/** An appended withdrawal is an opt-out by id. An import checks all its addresses together instead. */
export function sharedAddressCheck(parts: SalesParts): WriteCheck {
  return {
    concerns: ({ type }) => type === WITHDRAWN,
    failure: 'an appended withdrawal was not compared with the customers who share its address',
    async run({ customerId, events, isImported }, context) {
      if (isImported) return [];
      const withdrawals = events.filter(({ type }) => type === WITHDRAWN);
      const purposes = withdrawals.map(({ data }) => String(Object(parseJsonBytes(data)).purpose));
      return await warnOfSharedAddress(parts, { customerId, purposes, namesThem: false }, context);
    },
  };
}
