import { onTestFinished, vi } from 'vitest';
import { checkFeatureLevel } from '../../src/core/feature-levels.js';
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

/**
 * The given nodes, and all that open from now on, find this feature level in their engine's catalog, as before
 * `ringfold upgrade`. That lasts until the test ends or the returned function is called.
 */
export function stayAtFeatureLevel(level: number, ...openNodes: RingfoldNode[]): () => void {
  const undo: (() => void)[] = [];
  let isUpgraded = false;
  const override = (object: object, name: string, get: () => unknown) => {
    const own = Object.getOwnPropertyDescriptor(object, name);
    Object.defineProperty(object, name, { get, configurable: true });
    undo.push(() => (own ? Object.defineProperty(object, name, own) : Reflect.deleteProperty(object, name)));
  };
  const lower = (node: RingfoldNode) => {
    if (isUpgraded) return;
    const { catalog } = node.engine;
    override(catalog, 'featureLevel', () => level);
    override(
      catalog,
      'requireLevel',
      () => async (needed: number, what: string) => checkFeatureLevel(level, needed, what),
    );
    override(catalog, 'confirmRefusal', () => async (error: unknown) => error);
    let { record } = catalog;
    undo.push(
      catalog.follow((newest) => {
        record = newest;
      }),
    );
    override(catalog, 'record', () => record && { ...record, featureLevel: level });
  };
  const upgrade = () => {
    isUpgraded = true;
    for (const one of undo.splice(0)) one();
  };
  for (const node of openNodes) lower(node);
  onNodeOpened(lower);
  onTestFinished(upgrade);
  return upgrade;
}
