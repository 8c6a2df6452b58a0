/**
 * The tests in this directory hold for every engine. They use public calls only, and get their nodes here.
 * A test on the same subject that needs more than public calls goes into an `onEmbeddedEngine` block.
 * RINGFOLD_TEST_ENGINE chooses the engine, and test/engines/postgres/contract.gate.process.test.ts runs them on PostgreSQL.
 *
 * The files in shop/ are the shop's contract, and the others are the store's. Both run on nodes with the shop, as users
 * have them. The files test/service/without-features.* repeat the store's contract on nodes without it.
 */
import { beforeAll, describe } from 'vitest';
import { type Aggregate, customer, customerModel } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { type FeatureSet, NO_FEATURES, type NodeFeatures } from '../../src/service/node-features.js';
import { SHOP, type ShopNode } from '../../src/service/shop/shop.js';
import { ConsumedNode } from '../support/consumed-node.js';
import type { Database, EngineUnderTest, NodeOptions as OpenOptions } from './engines/engine-under-test.js';
import { postgresEngine } from './engines/postgres.js';
import { raftEngine } from './engines/raft.js';

export type { Database };
export type NodeOptions = OpenOptions & { database?: Database };

const ENGINES: Readonly<Record<string, EngineUnderTest>> = { raft: raftEngine, postgres: postgresEngine };

export const engine = engineNamed(process.env.RINGFOLD_TEST_ENGINE ?? 'raft');

export function newDatabase(): Database {
  return engine.newDatabase();
}

let extension: Aggregate | undefined;

/** In the calling file, `openShopNode` puts this extension in the place of the built-in customer. */
export function useExtension(extended: Aggregate): void {
  beforeAll(() => {
    extension = extended;
    return () => {
      extension = undefined;
    };
  });
}

/** Opens a node that owns all partitions, on an empty database unless one is given. It may lack the shop. */
export function openNode(options: NodeOptions = {}): Promise<RingfoldNode> {
  return openNodeWith<NodeFeatures>(
    process.env.RINGFOLD_TEST_FEATURES === 'none' ? NO_FEATURES : SHOP,
    options,
  );
}

/** As `openNode`, but the node always has the shop. */
export function openShopNode(options: NodeOptions = {}): Promise<ShopNode> {
  return openNodeWith(SHOP, options);
}

function openNodeWith<Features extends NodeFeatures>(
  featureSet: FeatureSet<Features>,
  { database = newDatabase(), ...options }: NodeOptions,
): Promise<RingfoldNode<Features>> {
  const { model = customerModel } = options;
  if (extension === undefined || !model.aggregates.some((one) => one === customer))
    return database.openNode(featureSet, options);
  return database.openNode(featureSet, { ...options, model: model.withAggregates([extension]) });
}

/** Opens a node with one process of a consumer, on an empty database unless one is given. */
export function openConsumedNode({
  database = newDatabase(),
  ...options
}: NodeOptions = {}): Promise<ConsumedNode> {
  return ConsumedNode.open(options, (all) => openNode({ ...all, database }));
}

/**
 * Registers tests that reach into a node of the embedded engine: its store, files, replicas, jobs or caches.
 * Other engines do not register them at all, because a skipped test fails CI.
 */
export function onEmbeddedEngine(registerTests: () => void): void {
  if (engine === raftEngine) describe('on the embedded engine', registerTests);
}

function engineNamed(name: string): EngineUnderTest {
  const found = ENGINES[name];
  if (found !== undefined) return found;
  throw new Error(`RINGFOLD_TEST_ENGINE is '${name}'; use one of: ${Object.keys(ENGINES).join(', ')}`);
}
