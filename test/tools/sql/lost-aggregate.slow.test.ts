/** The commands on a node whose model lacks an aggregate that has stored events. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect, defineAggregate } from '../../../src/client/index.js';
import { z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith, sqlAt } from '../sql.js';

const locker = defineAggregate({
  type: 'locker',
  stateVersion: 1,
  initial: {},
  events: { rented: { schema: z.strictObject({ code: z.string() }), fold: (_, { data }) => data } },
});
const CODES = "select customer_id, data->>'code' from events where aggregate = 'locker' order by 1";

/** Ida and Jon have rented lockers, and Jon's code is redacted. Only Jon has another event. */
async function startWithoutLocker() {
  const options = { ephemeral: false, dataDir: await temporaryDirectory(), partitions: 2 };
  const before = await startRealNode({ ...options, aggregates: [locker] });
  try {
    await using client = connect(before.address);
    await client.for(locker).append('ida', { type: 'rented', data: { code: 'K-4711' } });
    await client.for(locker).append('jon', { type: 'rented', data: { code: 'K-0815' } });
    await client.append('jon', { type: 'tagged', data: { tag: 'vip' } });
    await client.redact('jon', 0n, 'data.code', { aggregate: 'locker' });
  } finally {
    await before.stop();
  }
  const guarded = await startGuardedNode(options);
  onTestFinished(() => guarded.stop());
  return { ...guarded, sqlAs: (token: string) => sqlAt(guarded.node.address, token) };
}

it('SQL has its events, says that its states are NULL, and a mirror follows a removal', async () => {
  const { rootToken, sqlAs, command } = await startWithoutLocker();
  const sql = sqlAs(rootToken);
  const directory = await temporaryDirectory();
  const mirror = ['--mirror', join(directory, 'shop.duckdb')];
  const states = 'select customer_id, aggregate, state is null from states order by all';
  const ofJon = [
    ['jon', 'customer', false],
    ['jon', 'locker', true],
  ];
  for (const words of [[], mirror, mirror]) {
    expect(await sql.rows(CODES, ...words)).toEqual([
      ['ida', 'K-4711'],
      ['jon', '[redacted]'],
    ]);
    expect(await sql.rows(states, ...words)).toEqual([['ida', 'locker', true], ...ofJon]);
    expect((await sql.command([states, ...words])).stderr).toMatch(/^[^.]*model lacks 'locker'/);
  }
  expect((await command(rootToken, ['export', '--person', 'ida'])).stdout).toContain('K-4711');
  const { stdout } = await command(rootToken, ['remove', '--person', 'ida', '--receipt', '--yes']);
  expect(stdout).toContain('removed 1 stream of ida');
  expect(await sql.rows(states, ...mirror)).toEqual(ofJon);
  expect(await filesWith(directory, 'K-4711')).toEqual([]);
});

it('only an account that may read it without masks gets its events', async () => {
  const { grant, access, clientWith, sqlAs } = await startWithoutLocker();
  const masked = await grant('agent', { read: ['*'], masked: true });
  expect(await sqlAs(masked).rows(CODES)).toEqual([]);
  const read = clientWith(masked).read('ida', { aggregate: 'locker', asStored: true });
  await expect(collect(read)).rejects.toMatchObject({ code: 'UNKNOWN_AGGREGATE' });

  const sql = sqlAs(await grant('analyst', { read: ['*'] }));
  const mirror = ['--mirror', join(await temporaryDirectory(), 'shop.duckdb')];
  expect(await sql.rows(CODES, ...mirror)).toHaveLength(2);
  await access.revoke('analyst', { read: ['*'] });
  await access.grant('analyst', { read: ['customer', 'activity'] });
  expect(await sql.rows(CODES, ...mirror)).toEqual([]);
});
