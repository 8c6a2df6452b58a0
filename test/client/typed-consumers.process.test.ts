import { spawn } from 'node:child_process';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
import {
  type Attempt,
  type BuiltInIndexName,
  type CustomerState,
  connect,
  customer,
  defineAggregate,
} from '../../src/client/index.js';
import { activity, z } from '../../src/core/model/index.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { startRealNode } from '../support/real-node.js';
import { finished } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const ROOT = join(import.meta.dirname, '../..');

const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: { items: 0 },
  events: {
    'item-added': {
      schema: z.strictObject({ sku: z.string() }),
      fold: ({ items }) => ({ items: items + 1 }),
    },
    emptied: { schema: z.strictObject({}), fold: () => ({ items: 0 }) },
  },
});

async function openClient() {
  const node = await startRealNode({ aggregates: [cart] });
  onTestFinished(() => node.stop());
  return connect(node.address);
}

it('a consumer of an aggregate gets only its events, with their types', async () => {
  await using client = await openClient();
  const carts = client.for(cart);
  await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
  await client.append('ada', { type: 'seen', data: {} }, { aggregate: 'activity' });
  await carts.append('ada', [
    { type: 'item-added', data: { sku: 'a' } },
    { type: 'emptied', data: {} },
    { type: 'item-added', data: { sku: 'b' } },
  ]);
  const seen: string[] = [];
  const from = 'beginning';
  await using _added = carts.consume(
    'added',
    { from, eventTypes: ['item-added'] },
    (event, { state = '' }: Attempt<string>) => {
      expectTypeOf(event.data).toEqualTypeOf<{ sku: string }>();
      seen.push(`added ${state}${event.data.sku}`);
      return { state: event.data.sku };
    },
  );
  await using _all = carts.consume('all', { from }, (event) => {
    seen.push(`all ${event.type === 'item-added' ? event.data.sku : event.type}`);
  });
  await using _activity = client.for(activity).consume('seen', { from, eventTypes: ['seen'] }, (event) => {
    seen.push(`activity ${event.type}`);
  });
  const expected = ['activity seen', 'added a', 'added ab', 'all a', 'all b', 'all emptied'];
  await expect.poll(() => seen.toSorted()).toEqual(expected);

  // @ts-expect-error a cart has no such event
  const refused = carts.consume('typo', { eventTypes: ['tagged'] }, () => undefined);
  await expect(refused.closed).rejects.toMatchObject({ code: 'UNKNOWN_EVENT' });
});

it('the built-in indexes find states of the built-in customer', async () => {
  await using client = await openClient();
  await client.for(customer).append('ada', { type: 'tagged', data: { tag: 'vip' } });
  const [found] = await client.find('tag', 'vip', { states: true }).toArray();
  if (found?.status !== 'found') return expect.fail('Ada was not found');
  expectTypeOf(found.state).toEqualTypeOf<CustomerState>();
  expect(found.state.tags).toEqual(['vip']);
  const typed: Record<BuiltInIndexName, 1> = {
    email: 1,
    phone: 1,
    tag: 1,
    order: 1,
    payment: 1,
    'last-order': 1,
    name: 1,
  };
  expect(new Set(builtInModel.indexes.map(({ name }) => name))).toEqual(new Set(Object.keys(typed)));
});

it('the examples of consumers.md compile as strict TypeScript', async () => {
  const cwd = await temporaryDirectory();
  await mkdir(join(cwd, 'node_modules'));
  await symlink(ROOT, join(cwd, 'node_modules/ringfold'));
  const page = await readFile(join(ROOT, 'docs/reference/consumers.md'), 'utf8');
  const examples = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code);
  expect(examples.length).toBeGreaterThan(1);
  await writeFile(join(cwd, 'examples.mts'), examples.join('\n'));
  const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'esnext'];
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { exitCode, stdout } = await finished(
    spawn(process.execPath, [tsc, ...options, 'examples.mts'], { cwd }),
  );
  expect(exitCode, stdout).toBe(0);
});
