import type { AppendItem } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { customer } from '../../../core/model/customer.js';
import type { ImportStore } from '../import-store.js';

const NO_SUCH_REVISION = new RingfoldError('REVISION_CONFLICT', 'the stream has no events');

/** Stands in for the node when a dry run reaches none. It has the built-in model and no customers. */
export const EMPTY_STORE: ImportStore = {
  appendMany: async (items) =>
    items.map((item) => ({ ok: false, error: refusalOf(item) ?? NO_SUCH_REVISION })),
  getMany: async (customerIds) => customerIds.map(() => ({ status: 'not_found', sessionToken: '' })),
  read: () => Object.assign(nothing(), { lastRevision: undefined }),
  find: () => Object.assign(nothing(), { toArray: async () => [], nextPageToken: undefined }),
  subscribe: () => Object.assign(nothing(), { checkpoint: '', close: () => {} }),
  restore: async () => [],
};

async function* nothing(): AsyncGenerator<never> {}

/** An unknown type that resembles no built-in one may belong to the user's own model. */
function refusalOf({ aggregate, events }: AppendItem): RingfoldError | undefined {
  if (aggregate !== 'customer') return undefined;
  for (const { type, version, data } of [events].flat()) {
    try {
      customer.check(type, version, data);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      const isTypo = error.code === 'UNKNOWN_EVENT' && error.details.meant !== undefined;
      if (error.code === 'INVALID_EVENT' || isTypo) return error;
    }
  }
  return undefined;
}
