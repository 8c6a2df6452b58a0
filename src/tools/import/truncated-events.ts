/** Events that retention has dropped still count in the state. An import must not take them for removed, or add them again. */
import type { AppendItem, CallOptions, Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';

/** Whether a read has failed because it asked for an event that retention has dropped. */
export function isNotRetained(thrown: unknown): boolean {
  const { code, details } = RingfoldError.from(thrown);
  return code === 'INVALID_ARGUMENT' && details.firstRevision !== undefined;
}

/**
 * Returns the first revision that a stream's state includes, or undefined if it has no events. That is 0 for a truncated
 * stream, because a read does not show whether a removal came before the truncation.
 */
export async function firstCountedRevision(
  store: Pick<Client, 'read'>,
  { customerId, aggregate }: Pick<AppendItem, 'customerId' | 'aggregate'>,
  options?: CallOptions,
): Promise<bigint | undefined> {
  try {
    for await (const { revision } of store.read(customerId, {
      ...options,
      aggregate,
      fromRevision: 0,
      limit: 1,
    }))
      return revision;
    return undefined;
  } catch (thrown) {
    if (isNotRetained(thrown)) return 0n;
    throw thrown;
  }
}
