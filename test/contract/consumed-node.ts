import { ConsumedNode } from '../support/consumed-node.js';
import { type NodeOptions, newDatabase } from './engine.js';

/** Opens a node of the engine under test, with one process of a consumer. */
export function openConsumedNode(options: NodeOptions = {}): Promise<ConsumedNode> {
  const database = newDatabase();
  return ConsumedNode.open(options, (all) => database.openNode(all));
}
