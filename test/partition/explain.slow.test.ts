import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { defineAggregate, z } from '../../src/core/model/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { runAt, startRealNode } from '../support/real-node.js';

const basket = defineAggregate({
  type: 'basket',
  stateVersion: 1,
  initial: { items: [] as { sku: string; count: number }[] },
  events: {
    added: {
      version: 2,
      schema: z.strictObject({ sku: z.string(), count: z.int() }),
      upcast: { 1: (data: { sku: string }) => ({ ...data, count: 1 }) },
      fold: (state, { data }) => ({ items: [...state.items, data] }),
    },
  },
});
const basketOfVersion1 = defineAggregate({
  type: 'basket',
  stateVersion: 1,
  initial: {},
  events: { added: { schema: z.strictObject({ sku: z.string() }), fold: (state) => state } },
});

let node: RunningNode;
let client: Client;

beforeAll(async () => {
  node = await startRealNode({ aggregates: [basket] });
  client = connect({ address: node.address });
  await client.append('ana', [
    { type: 'registered', data: { name: 'Ana', email: 'ana@old.example' } },
    { type: 'tagged', data: { tag: 'vip' } },
    { type: 'email-changed', data: { email: 'ana@new.example' } },
    { type: 'tagged', data: { tag: 'vip' } },
    { type: 'consent-given', data: { purpose: 'e.mail' } },
  ]);
  await client.append('gone', { type: 'closed', data: {} });
  await client.remove('gone');
});
afterAll(async () => {
  await client.close();
  await node.stop();
});

describe('explain', () => {
  const revisionsOf = async (path: string | (string | number)[], options = {}) => {
    const { value, events, revision } = await client.explain('ana', path, options);
    return { value, revisions: events.map((event) => Number(event.revision)), revision };
  };

  it('names the newest events that made a value what it is', async () => {
    expect(await revisionsOf('profile.email')).toEqual({
      value: 'ana@new.example',
      revisions: [2],
      revision: 4n,
    });
    expect(await revisionsOf('tags')).toMatchObject({ value: ['vip'], revisions: [1] });
    expect(await revisionsOf(['tags', 0])).toMatchObject({ value: 'vip', revisions: [1] });
    expect(await revisionsOf('profile')).toMatchObject({ revisions: [0, 2] });
    expect(await revisionsOf('profile.email', { atRevision: 1 })).toMatchObject({
      revisions: [0],
      revision: 1n,
    });
  });

  it('names none for what was so from the beginning, or is not there', async () => {
    expect(await revisionsOf('points')).toMatchObject({ value: 0, revisions: [] });
    expect(await revisionsOf('profile.phone')).toMatchObject({ value: undefined, revisions: [] });
  });

  it('reads events of older versions as folds do, and shows them in their newest shape', async () => {
    const old = await startRealNode({ aggregates: [basketOfVersion1] });
    await using before = connect({ address: old.address });
    await before.append('ana', { type: 'added', data: { sku: 'a' } }, { aggregate: 'basket' });
    await client.append('ana', { type: 'added', data: { sku: 'a' }, version: 1 }, { aggregate: 'basket' });
    const { value, events } = await client.explain('ana', 'items[0].count', { aggregate: 'basket' });
    expect(value).toBe(1);
    expect(events).toMatchObject([{ revision: 0n, version: 2, data: { sku: 'a', count: 1 } }]);
    await old.stop();
  });

  it('refuses what it cannot explain', async () => {
    await expect(client.explain('nobody', '')).rejects.toMatchObject({ code: 'REVISION_NOT_REACHED' });
    await expect(client.explain('gone', '')).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
    await expect(client.explain('ana', 'a..b')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await expect(client.explain('ana', '', { atRevision: 9 })).rejects.toMatchObject({
      code: 'REVISION_NOT_REACHED',
    });
    await expect(client.explain('ana', '', { aggregate: 'cart' })).rejects.toMatchObject({
      code: 'UNKNOWN_AGGREGATE',
    });
  });
});

describe('ringfold why', () => {
  it('prints the value and its events', async () => {
    const { exitCode, stdout } = await runAt(node, ['why', 'ana', 'profile.email']);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^ana profile\.email {2}customer · revision 4\n"ana@new\.example"\n\n/);
    expect(stdout).toMatch(/\n +2 .* email-changed +{"email":"ana@new\.example"}\n$/);
  });

  it('writes JSON for programs', async () => {
    const { stdout } = await runAt(node, ['why', 'ana', 'consents["e.mail"].withdrawnAtMs', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ events: [], members: ['givenAtMs'] });
    const tags = JSON.parse((await runAt(node, ['why', 'ana', 'tags[0]', '--json'])).stdout);
    expect(tags).toMatchObject({ path: ['tags', '0'], value: 'vip', revision: 4, events: [{ revision: 1 }] });
  });

  it('says which members there are, and which one was probably meant', async () => {
    const { exitCode, stderr } = await runAt(node, ['why', 'ana', 'profile.emal.domain']);
    expect(exitCode).toBe(3);
    expect(stderr).toBe('ana has no profile.emal. Did you mean profile.email?\n');
  });

  it('answers as get does for who is unknown or removed', async () => {
    for (const customer of ['nobody', 'gone']) {
      const { exitCode, stderr } = await runAt(node, ['why', customer, 'profile']);
      expect({ exitCode, stderr }).toEqual({
        exitCode: 3,
        stderr: (await runAt(node, ['get', customer])).stderr,
      });
    }
  });
});
