import { assert } from '../../../src/lib/assert.js';
import type { FeatureSet, NodeFeatures } from '../../../src/service/node-features.js';
import { CrashDisk } from '../../support/crash-disk.js';
import { openTestNodeWith } from '../../support/open-node.js';
import type { Database, EngineUnderTest, NodeOptions } from './engine-under-test.js';

class RaftDatabase extends CrashDisk implements Database {
  openNode<Features extends NodeFeatures>(featureSet: FeatureSet<Features>, options: NodeOptions) {
    return openTestNodeWith(featureSet, { ...options, store: this });
  }
}

/** Returns the disk behind a database, for tests in an `onEmbeddedEngine` block. */
export function diskOf(database: Database): CrashDisk {
  assert(database instanceof RaftDatabase, 'the database belongs to the embedded engine');
  return database;
}

export const raftEngine: EngineUnderTest = { newDatabase: () => new RaftDatabase({ seed: 1 }) };
