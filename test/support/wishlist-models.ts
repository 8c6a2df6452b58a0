/** Two versions of a model. The second renames fields of the event and the state, so no old function works on them. */
import { defineAggregate, defineIndex, defineProjection, sanitize, z } from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from './once-built.js';
import { anyCall } from './open-node.js';

export const aggregateType = 'wishlist';
const common = { type: aggregateType, retain: { maxCount: 2 }, snapshotEvery: 2 };
const note = z.string().optional();

export const oldWishlist = defineAggregate({
  ...common,
  stateVersion: 1,
  initial: { count: 0, skus: [] as string[] },
  events: {
    added: {
      schema: z.strictObject({ sku: z.string(), note }),
      fold: ({ count, skus }, { data }) => ({ count: count + 1, skus: [...new Set([...skus, data.sku])] }),
    },
  },
});

export const newWishlist = defineAggregate({
  ...common,
  stateVersion: 2,
  initial: { count: 0, items: [] as string[] },
  upgradeState: (state) => ({ count: Object(state).count, items: Object(state).skus }),
  events: {
    added: {
      version: 2,
      defaultVersion: 1,
      schema: z.strictObject({ item: z.string(), quantity: z.int(), note }),
      upcast: { 1: ({ sku, ...rest }: { sku: string }) => ({ ...rest, item: sku, quantity: 1 }) },
      fold: ({ count, items }, { data }) => ({
        count: count + data.quantity,
        items: [...new Set([...items, data.item])],
      }),
    },
    cleared: { schema: z.strictObject({}), fold: () => ({ count: 0, items: [] }) },
  },
});

export const oldModel = builtInModel.withAggregates(
  [oldWishlist],
  [
    defineIndex({ name: 'wished', version: 1, of: oldWishlist, keys: ({ skus }) => skus }),
    defineProjection({
      initial: 0,
      name: 'wishes',
      version: 1,
      from: { aggregate: oldWishlist },
      key: ({ data }) => data.sku,
      add: (total) => total + 1,
      merge: (a, b) => a + b,
    }),
    defineProjection({
      name: 'variety',
      version: 1,
      initial: 0,
      from: { aggregate: oldWishlist },
      add: (_, { state }) => state.skus.length,
    }),
  ],
  [sanitize({ name: 'notes', of: oldWishlist, mask: { 'data.note': () => 'hidden' } })],
);

/** It raises the version of `wished`, keeps that of `wishes` and with it the totals of truncated events, and drops `variety`. */
export const newModel = builtInModel.withAggregates(
  [newWishlist],
  [
    defineIndex({ name: 'wished', version: 2, of: newWishlist, keys: ({ items }) => items }),
    defineProjection({
      initial: 0,
      name: 'wishes',
      version: 1,
      from: { aggregate: newWishlist, events: ['added'] },
      key: ({ data }) => data.item,
      add: (total, { data }) => total + data.quantity,
      merge: (a, b) => a + b,
    }),
  ],
  [sanitize({ name: 'notes', of: newWishlist, events: ['added'], mask: { 'data.note': () => 'hidden' } })],
);

/** The new model has adapted the functions of `wishes`. */
export const ACCEPTING = { acceptChange: ['wishes'] };

export const firstStep = withPreviousModel(newModel, oldModel);

const PAGE = { keys: {}, limit: 100, pageToken: '', isDescending: false };

/** The entries of the index `wished`, like `tea ada`. */
export async function wishedAt({ queries }: RingfoldNode): Promise<string[]> {
  const { customers } = await onceBuilt(() => queries.find({ ...PAGE, index: 'wished' }, anyCall));
  return customers.map(({ key, customerId }) => `${key} ${customerId}`).sort();
}

export async function totalsAt(
  { queries }: RingfoldNode,
  projection: string,
): Promise<Record<string, number>> {
  const { entries } = await onceBuilt(() => queries.readProjection({ ...PAGE, projection }, anyCall));
  return Object.fromEntries(entries.map(({ key, value }) => [key, Number(utf8Text(value))]));
}
