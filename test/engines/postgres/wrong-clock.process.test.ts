import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { anyCall } from '../../support/open-node.js';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, type TestDatabase, testDatabase } from '../../support/postgres-server.js';
import { aWrite, valuesOf } from '../../support/store-requests.js';
import { patiently, waitUntil } from '../../support/wait-until.js';

const DAY_MS = 86_400_000;
const WRONG_MS = 400 * DAY_MS;
const CUSTOMER_IDS = [...'abcdefghijkl'];

let database: TestDatabase;

async function startNode(schema: string, skewMs = 0) {
  const machine = { skewMs };
  const clock = { ...systemClock, nowMs: () => systemClock.nowMs() + machine.skewMs };
  const node = await startPostgresNode({ url: database.url, schema, clock });
  onTestFinished(() => node.close());
  return {
    node,
    machine,
    offset: () => node.admin.describeThisNode().clockOffset,
    errorDays: () => Math.abs(Math.round((node.engine.clock.nowMs() - Date.now()) / DAY_MS)),
  };
}

describe.skipIf(!hasTestDatabase())('a node on PostgreSQL', () => {
  beforeAll(async () => {
    database = await testDatabase();
  });
  afterAll(() => database.stop());

  it('is outvoted by one other node and the database, after a start and after a step', async () => {
    const schema = newSchemaName();
    const right = await startNode(schema);
    const coupon = { name: 'coupon', value: 1, ttlMs: 30 * DAY_MS };
    for (const id of CUSTOMER_IDS) await right.node.store.write(aWrite(id, [coupon]), anyCall);

    const wrong = await startNode(schema, WRONG_MS);
    await waitUntil(() => wrong.offset()?.isOutvoted === true, 'the verdict on the clock');
    expect(wrong.errorDays()).toBe(0);
    wrong.machine.skewMs = 0;
    await waitUntil(() => wrong.offset() === undefined, 'the end of the warning');
    wrong.machine.skewMs = WRONG_MS;
    expect(wrong.errorDays()).toBe(0);
    await waitUntil(() => wrong.offset()?.isOutvoted === true, 'the second verdict');

    // Once a short-lived value is gone, every partition's leader has looked for expired values.
    const brief = { name: 'brief', value: 1, ttlMs: 1 };
    const namesOf = async (id: string) => Object.keys(await patiently(() => valuesOf(right.node.store, id)));
    for (const id of CUSTOMER_IDS)
      await patiently(() => right.node.store.write(aWrite(id, [brief]), anyCall));
    for (const id of CUSTOMER_IDS) await expect.poll(() => namesOf(id)).toEqual(['coupon']);
    expect(right.offset()).toBeUndefined();

    await right.node.close();
    await waitUntil(() => wrong.node.engine.peers.otherNodeIds().length === 0, 'the departure');
    expect([wrong.errorDays(), wrong.offset()?.isOutvoted]).toEqual([0, true]);
  });

  it('follows its own clock when it is alone, and warns if the database has another time', async () => {
    const lone = await startNode(newSchemaName(), WRONG_MS);
    expect(lone.node.engine.clock.isStarting).toBe(false);
    await waitUntil(() => lone.offset() !== undefined, 'the warning');
    expect([lone.errorDays(), lone.offset()?.isOutvoted]).toEqual([400, false]);
  });

  it('does not trust its lease after a sleep, although it keeps the earlier time', async () => {
    const schema = newSchemaName();
    const sleeper = await startNode(schema);
    await startNode(schema);
    await waitUntil(() => sleeper.node.engine.peers.otherNodeIds().length === 1, 'the second node');
    const { ownership } = sleeper.node.engine;
    const placedOn = (partition: number) => sleeper.node.engine.admin.partitions()[partition]!.placement[0];
    const partition = ownership.map.inOrder.find((one) => placedOn(one) === sleeper.node.nodeId)!;
    const { log } = sleeper.node.partitions.find(({ number }) => number === partition)!.copy;
    await waitUntil(() => log.readBarrier() === undefined, 'a lease');

    sleeper.machine.skewMs = DAY_MS;
    const barrier = log.readBarrier();
    expect([barrier instanceof Promise, sleeper.errorDays()]).toEqual([true, 0]);
    await barrier;
  });
});
