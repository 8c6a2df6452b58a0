import { afterEach, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { LIMITS } from '../../../src/core/limits.js';
import { type Aggregate, defineAggregate, z } from '../../../src/core/model/index.js';
import { startNode } from '../../../src/embedded.js';
import { type CommandLineResult, run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';

const cleanUps: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

interface Store {
  client: Client;
  /** As at a terminal. */
  ringfold: (words: readonly string[], stdin?: string) => Promise<CommandLineResult>;
}

async function aStore(partitions: number, aggregate: Aggregate): Promise<Store> {
  const listen = '127.0.0.1:0';
  const node = await startNode({
    ephemeral: true,
    partitions,
    listen,
    logLevel: 'error',
    aggregates: [aggregate],
  });
  const client = connect(node.address);
  cleanUps.push(
    () => node.stop(),
    () => client.close(),
  );
  // A command lets go of its client.
  const ringfold = (words: readonly string[], stdin?: string) =>
    run(words, { stdin, client: connect(node.address) as unknown as FakeClient });
  return { client, ringfold };
}

/** With more to its events as time goes by. */
const basket = (event: string, skuLengthMax: number) =>
  defineAggregate({
    type: 'basket',
    stateVersion: 1,
    initial: { skus: 0 },
    events: {
      [event]: {
        schema: z
          .strictObject({ sku: z.string().max(skuLengthMax) })
          .transform(({ sku }) => ({ sku: `${sku}!` })),
        fold: ({ skus }) => ({ skus: skus + 1 }),
      },
    },
  });

describe('an export', () => {
  it('gives the same file again from an empty store with other partitions and another model', async () => {
    const { client: source, ringfold } = await aStore(16, basket('added', 100));
    const customers = Array.from({ length: 40 }, (_, at) => `customer ${at}`);
    for (const [at, customerId] of customers.entries()) {
      const tagged = { type: 'tagged', data: { tag: `t${at}` }, metadata: { n: at } };
      await source.append(customerId, [tagged, { ...tagged, occurredAt: '2020-02-03 04:05+0100' }]);
      await source.append(
        customerId,
        { type: 'added', data: { sku: 'rather long' } },
        { aggregate: 'basket' },
      );
    }
    const [gone, partly, back] = customers as [string, string, string];
    await source.remove(gone);
    await source.remove(partly, { aggregate: 'basket' });
    await source.remove(back);
    await source.append(back, { type: 'tagged', data: { tag: 'again' } });

    const { stdout: first } = await ringfold(['export']);
    // Its events have another name by now, and may hold less.
    const copy = await aStore(3, basket('put-in', 4));
    const imported = await copy.ringfold(['import', '-', '--json'], first);
    expect({ ...imported, stdout: '' }).toMatchObject({ exitCode: 0 });
    expect(JSON.parse(imported.stdout)).toMatchObject({ failed: 0, repeatedEvents: 0 });
    expect((await copy.ringfold(['export'])).stdout).toBe(first);
    expect(await copy.client.get(gone)).toMatchObject({ status: 'removed', revision: 1n });

    const again = await copy.ringfold(['import', '-', '--json'], first);
    expect(JSON.parse(again.stdout)).toMatchObject({ events: 0, failed: 0 });
    expect((await copy.ringfold(['export'])).stdout).toBe(first);
  });

  it('is imported with an event of almost the largest size', async () => {
    const { client, ringfold } = await aStore(1, basket('added', 100));
    const text = 'x'.repeat(LIMITS.requestBytesMax - 120);
    await client.append('ana', { type: 'seen', data: { text } }, { aggregate: 'activity' });
    const { stdout: exported } = await ringfold(['export']);
    expect(exported.length).toBeGreaterThan(LIMITS.requestBytesMax);
    const copy = await aStore(1, basket('added', 100));
    for (const words of [['--dry-run'], []])
      expect(await copy.ringfold(['import', '-', ...words], exported)).toMatchObject({ exitCode: 0 });
    expect((await copy.ringfold(['export'])).stdout === exported).toBe(true);
  });

  it('keeps the time of a removal that names no customer, when events of that customer follow', async () => {
    const { client, ringfold } = await aStore(1, basket('added', 100));
    await client.append('ana', { type: 'tagged', data: { tag: 'a' } });
    await client.remove('ana');
    const { stdout: removal } = await ringfold(['export']);
    await client.append('ana', { type: 'tagged', data: { tag: 'b' } });
    const { stdout: whole } = await ringfold(['export']);
    const copy = await aStore(1, basket('added', 100));
    const event = whole.trimEnd().split('\n').at(-1);
    expect(await copy.ringfold(['import', '-'], `${removal}${event}\n`)).toMatchObject({ exitCode: 0 });
    expect((await copy.ringfold(['export'])).stdout).toBe(whole);
  });

  it('of one customer has all that is known of it, and nothing else', async () => {
    const { client, ringfold } = await aStore(4, basket('added', 100));
    for (const customerId of ['ana', 'bob']) {
      await client.append(customerId, { type: 'note-added', data: { text: 'hello' } });
      await client.append(customerId, { type: 'added', data: { sku: 'b-1' } }, { aggregate: 'basket' });
    }
    const { stdout } = await ringfold(['export', '--customer', 'ana']);
    const lines = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines).toMatchObject([
      { customerId: 'ana', aggregate: 'basket', data: { sku: 'b-1!' } },
      { customerId: 'ana', aggregate: 'customer', data: { text: 'hello' } },
    ]);
  });
});

describe('an import', () => {
  it('names the removed customers that are there again, unless it is to restore them', async () => {
    const { client, ringfold } = await aStore(4, basket('added', 100));
    const warningsOf = async (text: string, ...words: string[]) => {
      const line = JSON.stringify({ customerId: 'zoe', type: 'note-added', data: { text } });
      const { exitCode, stdout } = await ringfold(['import', '-', '--json', ...words], `${line}\n`);
      expect(exitCode).toBe(0);
      return JSON.parse(stdout).warnings ?? [];
    };
    expect(await warningsOf('first')).toEqual([]);
    await client.remove('zoe');
    expect(await warningsOf('second')).toEqual([expect.stringContaining('are stored again')]);
    expect(await warningsOf('third')).toEqual([]);
    await client.remove('zoe');
    expect(await warningsOf('fourth', '--on-removed', 'restore')).toEqual([]);
  });
});
