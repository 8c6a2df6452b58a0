import type { RingfoldNode } from '../../../src/service/node.js';
import type { FeatureSet, NodeFeatures } from '../../../src/service/node-features.js';
import type { TestNodeOptions } from '../../support/open-node.js';

export type NodeOptions = Pick<
  TestNodeOptions,
  'model' | 'clock' | 'logger' | 'settings' | 'jobObserver' | 'onFatal'
>;

/** What an engine provides to run the contract. */
export interface EngineUnderTest {
  newDatabase(): Database;
}

/** Where an engine keeps its data. It outlives the nodes that open it, so a test can restart them. */
export interface Database {
  openNode<Features extends NodeFeatures>(
    featureSet: FeatureSet<Features>,
    options: NodeOptions,
  ): Promise<RingfoldNode<Features>>;
  /** From now on, a write becomes durable only when it is released. */
  holdWrites(): void;
  readonly writesUnderWay: number;
  /** Releases the oldest write. */
  releaseWrite(): Promise<void>;
  /** Releases all writes, and holds no further ones. */
  releaseWrites(): Promise<void>;
}
