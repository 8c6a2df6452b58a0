/**
 * An import without `--identify` uses a buyer's email address as the customer id, unless a profile has that address. These
 * two steps let it meet a report of the same buyer, whichever comes first.
 */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { isBuiltIn } from '../../core/model/built-in-versions.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import type { IdentifyRequest } from '../../core/people.js';
import { isReserved } from '../../core/reserved.js';
import { customerEvents } from '../../core/shop/customer-events.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { NO_BYTES, utf8Bytes } from '../../lib/bytes.js';
import { UNDATED_AT_MS } from '../../lib/undated.js';
import { currentState, untilUnchanged } from '../current-state.js';
import type { SalesParts } from './parts.js';
import { CUSTOMER } from './sale-stream.js';

/** Gives the address to the customer who has it as its id, unless that one has another address or was identified before. */
export async function identifyImported(
  parts: SalesParts,
  request: IdentifyRequest,
  context: CallContext,
): Promise<void> {
  const customerId = addressOf(request);
  if (customerId === undefined || customerId === request.customerId) return;
  const { state } = await stateOf(parts, customerId, context);
  if (state === undefined || normalEmail(String(state.profile?.email ?? customerId)) !== customerId) return;
  const { revision } = await parts.people.parts.members.read(customerId, context);
  if (revision === undefined) await parts.people.identify({ ...request, customerId, isGuest: true }, context);
}

/** Adds the address to a profile that has none. It has no date, so any other statement takes precedence. */
export async function completeProfile(
  parts: SalesParts,
  customerId: string,
  request: IdentifyRequest,
  context: CallContext,
): Promise<void> {
  const email = addressOf(request);
  if (email === undefined || email === customerId || !isBuiltIn(parts.model.aggregate(CUSTOMER))) return;
  const data = utf8Bytes(JSON.stringify({ email }));
  await untilUnchanged(async () => {
    // The expected revision also keeps the address out of a stream that is removed meanwhile.
    const { state, expected } = await stateOf(parts, customerId, context);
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
    // A stage may remove addresses. That must not fail a sale which is already stored.
    if (RingfoldError.from(thrown).code !== 'INVALID_EVENT') throw thrown;
  });
}

function addressOf({ identifiers: [identifier] }: IdentifyRequest): string | undefined {
  const email = identifier && normalEmail(identifier.value);
  const isUsable =
    email !== undefined && utf8Bytes(email).length <= LIMITS.customerIdBytesMax && !isReserved(email);
  return isUsable && customerEvents.emailChanged.safeParse({ email }).success ? email : undefined;
}

function stateOf({ calls }: SalesParts, customerId: string, context: CallContext) {
  return currentState<Partial<CustomerState>>(calls, { customerId, aggregateType: CUSTOMER }, context);
}
