import type { RaftParts, RaftSettings } from '../../src/engines/raft/raft-dependencies.js';
import { RaftEngine } from '../../src/engines/raft/raft-engine.js';
import { assert } from '../../src/lib/assert.js';
import { type NodeParts, type NodeSettings, RingfoldNode } from '../../src/service/node.js';
import { SHOP, type ShopNode } from '../../src/service/shop/shop.js';

export type RaftNodeParts = NodeParts & RaftParts;
export type RaftNodeSettings = NodeSettings & RaftSettings;

export async function openRaftNode(parts: RaftNodeParts, settings: RaftNodeSettings): Promise<ShopNode> {
  return await RingfoldNode.open(await RaftEngine.create(parts, settings), SHOP, parts, settings);
}

/** For tests of the Raft engine, which read its replicas, logs and placement. */
export function raftOf({ engine }: RingfoldNode): RaftEngine {
  assert(engine instanceof RaftEngine, 'the node runs on the Raft engine');
  return engine;
}
