import { onTestFinished, vi } from 'vitest';
import { RingfoldNode } from '../../src/service/node.js';

/** Until the test ends, calls `listener` with each node that opens, also inside `startNode`, before it starts. */
export function onNodeOpened(listener: (node: RingfoldNode) => void): void {
  const { open } = RingfoldNode;
  const original = vi.isMockFunction(open) ? (open.getMockImplementation() as typeof open) : open;
  const opening = vi.spyOn(RingfoldNode, 'open').mockImplementation(async (...given) => {
    const node = await original(...given);
    listener(node);
    return node;
  });
  onTestFinished(() => opening.mockRestore());
}
