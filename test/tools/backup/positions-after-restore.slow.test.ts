import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inMemoryReactor } from '@event-driven-io/emmett';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../../bench/free-ports.js';
import { getRingfoldEventStore, type RingfoldConsumer } from '../../../clients/emmett/src/index.js';
import {
  type Client,
  connect,
  connectAdmin,
  RingfoldError,
  type SubscribeOptions,
} from '../../../src/client/index.js';
import type { RunningNode, StartNodeOptions } from '../../../src/embedded.js';
import { added } from '../../clients/emmett-cart.js';
import { collect } from '../../support/collect.js';
import { askHttp, messagesIn, openHttp } from '../../support/http-api.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

type Cluster = RunningNode & { client: Client };

async function started(partitions: number, options: StartNodeOptions = {}): Promise<Cluster> {
  const node = await startRealNode({ partitions, httpListen: '127.0.0.1:0', ...options });
  const client = connect(node.address);
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  return Object.assign(node, { client });
}

async function command(node: RunningNode, ...words: string[]): Promise<string> {
  const adminAt = () => connectAdmin({ address: node.controlAddress });
  const { exitCode, stdout, stderr } = await runAt(node, words, { adminAt });
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function backUp(node: RunningNode): Promise<string> {
  const directory = join(await temporaryDirectory(), 'backup');
  await command(node, 'backup', directory);
  return directory;
}

async function restored(backup: string, partitions: number, options?: StartNodeOptions): Promise<Cluster> {
  const node = await started(partitions, options);
  await command(node, 'restore', backup);
  return node;
}

/** Appends two events for each of `prefix0`, `prefix1` …, and returns their names. */
async function tagged({ client }: Cluster, prefix: string, count: number): Promise<string[]> {
  const ids = Array.from({ length: count }, (_, at) => `${prefix}${at}`);
  const events = ['a', 'b'].map((tag) => ({ type: 'tagged', data: { tag } }));
  await Promise.all(ids.map((id) => client.append(id, events)));
  return ids.flatMap((id) => [`${id} 0`, `${id} 1`]);
}

/** Reads until it has caught up, or has `limit` items. */
async function followed(
  { client }: Cluster,
  checkpoint?: string,
  options: SubscribeOptions = {},
  limit = 1000,
) {
  const from = checkpoint === undefined ? 'beginning' : { checkpoint };
  const names: string[] = [];
  for await (const item of client.subscribe({ from, removals: true, ...options })) {
    if (item.kind === 'event') names.push(`${item.event.customerId} ${item.event.revision}`);
    if (item.kind === 'removed') names.push('removed');
    if (item.kind === 'caughtUp' || names.length === limit) return { names, checkpoint: item.checkpoint };
  }
  throw new Error('the subscription has ended');
}

const refusalOf = (call: Promise<unknown>) => call.then(() => expect.unreachable(), RingfoldError.from);

describe('a checkpoint from before a restore', () => {
  it('continues exactly, also through a split and a second restore', async () => {
    const first = await started(3);
    const all = await tagged(first, 'a', 20);
    const one = await followed(first, undefined, {}, 15);
    await first.admin.splitPartition(
      { partition: 0 },
      { principal: '', deadlineMs: Number.POSITIVE_INFINITY },
    );
    const second = await restored(await backUp(first), 2);
    all.push(...(await tagged(second, 'b', 5)));
    const two = await followed(second, one.checkpoint, {}, 7);
    const third = await restored(await backUp(second), 5);
    all.push(...(await tagged(third, 'c', 5)));

    const three = await followed(third, two.checkpoint);
    expect([...one.names, ...two.names, ...three.names].sort()).toEqual(all.sort());
    expect([...one.names, ...(await followed(third, one.checkpoint)).names].sort()).toEqual(all);
    expect((await followed(third, three.checkpoint)).names).toEqual([]);
  });

  it('gets the removals that it has missed, and no other', async () => {
    const old = await started(2);
    await tagged(old, 'a', 2);
    await old.client.remove('a0');
    const { checkpoint } = await followed(old);
    await old.client.remove('a1');
    expect((await followed(await restored(await backUp(old), 3), checkpoint)).names).toEqual(['removed']);
  });

  it('is replaced by one from the error if it is newer than the backup', async () => {
    const old = await started(4);
    await tagged(old, 'kept', 8);
    const backup = await backUp(old);
    await tagged(old, 'lost', 8);
    const { checkpoint } = await followed(old);
    const file = join(await temporaryDirectory(), 'checkpoint');
    await command(old, 'tail', '--from-beginning', '--until-caught-up', '--checkpoint-file', file);
    const node = await restored(backup, 3);
    const news = await tagged(node, 'new', 1);

    const { code, message, details } = await refusalOf(followed(node, checkpoint));
    expect([code, details.reason]).toEqual(['INVALID_CHECKPOINT', 'newerThanBackup']);
    expect(message).toContain(details.checkpoint);
    expect((await followed(node, String(details.checkpoint))).names).toEqual(news);
    const feed = await askHttp(node.httpUrl!, 'GET /v1/feed', { headers: { 'last-event-id': checkpoint } });
    expect([feed.status, feed.json.details]).toEqual([400, details]);
    const saved = await readFile(file, 'utf8');
    const tail = await runAt(node, ['tail', '--checkpoint-file', file]);
    expect(tail.stderr).toContain(`write this into the checkpoint file: ${details.checkpoint}`);
    expect(await readFile(file, 'utf8')).toBe(saved);
  });

  it('continues a feed over HTTP from each message to the next', async () => {
    const old = await started(3);
    const all = await tagged(old, 'a', 6);
    const names: string[] = [];
    const read = async ({ httpUrl }: Cluster, limit: number, id?: string) => {
      const line = `GET /v1/feed?from=beginning&untilCaughtUp=true&limit=${limit}`;
      const response = await openHttp(httpUrl!, line, { headers: id ? { 'last-event-id': id } : {} });
      const messages = await collect(messagesIn(response));
      for (const { name, json } of messages)
        if (name === 'message') names.push(`${json.customerId} ${json.revision}`);
      return messages.at(-1)!.id;
    };
    let id = await read(old, 5);
    const node = await restored(await backUp(old), 2);
    for (const _ of all) id = await read(node, 1, id);
    expect(names.sort()).toEqual(all.sort());
  });

  it('of some partitions continues in those that have their customers', async () => {
    const old = await started(2);
    await tagged(old, 'a', 10);
    const all = await followed(old, undefined, { partitions: [1] });
    const { checkpoint } = await followed(old, undefined, { partitions: [1] }, 3);
    const node = await restored(await backUp(old), 4);
    expect((await refusalOf(followed(node, checkpoint, { partitions: [1] }))).message).toContain(
      'instead: 2, 3',
    );
    expect((await followed(node, checkpoint, { partitions: [2, 3] })).names).toHaveLength(
      all.names.length - 3,
    );
  });
});

describe('a client that meets the restored cluster at the same address', () => {
  it('never takes a lost state for the current one, and its session recovers', async () => {
    const old = await started(4, { listen: await freeAddress(8) });
    const { client } = old;
    const tag = (name: string) => ({ type: 'tagged', data: { tag: name } });
    await client.append('ana', tag('kept'));
    await client.append('ben', tag('kept'));
    const backup = await backUp(old);
    const session = client.session();
    await session.append('ana', tag('lost'));
    const lost = await session.get('ana');
    const kept = await client.get('ben');
    if (lost.status !== 'found' || kept.status !== 'found') return expect.unreachable();
    await old.stop();
    await restored(backup, 1, { listen: old.address });

    const refusal = await refusalOf(client.get('ana', { sessionToken: lost.sessionToken }));
    expect(refusal.message).toContain('begin a new session');
    await session.append('ana', tag('new'));
    expect(await session.get('ana')).toMatchObject({
      revision: lost.revision,
      state: { tags: ['kept', 'new'] },
    });
    const { revision, stateVersion } = lost;
    for (const notModifiedSince of [lost, { revision, stateVersion }])
      expect((await client.get('ana', { notModifiedSince })).status).toBe('found');
    const notModifiedSince = { revision: kept.revision, stateVersion };
    expect((await client.get('ben', { notModifiedSince })).status).toBe('not_modified');
  });
});

describe('a consumer after a restore', () => {
  it.each([0, 1])('repeats nothing when it asks for another type (%i appends behind)', async (behind) => {
    const handled: string[] = [];
    const handleUntil = async ({ client }: Cluster, eventTypes: string[], last: string) => {
      await using _ = client.consume(
        'mail',
        { from: 'beginning', eventTypes },
        ({ customerId, revision }) => {
          handled.push(`${customerId} ${revision}`);
        },
      );
      await waitUntil(async () => handled.includes(last) && (await lagOf(client)) === 0);
    };
    const lagOf = async (client: Client) => (await client.consumers.list())[0]?.appendsBehind;
    const old = await started(2);
    const all = await tagged(old, 'a', 6);
    await handleUntil(old, ['tagged'], 'a5 1');
    if (behind > 0) await old.client.append('ana', { type: 'registered', data: {} });
    const node = await restored(await backUp(old), 1);

    if (behind === 0) expect(await lagOf(node.client)).toBe(0);
    await waitUntil(async () => (await lagOf(node.client)) === 0);
    all.push(...(await tagged(node, 'b', 1)));
    await handleUntil(node, ['tagged', 'untagged'], 'b0 1');
    expect(handled.sort()).toEqual(all.sort());
  });
});

describe('an Emmett processor after a restore', () => {
  const storeAt = ({ address }: Cluster) => {
    const store = getRingfoldEventStore(address);
    onTestFinished(() => store.close());
    return store;
  };
  const catchUp = (consumer: RingfoldConsumer) =>
    Promise.all([consumer.start(), consumer.whenCaughtUp().finally(() => consumer.stop())]);

  it('continues at the checkpoint in the backup, or at its own when asked to', async () => {
    const [stored, own]: [number[], number[]] = [[], []];
    const runStored = (node: Cluster) => {
      const consumer = storeAt(node).consumer();
      consumer.reactor({ processorId: 'stored', eachMessage: ({ data }) => void stored.push(data.count) });
      return catchUp(consumer);
    };
    const processors = [
      inMemoryReactor({ processorId: 'own', eachMessage: ({ data }) => void own.push(data.count) }),
    ];
    const old = await started(4);
    await storeAt(old).appendToStream('cart-1', [added(1)]);
    await runStored(old);
    await storeAt(old).appendToStream('cart-2', [added(2)]);
    const backup = await backUp(old);
    await storeAt(old).appendToStream('cart-2', [added(3)]);
    await catchUp(storeAt(old).consumer({ processors }));
    const node = await restored(backup, 3);
    await storeAt(node).appendToStream('cart-2', [added(4)]);

    await runStored(node);
    expect(stored).toEqual([1, 2, 4]);
    await expect(catchUp(storeAt(node).consumer({ processors }))).rejects.toThrow('continueAfterRestore');
    await catchUp(storeAt(node).consumer({ processors, continueAfterRestore: true }));
    await catchUp(storeAt(node).consumer({ processors }));
    expect(own.sort()).toEqual([1, 2, 3, 4]);
  });

  it('names the remedy in a cluster that does not know its checkpoint', async () => {
    const [old, other] = [await started(1), await started(1)];
    const processors = [inMemoryReactor({ processorId: 'own', eachMessage: () => undefined })];
    await storeAt(old).appendToStream('cart-1', [added(1)]);
    await catchUp(storeAt(old).consumer({ processors }));
    await expect(catchUp(storeAt(other).consumer({ processors }))).rejects.toThrow("startFrom: 'END'");
  });
});
