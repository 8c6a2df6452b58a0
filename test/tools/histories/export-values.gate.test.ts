import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { defineAggregate, enrich, filter, z } from '../../../src/core/model/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const of = defineAggregate({
  type: 'door',
  stateVersion: 1,
  initial: 0,
  events: {
    opened: { schema: z.object({ by: z.string(), floor: z.int().optional() }), fold: (count) => count + 1 },
  },
});
const intake = [
  filter({ name: 'no-robots', of, keep: ({ data }) => data.by !== 'robot' }),
  enrich({ name: 'floor', of, add: async () => ({ data: { floor: 2 } }) }),
];
const REUSED = { code: 'APPEND_ID_REUSED' };
const opened = (by: string) => [{ type: 'opened', data: { by } }];
const tagged = (tag: string) => [{ type: 'tagged', data: { tag } }];

async function start(partitions: number): Promise<RunningNode & { client: Client }> {
  const node = await startRealNode({ aggregates: [of], intake, partitions });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  return Object.assign(node, { client });
}

async function exportOf(node: RunningNode): Promise<string> {
  const { exitCode, stdout } = await runAt(node, ['export']);
  expect(exitCode).toBe(0);
  return stdout;
}

async function importInto(node: RunningNode, lines: string): Promise<void> {
  const { exitCode, stderr } = await runAt(node, ['import', '-'], { stdin: lines });
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
}

describe('export --output', () => {
  it('counts the values that it writes', async () => {
    const node = await start(1);
    await node.client.values.put('ana', 'cart', ['tea']);
    const path = join(await temporaryDirectory(), 'ana.jsonl');
    const words = ['export', '--customer', 'ana', '--output', path];
    expect((await runAt(node, words)).stdout).toBe(`0 events and 1 value written to ${path}\n`);
    expect(JSON.parse((await runAt(node, [...words, '--json'])).stdout)).toMatchObject({ values: 1 });
  });
});

describe('export and import', () => {
  it('keep versions, and the answers to retries', async () => {
    const [source, copy] = [await start(1), await start(3)];
    const ids = new Map<string, string>();
    const id = (name: string) => ({ appendId: ids.get(name) ?? ids.set(name, randomUUID()).get(name)! });
    const writes: ((client: Client) => Promise<object>)[] = [
      (client) => client.append('plain', tagged('new'), id('plain')),
      (client) => client.values.put('ida', 'cart', 'tea', id('first put')),
      (client) => client.values.put('ida', 'cart', 'soap', id('second put')),
      (client) =>
        client.write(
          'ida',
          { appends: [{ events: tagged('vip') }], values: [{ name: 'note', value: 1 }] },
          id('mixed'),
        ),
      (client) => client.values.put('deleted', 'cart', 'tea', id('put to delete')),
      (client) => client.values.delete('deleted', 'cart', id('delete')),
      (client) => client.values.put('removed', 'cart', 'tea', id('put to remove')),
      (client) => client.append('filtered', opened('robot'), { ...id('filtered'), aggregate: 'door' }),
      (client) => client.append('enriched', opened('jon'), { ...id('enriched'), aggregate: 'door' }),
    ];
    for (const write of writes) await write(source.client);
    await source.client.remove('removed');
    const lines = await exportOf(source);
    await importInto(copy, lines);
    expect(await exportOf(copy)).toBe(lines);

    for (const write of writes) {
      const [before, after] = [await write(source.client), await write(copy.client)];
      expect({ ...after, sessionToken: '' }).toEqual({ ...before, sessionToken: '', repeated: true });
    }
    const { client } = copy;
    await expect(client.append('plain', tagged('old'), id('plain'))).rejects.toMatchObject(REUSED);
    await expect(client.values.put('ida', 'cart', 'salt', id('first put'))).rejects.toMatchObject(REUSED);
    for (const name of ['filtered', 'enriched'])
      await expect(
        client.append(name, opened('eva'), { ...id(name), aggregate: 'door' }),
      ).rejects.toMatchObject(REUSED);
    await importInto(copy, lines);
    expect(await exportOf(copy)).toBe(lines);

    const cart = await source.client.values.get('ida', 'cart');
    expect(await client.values.get('ida', 'cart')).toMatchObject({ value: 'soap', version: cart!.version });
    const next = await client.values.put('ida', 'cart', 'salt', { expected: cart!.version });
    expect(next.version).toBeGreaterThan(cart!.version);
  });

  it('have one line for each event of a customer without values or stages', async () => {
    const node = await start(1);
    await node.client.append('plain', tagged('new'));
    expect(JSON.parse(await exportOf(node))).toMatchObject({ type: 'tagged' });
  });

  it('name the line with a version that is too high', async () => {
    const node = await start(1);
    const stdin = `{"value":{"customerId":"ida","name":"cart","version":${2 ** 53},"json":1}}\n`;
    const { exitCode, stderr } = await runAt(node, ['import', '-'], { stdin });
    expect(exitCode).not.toBe(0);
    expect(stderr.replace(/\s+/g, ' ')).toMatch(/line 1: .*9007199254740992 is no version of a value/);
  });
});
