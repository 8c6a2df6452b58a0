/** What `remove` checks before it removes one customer, which somebody may take for the erasure of a person. */
import type { Client } from '../client/types.js';
import { CUSTOMER } from '../core/access/caller.js';
import { RingfoldError } from '../core/errors.js';
import { IDENTITY_AGGREGATE } from '../core/reserved-names.js';
import type { Session } from '../tools/terminal/session.js';

/** With `--alone`, the lookup only adds advice, so it may not delay the removal for long. */
const ADVICE_DEADLINE_MS = 3000;

export const NOT_SUPPRESSED =
  'not suppressed: webhooks, imports and tracking can bring the person back, which --person prevents';

export interface LoneRemoval {
  /** Other systems know the customer by more than its id. */
  readonly canReturn?: true;
  /** The linked known customers, which keep their data. */
  readonly leftOut?: string[];
}

/**
 * Warns if the customer can return, and says who keeps their data.
 * @throws without `isAlone`, unless the customer is sure to have no link to a known customer
 */
export async function checkLoneRemoval(
  { callOptions, notes }: Session,
  client: Client,
  customerId: string,
  isAlone: boolean,
): Promise<LoneRemoval> {
  const options = { ...(isAlone && { deadlineMs: ADVICE_DEADLINE_MS }), ...callOptions };
  const person = await client
    .person(customerId, { ...options, aggregate: IDENTITY_AGGREGATE })
    .catch((thrown) => {
      // `$identity` needs no fold of the model, but most accounts may read only `customer`.
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      return client.person(customerId, { ...options, aggregate: CUSTOMER });
    })
    .catch((thrown) => {
      const { code, message, details } = RingfoldError.from(thrown);
      if (code === 'CANCELLED' || code === 'INVALID_ARGUMENT' || code === 'UNAUTHENTICATED') throw thrown;
      if (isAlone) return undefined;
      const advice =
        "nothing was removed, because the customer's links are unknown. To remove it anyway, add --alone";
      throw new RingfoldError(code, `${message}; ${advice}`, { details, cause: thrown });
    });
  const customers = person?.customers ?? [];
  const leftOut = customers.flatMap((one) =>
    one.kind === 'anonymous' || one.customerId === customerId ? [] : one.customerId,
  );
  if (leftOut.length > 0 && !isAlone)
    throw new RingfoldError(
      'REVISION_CONFLICT',
      `nothing was removed, because ${JSON.stringify(customerId)} is linked to customers that would keep their data: ` +
        `${leftOut.map((id) => JSON.stringify(id)).join(', ')}. Add --person to remove them too, or --alone to keep them`,
    );
  // An id may be an email address.
  const canReturn = customers.some((one) => one.identifiers.length > 0 || one.customerId.includes('@'));
  if (canReturn)
    await notes.prose(
      'Warning: this customer has identifiers, so a webhook, an import or a tracked message can bring the person back. ' +
        'To erase a person for good, use `ringfold remove --person`.',
    );
  return { ...(canReturn && { canReturn }), ...(leftOut.length > 0 && { leftOut }) };
}
