import { CrashDisk } from '../../support/crash-disk.js';
import { openTestNode } from '../../support/open-node.js';
import type { Database, EngineUnderTest, NodeOptions } from './engine-under-test.js';

class RaftDatabase extends CrashDisk implements Database {
  openNode(options: NodeOptions) {
    return openTestNode({ ...options, store: this });
  }
}

export const raftEngine: EngineUnderTest = { newDatabase: () => new RaftDatabase({ seed: 1 }) };
