/**
 * The seam between the store and the shop. A node is given its features, and knows them only through these types.
 * The one implementation is shop/shop.ts. This is no interface for plugins: the table of calls names the shop's calls,
 * and `ringfold status` has fields for its findings.
 */
import type { Calls } from '../api/calls.js';
import { SHOP_CALLS, type ShopCallName } from '../api/shop-calls.js';
import type { ModelStatus, NodeView } from '../core/cluster-admin.js';
import type { ReadCustomer } from '../core/customer-reading.js';
import { RingfoldError } from '../core/errors.js';
import { createModel, type Model } from '../core/model/model.js';
import type { LocalPartitions } from '../partition/local-partitions.js';
import type { Clock } from '../ports/clock.js';
import type { Digest } from '../ports/digest.js';
import type { Engine } from '../ports/engine.js';
import type { Logger } from '../ports/logger.js';
import type { Report } from '../ports/metrics.js';
import type { Random } from '../ports/random.js';
import type { Handlers } from './dispatch.js';
import type { NodeCustomerStore } from './node-customer-store.js';
import type { KeyQueries } from './queries/key-queries.js';
import type { OwnerWatch } from './routing/owner-watch.js';

/** What `RingfoldNode.open` is given. */
export interface FeatureSet<Features extends NodeFeatures = NodeFeatures> {
  /** The aggregates and indexes that come with the features. A user's model may extend or replace them. */
  readonly builtInModel: Model;
  /** Returns the model that a node runs: the user's, with the features' own aggregates, indexes and hooks. */
  modelFor(userModel: Model): Model;
  /** Runs before the engine opens, so it can add jobs to the partitions. */
  create(host: FeatureHost, parts: FeatureParts, settings: FeatureSettings): Features;
}

/** The features of one node. */
export interface NodeFeatures {
  readonly handlers: FeatureHandlers;
  readonly status: Pick<
    NodeView,
    'unfinishedSales' | 'unfinishedConsents' | 'webhookLosses' | 'unbuiltSegmentHashes'
  >;
  readonly modelStatus: Pick<ModelStatus, 'failedSegments' | 'faults'>;
  /** Brings `status` up to date. */
  refresh(): Promise<void>;
  scrape(report: Report): void;
  /** The node calls it at intervals. */
  poll(): void;
  close(): void;
}

/** The handlers of the features' own calls, and replacements for the store's handlers that add steps to them. */
export type FeatureHandlers = Pick<Handlers, ShopCallName> &
  Partial<Pick<NodeCustomerStore, 'append' | 'write' | 'remove' | 'redact' | 'restore'>>;

/** The node that features run on. Its calls need the features' handlers, so they exist only after `create`. */
export interface FeatureHost {
  readonly engine: Engine<LocalPartitions>;
  readonly local: LocalPartitions;
  readonly store: Calls;
  readonly ownCalls: Calls & Pick<KeyQueries, 'findReachable'>;
  readonly readCustomer: ReadCustomer;
}

export interface FeatureParts {
  /** The model that the node was started with. */
  readonly userModel: Model;
  /** The result of `modelFor`. */
  readonly model: Model;
  /** The store's handlers, which serve only the partitions on this node. */
  readonly localStore: NodeCustomerStore;
  readonly queries: KeyQueries;
  readonly ownerWatch: OwnerWatch;
  readonly clock: Clock;
  readonly random: Random;
  readonly digest: Digest;
  readonly logger: Logger;
}

export interface FeatureSettings {
  /** No read relies on a lease. */
  confirmEveryRead?: boolean;
  /** The quiet time after which a visitor is removed. Default: off. */
  expireVisitorsMs?: number | 'off';
}

/**
 * Opens the store alone, which refuses the shop's calls. Tests use it to prove the seam. Do not use it on a store that
 * a shop has written: its removals and redactions would skip the shop's copies of the data.
 */
export const NO_FEATURES: FeatureSet = {
  builtInModel: createModel([]),
  modelFor: (userModel) => userModel,
  create: () => ({
    handlers: refusalsOfShopCalls(),
    status: {},
    modelStatus: { failedSegments: [], faults: [] },
    async refresh() {},
    scrape() {},
    poll() {},
    close() {},
  }),
};

function refusalsOfShopCalls(): FeatureHandlers {
  const refusals = Object.keys(SHOP_CALLS).map((name) => [
    name,
    () => {
      const message = `${name} needs the shop, but this node was opened without its features`;
      throw new RingfoldError('INVALID_CONFIGURATION', message);
    },
  ]);
  return Object.fromEntries(refusals);
}
