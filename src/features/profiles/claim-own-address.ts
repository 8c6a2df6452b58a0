/**
 * An appended email address is no identifier, so a guest with the same address is another person, and would keep the
 * address on a mailing list. A withdrawal therefore identifies its customer's address, as a report would have done.
 */
import type { CallContext } from '../../core/customer-store.js';
import { isJunkEmail } from '../../core/shop/email-address.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import { addressIn, givenPurposes } from '../../core/shop/profile/address-opt-outs.js';
import { purposesOf } from '../../core/shop/profile/decide-consents.js';
import { EMAIL_FIELD } from '../../core/shop/profile/earlier-addresses.js';
import { storedFact } from '../../core/shop/profile/facts.js';
import { REDACTED_EMAIL } from '../../core/shop/profile/redaction-marks.js';
import { hasStandIn } from '../../core/shop/provisional-link-evidence.js';
import { currentCustomer } from '../base/read-built-in-customer.js';
import { EMAIL } from '../identity/identifiers.js';
import { claimedAddresses } from '../identity/own-email-addresses.js';
import { isKnown } from '../identity/person-graph.js';
import type { IdentityServices } from '../identity/services.js';

export interface Identifying {
  readonly services: IdentityServices;
  identify(
    request: IdentifyRequest,
    context: CallContext,
    isStored: () => Promise<boolean>,
  ): Promise<unknown>;
}

/** Does nothing unless the customer has a withdrawal, and an own address that is not its identifier. It is safe to repeat. */
export async function claimOwnAddress(
  people: Identifying,
  { customerId, isImported = false }: { customerId: string; isImported?: boolean | undefined },
  context: CallContext,
): Promise<void> {
  const { readings, model } = people.services;
  const read = async () => ({
    state: await currentCustomer({ calls: readings.calls, model }, customerId, context),
    times: {},
  });
  const profile = await read();
  const value = addressIn(profile, 'email');
  const hasWithdrawn = givenPurposes(profile).length < purposesOf([profile]).length;
  if (!hasWithdrawn || value === '' || isJunkEmail(value) || hasStandIn(profile.state)) return;
  // All redacted profiles have this address, so it would link strangers.
  if (value === REDACTED_EMAIL) return;
  const identity = await people.services.identities.read(customerId, context);
  if (!isKnown(identity) || claimedAddresses(identity).includes(value)) return;
  const request = {
    customerId,
    identifiers: [{ kind: EMAIL, value }],
    isGuest: identity.kind === 'guest',
    occurredAtMs: storedFact(profile, EMAIL_FIELD).eventAtMs ?? undefined,
    isPassive: true,
    isImported,
  };
  await people.identify(request, context, async () => addressIn(await read(), 'email') === value);
}
