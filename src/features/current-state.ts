import type { CallContext, CustomerStore, ExpectedRevision } from '../core/customer-store.js';
import { parseJsonBytes } from '../lib/bytes.js';

export const LINEARIZABLE = { consistency: 'linearizable', sessionToken: '' } as const;

export interface CurrentState<State> {
  /** Undefined if the stream has no events. */
  readonly state: State | undefined;
  /** Makes an append fail if the stream has changed since. */
  readonly expected: ExpectedRevision;
}

export async function currentState<State>(
  store: Pick<CustomerStore, 'get'>,
  stream: { customerId: string; aggregateType: string },
  context: CallContext,
): Promise<CurrentState<State>> {
  const found = await store.get({ ...stream, ...LINEARIZABLE }, context);
  if (found.status !== 'found') return { state: undefined, expected: { kind: 'no_stream' } };
  return { state: parseJsonBytes(found.state), expected: { kind: 'exact', revision: found.revision } };
}
