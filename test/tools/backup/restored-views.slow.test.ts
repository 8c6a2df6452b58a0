import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openDataDirectory } from '../../../src/adapters/data-directory/open-data-directory.js';
import type { Client } from '../../../src/client/types.js';
import { encodeCheckpointsChunk } from '../../../src/codec/checkpoints-chunk.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { defineAggregate, defineIndex, defineProjection, z } from '../../../src/core/model/index.js';
import { encodeKey } from '../../../src/core/model/ordered-key.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { CheckpointsChunk } from '../../../src/core/stream/checkpoints-chunk.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { dropCheckpoints } from '../../../src/partition/write/save-checkpoints.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { collect } from '../../support/collect.js';
import { runBackup } from '../../support/node-backups.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { storeAtPreviousLevel } from '../../support/previous-level.js';
import { TestCluster } from '../../support/restoring.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const scale = defineAggregate({
  type: 'scale',
  stateVersion: 1,
  initial: { grams: 0 },
  retain: { maxCount: 12 },
  events: {
    weighed: {
      schema: z.strictObject({ parcel: z.string(), grams: z.int() }),
      fold: ({ grams }, { data }) => ({ grams: grams + data.grams }),
    },
  },
});
const from = { aggregate: scale };
const sum = (a: number, b: number) => a + b;
const parcelIndex = (retainedOnly: boolean) =>
  defineIndex({
    name: 'parcel',
    version: 1,
    of: scale,
    eventKeys: ({ data }) => [data.parcel],
    retainedOnly,
  });
const parcels = parcelIndex(false);
const perScale = defineProjection({
  name: 'per-scale',
  version: 1,
  from,
  initial: 0,
  add: (count) => count + 1,
});
const byWeight = (version = 1, add = (count: number) => count + 1) =>
  defineProjection({
    name: 'by-weight',
    version,
    from,
    initial: 0,
    merge: sum,
    key: ({ data }) => data.grams,
    add,
  });
const recent = defineProjection({
  name: 'recent',
  version: 1,
  from,
  initial: 0,
  merge: sum,
  expiresAfterMs: 3_600_000,
  key: () => 'all',
  add: (grams, { data }) => grams + data.grams,
});
const load = defineIndex({
  name: 'load',
  version: 1,
  of: scale,
  amounts: ({ grams }) => [[grams % 2, grams]],
});
const aggregates = [scale, parcels, load, perScale, byWeight(), recent];

const ofScale = { aggregate: 'scale' };
const weigh = (client: Client, customerId: string, parcel: string, grams = 5) =>
  client.append(customerId, { type: 'weighed', data: { parcel, grams } }, ofScale);

async function answers(client: Client) {
  return {
    parcels: (await client.find('parcel', {}).toArray()).map((one) => `${one.key} ${one.customerId}`),
    load: await client.totals(load).toArray(),
    perScale: await client.for('per-scale').list().toArray(),
    byWeight: await client.for('by-weight').list().toArray(),
    recent: await client.for('recent').list().toArray(),
  };
}

/** Retention has truncated the stream of `dock`, and `gone` was removed after its events were counted. */
async function aSource(partitions: number): Promise<TestCluster> {
  const source = await TestCluster.start({ partitions, aggregates });
  const { client } = source;
  await Promise.all(Array.from({ length: 30 }, (_, at) => weigh(client, `s${at}`, `p${at}`, at % 4)));
  await weigh(client, 'gone', 'lost', 99);
  await fillDock(client);
  await client.remove('gone');
  return source;
}

async function fillDock(client: Client): Promise<void> {
  for (let at = 0; at < 27; at++) await weigh(client, 'dock', `d${at}`);
  // The stream is too long from 28 events on. Retention would wait an hour if the views had not counted the old ones.
  await answers(client);
  const last = [27, 28, 29, 30, 31].map((at) => ({ type: 'weighed', data: { parcel: `d${at}`, grams: 5 } }));
  await client.append('dock', last, ofScale);
  await answers(client);
  await waitUntil(async () => (await collect(client.read('dock', ofScale))).length < 32, 'the truncation');
}

/** Leaves a stopped node's data as it is when the node has ended between two partitions' drops of a replaced view. */
async function dropView(dataDir: string, partition: number, id: string): Promise<void> {
  const { storage, release } = await openDataDirectory(dataDir, 1024 * 1024);
  const node = await openTestNode({
    openStorage: async () => storage,
    model: builtInModel.withAggregates([scale], []),
  });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await dropCheckpoints(node.partitions[partition]!.scope(), [id], Number.POSITIVE_INFINITY);
  await node.close();
  await release();
}

