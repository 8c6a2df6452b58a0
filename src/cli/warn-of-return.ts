import type { Client } from '../client/types.js';
import { RingfoldError } from '../core/errors.js';
import { IDENTITY_AGGREGATE } from '../core/reserved-names.js';
import type { Session } from '../tools/terminal/session.js';

/** The lookup only adds advice, so it may not delay a removal for long. */
const DEADLINE_MS = 3000;

export const NOT_SUPPRESSED =
  'not suppressed: webhooks, imports and tracking can bring the person back, which --person prevents';

/** Warns before a plain removal of a customer that other systems know by more than its id. Returns whether it has warned. */
export async function warnOfReturn(
  { callOptions, notes }: Session,
  client: Client,
  customerId: string,
): Promise<boolean> {
  try {
    const person = await client.person(customerId, {
      deadlineMs: DEADLINE_MS,
      ...callOptions,
      aggregate: IDENTITY_AGGREGATE,
    });
    // An import without --identify uses the address as the id.
    if (!person?.customers.some((one) => one.identifiers.length > 0 || one.customerId.includes('@')))
      return false;
  } catch (thrown) {
    if (RingfoldError.from(thrown).code === 'CANCELLED') throw thrown;
    // The account may not read persons, or the cluster has none.
    return false;
  }
  await notes.prose(
    'Warning: this customer has identifiers, so a webhook, an import or a tracked message can bring the person back, ' +
      'with old consents. To erase a person for good, use `ringfold remove --person`.',
  );
  return true;
}
