import type { CallContext } from '../../core/customer-store.js';
import { momentText } from '../../lib/time/moment.js';
import { failureOf } from '../../ports/call-failure.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { HttpEnvironment } from './environment.js';
import { StoredJson } from './json-text.js';
import type { FoundCustomer } from './schemas.js';

/** Limits concurrent lookups, because each may load a state that no longer fits in the page. */
const LOOKUPS_AT_ONCE_MAX = 16;
const FRESH = { consistency: 'linearizable', sessionToken: '' } as const;

/** Adds states until the page is full. A customer whose state cannot be read is still listed. */
export async function withStates(
  { calls, limits, logger, clock }: HttpEnvironment,
  customers: readonly FoundCustomer[],
  context: CallContext,
): Promise<FoundCustomer[]> {
  let sizeBytes = 0;
  let refusal: Error | undefined;
  const withState = async (found: FoundCustomer): Promise<FoundCustomer> => {
    try {
      const result = await calls.get(
        { customerId: found.customerId, aggregateType: found.aggregate, ...FRESH },
        context,
      );
      if (result.status !== 'found' || sizeBytes >= limits.pageBytesMax) return found;
      const { state, revision, recordedAtMs } = result;
      sizeBytes += state.length;
      return { ...found, revision, recordedAt: momentText(recordedAtMs), state: new StoredJson(state) };
    } catch (thrown) {
      const error = failureOf(thrown, logger);
      if (error.code === 'RESOURCE_EXHAUSTED') refusal = error;
      else if (error.retryable) throw error;
      return found;
    }
  };
  const slice = new TimeSlice(clock, 'list', context);
  const done: FoundCustomer[] = [];
  while (done.length < customers.length && sizeBytes < limits.pageBytesMax) {
    const wave = customers.slice(done.length, done.length + LOOKUPS_AT_ONCE_MAX);
    done.push(...(await slice.map(wave, withState)));
    // A leader may refuse some lookups when many states are large. Ignore that if the page is already full.
    if (refusal !== undefined && sizeBytes < limits.pageBytesMax) throw refusal;
  }
  return [...done, ...customers.slice(done.length)];
}
