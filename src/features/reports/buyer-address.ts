/**
 * An import without `--identify` uses a buyer's email address as the customer id, unless a profile has that address. So
 * an order puts its buyer's address into the profile. A consent does too, because a mailing list has its giver's own address.
 */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { isRuleError } from '../../core/model/rule-errors.js';
import type { IdentifyRequest } from '../../core/people.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import { NO_BYTES, utf8Bytes } from '../../lib/bytes.js';
import { UNDATED_AT_MS } from '../../lib/undated.js';
import { currentCustomer } from '../current-customer.js';
import { untilUnchanged } from '../current-state.js';
import { isAddressId } from '../identity/addresses.js';
import type { SalesParts } from './parts.js';
import { CUSTOMER } from './sale-stream.js';

/** Adds the address to a profile that has none. It has no date, so any other statement takes precedence. */
export async function completeProfile(
  parts: Pick<SalesParts, 'calls' | 'model'>,
  customerId: string,
  request: IdentifyRequest,
  context: CallContext,
): Promise<void> {
  const email = addressOf(request);
  if (email === undefined || email === customerId || !hasBuiltInFields(parts.model.aggregate(CUSTOMER)))
    return;
  const data = utf8Bytes(JSON.stringify({ email }));
  await untilUnchanged(async () => {
    // The expected revision also keeps the address out of a stream that is removed meanwhile.
    const { state, expected } = await currentCustomer(parts, customerId, context);
    if (state === undefined || state.profile?.email !== undefined) return true;
    const events = [
      {
        type: 'email-changed',
        data,
        metadata: NO_BYTES,
        occurredAtMs: UNDATED_AT_MS,
      },
    ];
    return await parts.calls.append(
      { customerId, aggregateType: CUSTOMER, appendId: NO_BYTES, expected, events },
      context,
    );
  }).catch((thrown) => {
    // A stage may remove addresses, and a rule may refuse them. That must not fail a sale which is already stored.
    if (RingfoldError.from(thrown).code !== 'INVALID_EVENT' && !isRuleError(thrown)) throw thrown;
  });
}

function addressOf({ identifiers }: IdentifyRequest): string | undefined {
  const identifier = identifiers.find(({ kind }) => kind === 'email');
  const email = identifier && normalEmail(identifier.value);
  const isUsable = email !== undefined && isAddressId(email);
  return isUsable && customerEvents.emailChanged.safeParse({ email }).success ? email : undefined;
}
