/** Gives a node's aggregates the rules of the shop that a partition applies. A partition imports nothing of this folder. */
import type { Aggregate, AggregateHooks, CorrectionHooks } from '../model/aggregate.js';
import { isExtension } from '../model/built-in-versions.js';
import type { Model } from '../model/model.js';
import { builtInPart } from './fold-built-in-fields.js';
import { entryKindOf } from './sales/report.js';
import { quoteIn } from './sales/stored-report.js';
import { moneyIn } from './sales/sums.js';

/**
 * Returns the model with hooks on its aggregates. The definitions cannot bring them: the ledger also writes to a user's
 * own `customer`, and an aggregate may come from another version of the package.
 */
export function withShopHooks<Given extends Model>(model: Given): Given {
  const { previous } = model;
  const aggregates = model.aggregates.map((aggregate) => ({ ...aggregate, hooks: hooksOf(aggregate) }));
  const byType = new Map(aggregates.map((aggregate) => [aggregate.type, aggregate]));
  return {
    ...model,
    aggregates,
    aggregate: (type) => byType.get(type) ?? model.aggregate(type),
    previous: previous && { ...withShopHooks(previous), next: withShopHooks(previous.next) },
  };
}

function hooksOf(aggregate: Aggregate): AggregateHooks {
  return {
    corrections,
    ...(isExtension(aggregate) && { builtInPart }),
  };
}

const corrections: CorrectionHooks = {
  /** A correction of zero records a payment or refund that is already counted. */
  deferredEvent({ type, data, metadata }) {
    const quote = type === 'payment-corrected' ? quoteIn(metadata) : undefined;
    return quote && moneyIn(data)?.amountMinor === 0 && moneyIn(quote.data)?.amountMinor ? quote : undefined;
  },
  inheritsSanitizers: (type) => entryKindOf(type) !== undefined,
  withRequiredFields: (type, data) => (type === 'order-itemized' ? { items: [], ...(data ?? {}) } : data),
};
