import { checkCustomerId } from '../../core/check-names.js';
import type { CallContext } from '../../core/customer-store.js';
import { trimmed } from '../../core/model/normal-forms.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import { CUSTOMER_ID } from './identifiers.js';
import type { IdentityServices } from './services.js';

/** Whether the request's id has a space or an invisible mark at one end. */
export function hasUntrimmedId({ customerId = '' }: IdentifyRequest): boolean {
  return trimmed(customerId) !== customerId;
}

/**
 * Trims the request's id, unless a customer has exactly that id. A removed customer counts too, or its old records would
 * come back under the trimmed id.
 */
export async function withTrimmedId(
  { identities, hiddenIds, claims }: IdentityServices,
  request: IdentifyRequest,
  context: CallContext,
): Promise<IdentifyRequest> {
  const value = request.customerId!;
  const customerId = trimmed(value);
  if (customerId === '') return request;
  checkCustomerId(value);
  await hiddenIds.load(context);
  const [presence, { removedAtMs }] = await Promise.all([
    identities.read(value, context).then((customer) => identities.presence(customer, context)),
    claims.restrictionOf({ kind: CUSTOMER_ID, value }, context),
  ]);
  return presence === 'not_found' && removedAtMs === 0 ? { ...request, customerId } : request;
}
