import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect, RingfoldError } from '../../../src/client/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { failing } from '../../support/fake-customer-store.js';
import { grpcPairs } from '../../support/grpc-pair.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let node: RunningNode;
let client: Client;
beforeAll(async () => {
  node = await startRealNode({ partitions: 4 });
  client = connect({ address: node.address, nearCache: {} });
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

const pairs = grpcPairs();
const placed = {
  type: 'order-placed',
  data: { orderId: '1', itemCount: 1, total: { amountMinor: 5, currency: 'EUR' } },
};

describe('client.values', () => {
  it('puts, gets, lists and deletes', async () => {
    const { version, sessionToken } = await client.values.put('ana', 'cart', { items: ['tea'] });
    expect(await client.values.get('ana', 'cart')).toMatchObject({
      name: 'cart',
      value: { items: ['tea'] },
      version,
      expiresAt: undefined,
    });
    expect(await client.values.get('ana', 'cart', { sessionToken })).toMatchObject({ version });
    await client.values.put('ana', 'seen', 5, { ttlMs: 60_000 });
    const listed = await client.values.list('ana');
    expect(listed.map(({ name, value }) => [name, value])).toEqual([
      ['cart', { items: ['tea'] }],
      ['seen', 5],
    ]);
    expect(listed[1]!.expiresAt!.getTime()).toBeGreaterThan(Date.now() + 50_000);
    expect((await client.values.list('ana', { namesOnly: true })).map((head) => Object.keys(head))).toEqual([
      ['name', 'version', 'expiresAt', 'sessionToken'],
      ['name', 'version', 'expiresAt', 'sessionToken'],
    ]);
    await client.values.delete('ana', 'cart');
    expect(await client.values.get('ana', 'cart')).toBeUndefined();
    expect(JSON.parse(JSON.stringify(await client.values.get('ana', 'seen')))).toMatchObject({ value: 5 });
  });

  it('tells the version that is there when another one was expected', async () => {
    const { version } = await client.values.put('bob', 'flag', true, { expected: 'absent' });
    const conflict = { code: 'REVISION_CONFLICT', details: { actualVersion: String(version) } };
    await expect(client.values.put('bob', 'flag', false, { expected: 'absent' })).rejects.toMatchObject(
      conflict,
    );
    await expect(client.values.delete('bob', 'flag', { expected: version + 1n })).rejects.toMatchObject(
      conflict,
    );
    await client.values.put('bob', 'flag', false, { expected: version });
    expect(await client.values.get('bob', 'flag')).toMatchObject({ value: false });
  });

  it('ends a value by itself', async () => {
    // The value's time runs while the write is still being synced.
    const putAtMs = performance.now();
    await client.values.put('eve', 'seen', 1, { ttlMs: 300 });
    while ((await client.values.get('eve', 'seen')) !== undefined);
    const lastedMs = performance.now() - putAtMs;
    expect(lastedMs).toBeGreaterThan(290);
  });

  it.each([
    ['a value that JSON cannot hold', () => client.values.put('ana', 'a', new Map())],
    ['no value', () => client.values.put('ana', 'a', undefined)],
    ['a name that is no text', () => client.values.put('ana', 5 as never, 1)],
    ['an expectation that is none', () => client.values.put('ana', 'a', 1, { expected: 'none' as never })],
    ['no time', () => client.values.put('ana', 'a', 1, { ttlMs: 0 })],
    ['an option that is none', () => client.values.put('ana', 'a', 1, { ttl: 5 } as never)],
    ['a customer id that is none', () => client.values.get('', 'a')],
    ['nothing to write', () => client.write('ana', {})],
    ['an append without events', () => client.write('ana', { appends: [{ events: [] }] })],
    ['a misspelt change', () => client.write('ana', { values: [{ name: 'a', valeu: 1 } as never] })],
  ])('refuses %s', async (_, call) => {
    await expect(call()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('says what a change lacks that neither puts nor deletes', async () => {
    await expect(client.write('ana', { values: [{ name: 'cart' } as never] })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: 'values[0] must have a value, or delete: true',
    });
  });

  it('sends a retry with the same append id', async () => {
    const pair = await pairs.open();
    const { store } = pair;
    store.before = failing('write', 1, () => new RingfoldError('UNAVAILABLE', 'not now'));
    await pair.client.values.put('ana', 'cart', 1);
    const ids = store.calls
      .filter(({ method }) => method === 'write')
      .map(({ request }) => Buffer.from((request as { appendId: Uint8Array }).appendId).toString('hex'));
    expect(ids).toHaveLength(2);
    expect(new Set(ids).size).toBe(1);
  });
});

describe('ringfold values', () => {
  it('puts, shows, lists and deletes', async () => {
    const ringfold = (...words: string[]) => runAt(node, ['values', 'dan', ...words]);
    expect(await ringfold()).toMatchObject({ exitCode: 3, stdout: '' });
    const put = await ringfold('cart', '--set', '["tea"]', '--ttl', '1h');
    expect(put).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^put cart of dan, version \d+\n$/),
    });
    expect((await ringfold('cart')).stdout).toMatch(/^cart {2}version \d+ · until 20\S+\n\[\s*"tea"\s*\]\n$/);
    expect((await ringfold()).stdout).toMatch(/^name +version +until +value\ncart +\d+ +20\S+ +\["tea"\]\n$/);
    expect(JSON.parse((await ringfold('cart', '--json')).stdout)).toMatchObject({
      name: 'cart',
      value: ['tea'],
    });
    expect(await ringfold('cart', '--delete')).toMatchObject({
      exitCode: 0,
      stdout: 'deleted cart of dan\n',
    });
    expect(await ringfold('cart', '--delete')).toMatchObject({ exitCode: 3 });
  });

  it('changes a value only if it is as expected', async () => {
    const ringfold = (...words: string[]) => runAt(node, ['values', 'ida', 'cart', ...words]);
    const put = await ringfold('--set', '1', '--expected', 'absent', '--json');
    const { version } = JSON.parse(put.stdout);
    expect(await ringfold('--set', '2', '--expected', 'absent')).toMatchObject({ exitCode: 4 });
    expect(await ringfold('--delete', '--expected', `${version + 1}`)).toMatchObject({ exitCode: 4 });
    expect((await ringfold('--json')).stdout).toContain('"value":1,');
    expect(await ringfold('--delete', '--expected', `${version}`)).toMatchObject({ exitCode: 0 });
  });

  it.each([
    [['cart', '--expected', '1'], '--expected needs --set or --delete'],
    [['cart', '--set', '1', '--expected', 'any'], 'It must be absent, or the version'],
    [['--set', '1'], '--set needs a name'],
    [['cart', '--set', '1', '--ttl', '7'], 'It must be a duration'],
    [['cart', '--ttl', '1h'], '--ttl needs --set'],
    [['cart', '--set', '1', '--ttl', 'soon'], 'It must be a duration'],
    [['cart', '--set', '{tea}'], 'the value is not JSON'],
    [['cart', '--set', '1', '--delete'], 'cannot be used with'],
  ])('refuses %j', async (words, message) => {
    const result = await runAt(node, ['values', 'dan', ...words]);
    expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  });
});

describe('a copy of all that is stored', () => {
  it('has the values, which do not come back once they were deleted, or their customer was removed', async () => {
    const file = join(await temporaryDirectory(), 'events.jsonl');
    const other = await startRealNode({ partitions: 3 });
    const there = connect({ address: other.address });
    const names = async (id: string) => (await there.values.list(id)).map(({ name }) => name).join();
    const restore = async () => {
      const imported = await runAt(other, ['import', file, '--json']);
      expect(imported).toMatchObject({ exitCode: expect.any(Number), stderr: '' });
    };
    for (const id of ['fay', 'gil', 'hal']) {
      await client.write(id, {
        appends: [{ events: placed }, { events: placed, aggregate: 'activity' }],
        values: [
          { name: 'cart', value: { n: 1.5, 'ö"': ['\n'] } },
          { name: 'seen', value: id, ttlMs: 3_600_000 },
        ],
      });
    }
    await client.values.put('ida', 'cart', 1);
    expect(await runAt(node, ['export', '--output', file])).toMatchObject({ exitCode: 0 });
    await restore();
    expect(await there.values.get('fay', 'cart')).toMatchObject({ value: { n: 1.5, 'ö"': ['\n'] } });
    const { expiresAt } = (await client.values.get('fay', 'seen'))!;
    expect(await there.values.get('fay', 'seen')).toMatchObject({ value: 'fay', expiresAt });
    expect(await there.get('fay', { aggregate: 'activity' })).toMatchObject({ revision: 0n });
    expect(await names('ida')).toBe('cart');

    await there.values.delete('fay', 'cart');
    await there.values.put('gil', 'cart', 'newer');
    await there.remove('hal');
    await there.remove('ida');
    await restore();
    expect(await names('fay')).toBe('seen');
    expect(await there.values.get('gil', 'cart')).toMatchObject({ value: 'newer' });
    expect(await names('hal')).toBe('');
    expect(await names('ida')).toBe('');
    await there.close();
    await other.stop();
  });
});

describe('client.write', () => {
  it('appends and changes values, all of it or nothing', async () => {
    const written = await client.write('cid', {
      appends: [{ events: placed }],
      values: [{ name: 'cart', value: ['tea'] }],
    });
    expect(written.appends).toEqual([{ firstRevision: 0n, lastRevision: 0n, beganStream: true }]);
    expect(await client.get('cid')).toMatchObject({ status: 'found', revision: 0n });
    const late = client.write('cid', {
      appends: [{ events: placed, expected: 0 }],
      values: [{ name: 'cart', delete: true, expected: written.valueVersion! + 1n }],
    });
    await expect(late).rejects.toMatchObject({ code: 'REVISION_CONFLICT' });
    expect(await client.get('cid')).toMatchObject({ revision: 0n });
    await client.write('cid', {
      appends: [{ events: placed, expected: 0 }],
      values: [{ name: 'cart', delete: true, expected: written.valueVersion }],
    });
    expect(await client.get('cid')).toMatchObject({ revision: 1n });
    expect(await client.values.list('cid')).toEqual([]);
    expect(await client.remove('cid')).toMatchObject({ removedStreams: 1, removedValues: 0 });
  });
});
