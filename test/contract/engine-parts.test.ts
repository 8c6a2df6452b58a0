import { describe, expect, it, onTestFinished } from 'vitest';
import { NO_RIGHTS } from '../../src/core/access/account.js';
import type { ClusterRecord } from '../../src/core/cluster/cluster-record.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { newDatabase, openNode } from './engine.js';

const PARTITIONS = [0, 1, 2];

async function openEngine(database = newDatabase()) {
  const node = await openNode({ database, settings: { partitions: PARTITIONS.length } });
  onTestFinished(() => node.close());
  return node.engine;
}

describe('the catalog', () => {
  it('names the cluster, and keeps the name over a restart', async () => {
    const database = newDatabase();
    const first = await openEngine(database);
    const { clusterId } = first.catalog;
    expect(clusterId).not.toBe('');
    await first.close();
    expect((await openEngine(database)).catalog.record?.clusterId).toBe(clusterId);
  });

  it('shows an agreed change to its followers, until they stop following', async () => {
    const { catalog } = await openEngine();
    const seen: ClusterRecord[] = [];
    const stop = catalog.follow((record) => seen.push(record));
    const createAccount = async (name: string) => {
      const rights = { ...NO_RIGHTS, operate: true };
      const change = {
        kind: 'grant',
        name,
        rights,
        unmasks: false,
        token: undefined,
        commonName: name,
      } as const;
      return await catalog.propose({ kind: 'change_access', change, by: '', atMs: 1 });
    };
    const index = await createAccount('ada');
    expect(seen.at(-1)).toMatchObject({ index, accounts: [{ name: 'ada' }] });
    stop();
    await createAccount('grace');
    expect([seen.at(-1)?.accounts.length, catalog.record?.accounts.length]).toEqual([1, 2]);
  });

  it('refuses a command that the record refuses', async () => {
    const { catalog } = await openEngine();
    const drained = catalog.propose({ kind: 'drain', nodeId: 'nobody' });
    await expect(drained).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('has the newest feature level in a new cluster, and refuses a higher one for good', async () => {
    const { catalog } = await openEngine();
    expect(catalog.featureLevel).toBe(FEATURE_LEVEL);
    await catalog.requireLevel(FEATURE_LEVEL, 'do this');
    const required = catalog.requireLevel(FEATURE_LEVEL + 1, 'do that');
    await expect(required).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', retryable: false });
  });
});

describe('a node that is alone', () => {
  it('owns every partition, and is its only reader', async () => {
    const { nodeId, ownership } = await openEngine();
    expect(ownership.map.inOrder).toEqual(PARTITIONS);
    for (const partition of PARTITIONS) {
      expect([ownership.ownerOf(partition), ownership.owns(partition)]).toEqual([nodeId, true]);
      expect(ownership.readersOf(partition)).toEqual([nodeId]);
      expect(ownership.hasOtherCopies(partition)).toBe(false);
    }
  });

  it('is ready, and is the only member', async () => {
    const { nodeId, peers, admin, unreadyReasons } = await openEngine();
    expect([unreadyReasons, peers.otherNodeIds()]).toEqual([[], []]);
    expect(admin.members()).toMatchObject([{ nodeId, health: 'alive', leaders: PARTITIONS.length }]);
    expect(admin.localCopies().map(({ role }) => role)).toEqual(PARTITIONS.map(() => 'leader'));
  });

  it('owns nothing once it is closed', async () => {
    const engine = await openEngine();
    await engine.close();
    expect(PARTITIONS.filter((partition) => engine.ownership.owns(partition))).toEqual([]);
  });
});
