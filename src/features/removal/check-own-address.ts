import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { mayBeContact, presentAddresses } from '../../core/shop/address-periods.js';
import { addressHistories } from '../identity/address-history.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID } from '../identity/identifiers.js';
import { inOrder, isKnown } from '../identity/person-graph.js';
import type { IdentityServices } from '../identity/services.js';
import { doubtfulLinks } from '../person-reads/doubtful-links.js';

/**
 * Stops a removal by an email address that leads to somebody whose own address is another. The message
 * names no other address, because the caller may be masked.
 * @throws REVISION_CONFLICT
 */
export async function checkOwnAddress(
  services: IdentityServices,
  person: readonly CustomerIdentity[],
  email: string,
  context: CallContext,
): Promise<void> {
  const known = inOrder(person.filter(isKnown));
  const address = normalEmail(email);
  const histories = await addressHistories(services, known, context);
  const present = presentAddresses(histories);
  const doubt = (await doubtfulLinks(services, known, context)).find(
    ({ kind, value, reason }) => reason !== 'shared-contact' && (kind === CUSTOMER_ID || value === address),
  );
  const isPresent = doubt === undefined && (present.length === 0 || present.includes(address));
  if (isPresent && !mayBeContact(histories, address)) return;
  const clause = isPresent
    ? 'who has it only from a sale, and has another one too'
    : 'whose own address is now another';
  const cause =
    doubt?.kind === CUSTOMER_ID
      ? `${JSON.stringify(doubt.customerId)} and ${JSON.stringify(doubt.holderId)}, who are linked but have different addresses`
      : `${JSON.stringify(known[0]!.customerId)}, ${clause}`;
  const message =
    `nothing was removed, because the address leads to ${cause}. Check with \`ringfold person\` and ` +
    '`ringfold identifiers review` who is meant, and name that person by its id';
  throw new RingfoldError('REVISION_CONFLICT', message, { details: { reason: 'other-address' } });
}