/** The exit code of a restore that leaves a needed view partial. */
const DEGRADED = 7;

/** Resolves with the notes, on one line. */
async function restoreWithExit(expected: number, target: TestCluster, ...args: string[]): Promise<string> {
  const { exitCode, stderr } = await target.run(['restore', ...args]);
  expect(exitCode, stderr).toBe(expected);
  return stderr.replace(/\s+/g, ' ');
}

describe('indexes and projections after a restore', () => {
  it('give the same answers in any number of partitions, and count on', async () => {
    const source = await aSource(4);
    // Both halves have all index keys for a while, and one of them keeps the totals.
    await source.split(0);
    const directory = await source.backUp();
    const before = await answers(source.client);
    expect(before.parcels).toContain('d0 dock');
    expect(before.load).toEqual([
      { key: 0, customers: 16, sum: 174 },
      { key: 1, customers: 15, sum: 29 },
    ]);
    expect(before.byWeight).toContainEqual({ key: 99, value: 1 });
    await weigh(source.client, 'dock', 'later');
    const after = await answers(source.client);

    let previous = directory;
    for (const partitions of [1, 7, 2]) {
      const target = await TestCluster.start({ partitions, aggregates });
      expect(await target.restore(previous)).toBe('');
      previous = await target.backUp();
      expect(await answers(target.client)).toEqual(before);
      await weigh(target.client, 'dock', 'later');
      expect(await answers(target.client)).toEqual(after);
    }
  });

  it('have no amounts in a backup, because earlier releases could not remove them', async () => {
    const backup = await (await aSource(1)).backUp();
    let opened!: RingfoldNode;
    onNodeOpened((node) => {
      opened = node;
    });
    const target = await TestCluster.start({
      partitions: 1,
      aggregates: aggregates.filter((one) => one !== load),
    });
    await target.restore(backup);
    const scope = opened.partitions[0]!.scope();
    const hasRows = async (kind: 'sum' | 'total') =>
      (await scope.page(scope.keys.all(kind), { limit: 1 })).length > 0;
    expect([await hasRows('total'), await hasRows('sum')]).toEqual([true, false]);
  });

  it('find a customer by its state, although it was redacted after the backup', async () => {
    const byGrams = defineIndex({ name: 'grams', version: 1, of: scale, keys: ({ grams }) => [grams] });
    const options = { partitions: 1, aggregates: [...aggregates, byGrams] };
    const source = await TestCluster.start(options);
    await fillDock(source.client);
    const repository = join(await temporaryDirectory(), 'backups');
    expect(await source.run(['backup', join(repository, 'first')])).toMatchObject({ exitCode: 0 });
    const redact = ['redact', 'dock', '31', 'parcel', '--aggregate', 'scale'];
    expect(await source.run(redact)).toMatchObject({ exitCode: 0 });
    const removals = join(repository, 'removals.jsonl');
    writeFileSync(removals, (await source.run(['removals'])).stdout);
    const target = await TestCluster.start(options);
    await restoreWithExit(DEGRADED, target, join(repository, 'first'), '--removals', removals);
    expect((await collect(target.client.read('dock', ofScale))).at(-1)!.data).not.toMatchObject({
      parcel: 'd31',
    });
    expect(await target.client.find('grams', 160).toArray()).toMatchObject([{ customerId: 'dock' }]);
  });

  it.each([
    { customerId: 'dock', revision: 31, how: 'plain' },
    { customerId: 'dock', revision: 31, how: 'scrubbed' },
    { customerId: 'dock', revision: 31, how: 'until' },
    { customerId: 'bay', revision: 1, how: 'plain' },
  ])(
    'have the keys of the retained events of $customerId, who was redacted after the backup ($how)',
    async ({ customerId, revision, how }) => {
      const source = await TestCluster.start({ partitions: 1, aggregates });
      for (const id of ['bay', 'bay', 'quay']) await weigh(source.client, id, randomUUID());
      await fillDock(source.client);
      const first = await source.backUp();
      const redact = ['redact', customerId, String(revision), 'parcel', '--aggregate', 'scale'];
      expect(await source.run(redact)).toMatchObject({ exitCode: 0 });
      const until = new Date();
      await waitUntil(() => Date.now() > until.getTime());
      const later = join(dirname(first), 'later');
      expect(await source.run(['backup', later, '--since', first])).toMatchObject({ exitCode: 0 });
      if (how === 'scrubbed') {
        const scrub = await source.run(['backup', 'scrub', dirname(first), '--removed-before', '0s']);
        expect(scrub.exitCode, scrub.stderr).toBe(0);
      }
      const restore = async (index: typeof parcels, exitCode: number) => {
        const own = aggregates.map((one) => (one === parcels ? index : one));
        const cluster = await TestCluster.start({ partitions: 2, aggregates: own });
        const args = how === 'until' ? [later, '--until', until.toISOString()] : [first];
        await restoreWithExit(exitCode, cluster, ...args);
        return cluster;
      };
      let target = await restore(parcels, customerId === 'dock' ? DEGRADED : 0);
      const { stdout } = await target.run(['status']);
      expect(stdout.match(/'[\w-]+' version 1 is partial/g)).toEqual(
        customerId === 'dock' ? ["'parcel' version 1 is partial"] : null,
      );
      if (customerId === 'dock') {
        await expect(answers(target.client)).rejects.toThrow('lacks truncated events');
        target = await restore(parcelIndex(true), 0);
      }

      const retained = await collect(source.client.read('dock', ofScale));
      const isLost = (entry: string) =>
        customerId === 'dock' && Number(/^d(\d+) dock/.exec(entry)?.[1]) < retained[0]!.revision;
      const expected = await answers(source.client);
      const kept = expected.parcels.filter((entry) => !isLost(entry));
      expect(await answers(target.client)).toEqual({ ...expected, parcels: kept });
    },
  );

  it.each([0, 1])(
    'never give a wrong total after only partition %i of a restored cluster has dropped it',
    async (partition) => {
      const options = { partitions: 2, aggregates: [scale, byWeight()] };
      const source = await TestCluster.start({ ...options, partitions: 1 });
      for (let at = 0; at < 12; at++) await weigh(source.client, `s${at}`, 'p');
      expect(await source.client.for('by-weight').get(5)).toBe(12);
      const stored = { ...options, ephemeral: false, dataDir: await temporaryDirectory() };
      const restored = await TestCluster.start(stored);
      await restored.restore(await source.backUp());
      expect(await restored.client.for('by-weight').get(5)).toBe(12);
      await restored.destroy();
      await dropView(stored.dataDir, partition, 'projection/by-weight/1');

      const without = await TestCluster.start({ ...stored, aggregates: [scale] });
      const dropped = await without.backUp();
      await without.destroy();
      const again = await TestCluster.start(stored);
      await expect.soft(again.client.for('by-weight').get(5)).rejects.toMatchObject({ code: 'FOLD_FAILED' });
      for (const directory of [dropped, await again.backUp()]) {
        const target = await TestCluster.start(options);
        const notes = await target.restore(directory);
        expect(await target.client.for('by-weight').get(5)).toBe(12);
        expect(notes).toMatch(/only some partitions.*It is rebuilt/);
      }
    },
  );

  it('count once what was not counted at the moment of the backup', async () => {
    const source = await TestCluster.start({ partitions: 3, aggregates, deriveIntervalMs: 60_000 });
    const weighAll = (round: number) =>
      Promise.all(Array.from({ length: 12 }, (_, at) => weigh(source.client, `s${at}`, `p${round}-${at}`)));
    await weighAll(0);
    await answers(source.client);
    await weighAll(1);
    const directory = await source.backUp();
    const target = await TestCluster.start({ partitions: 2, aggregates });
    await target.restore(directory);
    expect(await answers(target.client)).toEqual(await answers(source.client));
  });

  it('merge totals once, although steps are repeated and the restore runs twice', async () => {
    const source = await aSource(4);
    const directory = await source.backUp();
    const target = await TestCluster.start({ partitions: 1, aggregates });
    let steps = 0;
    const broken = await target.restoreThrough(directory, async (step, send) => {
      if (step.kind !== 'keepers') return await send(step);
      if (++steps > 6) throw new RingfoldError('CANCELLED', 'the process was killed');
      await Promise.all([send(step), send(step)]);
      return await send(step);
    });
    expect(broken.exitCode).not.toBe(0);
    await target.restore(directory);
    expect(await answers(target.client)).toEqual(await answers(source.client));
  });

  it('refuse damaged steps, and stay restorable', async () => {
    const source = await aSource(1);
    const directory = await source.backUp();
    const target = await TestCluster.start({ partitions: 1, aggregates });
    const value = utf8Bytes('1');
    const total = { key: encodeKey(1), value, expiresAtMs: 0 };
    const rows = {
      kind: 'rows',
      keeperId: 'projection/by-weight/1',
      customers: [],
      totals: [total],
    } as const;
    const cursor = { fromIndex: 0, sentEvents: 0 };
    const view = {
      id: 'index/a/1',
      aggregateType: 'scale',
      isByCustomer: false,
      fingerprint: '',
      cursor,
      hasRows: true,
    };
    const damaged: CheckpointsChunk[] = [
      { kind: 'list', keepers: [view, view] },
      { kind: 'list', keepers: [{ ...view, cursor: { fromIndex: 9, sentEvents: 0 } }] },
      {
        kind: 'list',
        keepers: [{ ...view, id: 'consumer/mail/scale', isByCustomer: true, fingerprint: '{}' }],
      },
      { ...rows, keeperId: 'projection/unlisted/1' },
      { ...rows, totalsBefore: 1000 },
      { ...rows, totals: [total, total] },
      { ...rows, totals: [{ ...total, key: Uint8Array.of(0x20, 0x61) }] },
      { ...rows, totals: [{ ...total, value: utf8Bytes('~[[') }] },
      { ...rows, keeperId: 'projection/per-scale/1' },
      { ...rows, keeperId: 'index/parcel/1' },
    ];
    const restored = await target.restoreThrough(directory, async (step, send) => {
      if (step.kind === 'finish')
        for (const content of [Uint8Array.of(0xff, 0xff), ...damaged.map(encodeCheckpointsChunk)])
          await expect(
            send({ kind: 'keepers', restoreId: step.restoreId, hash: 0, content }),
          ).rejects.toMatchObject({
            code: 'INVALID_ARGUMENT',
          });
      return await send(step);
    });
    expect(restored.exitCode, restored.stderr).toBe(0);
    expect(await answers(target.client)).toEqual(await answers(source.client));
  });

  it('wait for their model if the nodes were started without it', async () => {
    const source = await aSource(4);
    const directory = await source.backUp();
    const stored = { partitions: 1, ephemeral: false, dataDir: await temporaryDirectory() };
    const bare = await TestCluster.start(stored);
    expect(await bare.restore(directory)).toContain("model has no projection 'recent'");
    await bare.destroy();
    const target = await TestCluster.start({ ...stored, aggregates });
    for (const { client } of [source, target]) await weigh(client, 'dock', 'later');
    expect(await answers(target.client)).toEqual(await answers(source.client));
  });

  it('are kept or rebuilt under another model, which the restore says', async () => {
    const source = await aSource(2);
    const directory = await source.backUp();
    const reworded = defineProjection({ name: 'per-scale', version: 1, from, initial: 0, add: (n) => 1 + n });
    const target = await TestCluster.start({
      partitions: 3,
      aggregates: [scale, reworded, byWeight(2), recent],
      acceptChange: ['per-scale'],
    });
    const notes = await restoreWithExit(DEGRADED, target, directory);
    expect(notes).toContain("model has no index 'parcel', so it cannot be read");
    expect(notes).toMatch(/another definition of the projection 'by-weight'.*It is rebuilt/);
    expect(notes).not.toMatch(/recent|per-scale/);
    expect(await target.client.for('per-scale').get('dock')).toBe(32);
    await expect(target.client.for('by-weight').get(5)).rejects.toThrow('lacks truncated events');
  });

  it('are kept with a note if their functions differ from those of a backup without a recorded model', async () => {
    const source = await openTestNode({
      store: await storeAtPreviousLevel(1),
      model: builtInModel.withAggregates([scale], [byWeight()]),
    });
    onTestFinished(() => source.close());
    await source.start({ client: 'localhost:1', control: 'localhost:2' });
    const weighed = anEvent('weighed', { parcel: 'p', grams: 5 });
    await source.store.append(anAppend('dock', [weighed], { aggregateType: 'scale' }), anyCall);
    const request = { projection: 'by-weight', keys: {}, limit: 1, pageToken: '', isDescending: false };
    await onceBuilt(() => source.store.readProjection(request, anyCall));
    const directory = join(await temporaryDirectory(), 'backup');
    await runBackup(source, [directory]);

    const tenfold = byWeight(1, (count) => count + 10);
    const target = await TestCluster.start({ partitions: 2, aggregates: [scale, tenfold] });
    expect(await target.restore(directory)).toContain("projection 'by-weight' has other functions");
    expect(await target.client.for('by-weight').get(5)).toBe(1);
  });

  it('keep the mark of a customer that an index has left out', async () => {
    const strict = defineIndex({
      name: 'strict',
      version: 1,
      of: scale,
      eventKeys: ({ data }) => {
        if (data.parcel === 'd0') throw new Error('no such parcel');
        return [];
      },
    });
    const options = { aggregates: [...aggregates, strict] };
    const source = await TestCluster.start({ partitions: 1, ...options });
    await source.client.find('strict', {}).toArray();
    await fillDock(source.client);
    const directory = await source.backUp();
    expect(await source.run(['backup', 'verify', directory])).toMatchObject({ exitCode: 0 });
    const target = await TestCluster.start({ partitions: 2, ...options });
    await target.restore(directory);
    await expect(target.client.find('strict', {}).toArray()).rejects.toThrow("left out customer 'dock'");
    expect((await target.run(['status'])).stdout).toMatch(/'strict' version 1 left out .*'dock'/);
  });

  it('keep the mark of a customer with too many keys, whose events are truncated', async () => {
    const labels = defineIndex({
      name: 'labels',
      version: 1,
      of: scale,
      eventKeys: ({ data }) => Array.from({ length: 40 }, (_, at) => `${data.parcel} ${at}`),
    });
    const options = { aggregates: [...aggregates, labels] };
    const source = await TestCluster.start({ partitions: 1, ...options });
    await source.client.find('labels', {}).toArray();
    await fillDock(source.client);
    const target = await TestCluster.start({ partitions: 2, ...options });
    await target.restore(await source.backUp());
    const { client } = target;
    const find = () => client.find('labels', 'd0 0').toArray();
    await expect(find()).rejects.toThrow("left out customer 'dock'");
    // The remaining events now give few keys, but those of the truncated ones may be missing.
    for (const { revision } of await collect(client.read('dock', ofScale)))
      await client.redact('dock', revision, 'parcel', ofScale);
    await expect(find()).rejects.toThrow("left out customer 'dock'");
    await client.remove('dock');
    expect(await find()).toEqual([]);
  });

  it('lose the keys and totals of a customer who was removed after the backup', async () => {
    const source = await aSource(2);
    const directory = await source.backUp();
    await source.client.remove('dock');
    await source.run(['backup', join(dirname(directory), 'later')]);
    const target = await TestCluster.start({ partitions: 3, aggregates });
    await target.restore(directory);
    expect(await answers(target.client)).toEqual(await answers(source.client));
  });

  it.each([
    { truncated: 'before', isPartial: false },
    { truncated: 'after', isPartial: true },
  ])(
    'are partial: $isPartial, with --until and a truncation $truncated their backup',
    async ({ isPartial }) => {
      const source = await TestCluster.start({ partitions: 1, aggregates });
      const { client } = source;
      await weigh(client, 's1', 'early');
      await (isPartial ? answers(client) : fillDock(client));
      const first = await source.backUp();
      if (isPartial) await fillDock(client);
      const until = new Date();
      await waitUntil(() => Date.now() > until.getTime());
      await weigh(client, 's1', 'too-late');
      const second = await source.backUp({ since: first });

      const target = await TestCluster.start({ partitions: 2, aggregates });
      await restoreWithExit(isPartial ? DEGRADED : 0, target, second, '--until', until.toISOString());
      const total = target.client.for('by-weight').get(5);
      if (isPartial) await expect(total).rejects.toThrow('lacks truncated events');
      else expect(await total).toBe(33);
      const { stdout } = await target.run(['status']);
      expect(stdout.includes("'by-weight' version 1 is partial")).toBe(isPartial);
    },
  );

  it('come from the last backup before --until, or are rebuilt', async () => {
    const source = await aSource(3);
    const { client } = source;
    const first = await source.backUp();
    await client.remove('dock');
    await weigh(client, 'dock', 'back');
    await weigh(client, 's1', 'in-time', 7);
    const expected = await answers(client);
    const until = new Date();
    await waitUntil(() => Date.now() > until.getTime());
    await weigh(client, 's1', 'too-late', 7);
    await weigh(client, 'new', 'too-late', 8);
    await answers(client);
    const [second, whole] = [await source.backUp({ since: first }), await source.backUp()];

    const target = await TestCluster.start({ partitions: 2, aggregates });
    const notes = await target.restore(second, '--until', until.toISOString());
    expect(notes).toContain("The projection 'by-weight' cannot be turned back. It comes from the backup of");
    expect(await answers(target.client)).toEqual(expected);

    const rebuilt = await TestCluster.start({ partitions: 2, aggregates });
    expect(await rebuilt.restore(whole, '--until', until.toISOString())).toMatch(
      /'by-weight' cannot be turned back, and no backup before --until has it. It is rebuilt/,
    );
    expect(await rebuilt.client.for('by-weight').get(7)).toBe(1);
    expect(await rebuilt.client.for('by-weight').get(99)).toBeUndefined();
  });
});
