import type { AppendResult, Lookup, NewEvent } from '../client/types.js';
import { ownField } from '../core/model/label-maps.js';
import type { CustomerState } from '../core/shop/customer-state.js';
import { printable } from '../lib/text/printable.js';

/** Returns the node's warnings about an append, and one about a dated withdrawal that the state has ignored. */
export async function appendWarnings(
  events: readonly NewEvent[],
  appended: AppendResult,
  lookUp: () => Promise<Lookup<unknown>>,
): Promise<string[]> {
  const warnings = (appended.warnings ?? []).map(({ message }) => printable(message));
  const withdrawals = events.filter(
    ({ type, occurredAt }) => type === 'consent-withdrawn' && occurredAt !== undefined,
  );
  if (withdrawals.length === 0) return warnings;
  // The append has succeeded, and its account may lack the right to read.
  const found = await lookUp().catch(() => undefined);
  if (found?.status !== 'found') return warnings;
  const { consents }: Partial<CustomerState> = Object(found.state);
  const withdrawn = withdrawals.flatMap(({ data }) => ownField(consents ?? {}, Object(data).purpose) ?? []);
  if (
    withdrawn.some(({ givenAtMs, withdrawnAtMs }) => givenAtMs !== undefined && withdrawnAtMs === undefined)
  )
    warnings.push(
      'the consent stays in force, because its yes has a later time. If that yes may be only a repeat, send the ' +
        'withdrawal again without a time.',
    );
  return warnings;
}
