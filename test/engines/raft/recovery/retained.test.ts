import { beforeEach, describe, expect, it } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { createModel, defineAggregate, z } from '../../../../src/core/model/index.js';
import { NO_BYTES } from '../../../../src/lib/binary/bytes.js';
import { customerAddress } from '../../../../src/partition/rows/keys.js';
import { collect } from '../../../support/collect.js';
import { HurtStore, keysOf, verdictOf } from '../../../support/hurt-store.js';
import * as jobs from '../../../support/job-rounds.js';
import { anyCall } from '../../../support/open-node.js';
import { anAppend, anEvent, appendIdOf, eventsOf, stateOf } from '../../../support/store-requests.js';

const aggregateType = 'meter';
const meter = defineAggregate({
  type: aggregateType,
  stateVersion: 1,
  initial: { count: 0 },
  retain: { maxCount: 20 },
  events: { measured: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
});
const ada = keysOf('ada');
const cutKey = ada.slot.cut(customerAddress('', 'ada', customerHash('', 'ada')), aggregateType);
const healthy = { healthy: true, findings: [], lost: {} };

let hurt: HurtStore;
beforeEach(async () => {
  hurt = new HurtStore(createModel([meter]));
  await hurt.use(async ({ store, partitions }) => {
    for (let number = 0; number < 40; number++)
      await store.append(
        anAppend('ada', [anEvent('measured', {})], { aggregateType, appendId: appendIdOf(number) }),
        anyCall,
      );
    for (const partition of partitions) await jobs.retain(partition);
    for (const partition of partitions) await jobs.erase(partition);
  });
});

const count = () =>
  hurt.use(async ({ store }) => (await stateOf(store, 'ada', { aggregateType })).state.count);
const firstRevision = () =>
  hurt.use(async ({ store }) => (await eventsOf(store, 'ada', { aggregateType }))[0]!.revision);

describe('a stream without its oldest events', () => {
  it('is healthy', async () => {
    expect(await firstRevision()).toBe(20);
    expect(await hurt.look()).toMatchObject(healthy);
  });

  it.each([
    ['customer row', ada.customer],
    ['tombstone', ada.tombstone],
  ])('has its state after the loss of its %s', async (_, key) => {
    await hurt.lose(key);
    expect((await hurt.look()).healthy).toBe(false);
    await hurt.accept();
    expect([await count(), await firstRevision()]).toEqual([40, 20]);
    expect(await hurt.look()).toMatchObject(healthy);
  });

  it('does not count as removed after the loss of its tombstone', async () => {
    await hurt.lose(ada.tombstone);
    await hurt.accept();
    const removals = await hurt.use(async ({ store }) => {
      const pieces = await collect(store.export({ after: NO_BYTES }, anyCall));
      return pieces.flatMap(({ customers }) => customers.flatMap((history) => history.removals));
    });
    expect(removals).toEqual([]);
  });

  it('counts what is left when the state before that is damaged, and says so', async () => {
    await hurt.damage(cutKey);
    const looked = await hurt.look();
    expect(verdictOf(looked).healthy).toBe(false);
    expect(looked.findings[0]?.what).toContain('states are counted from the events that are left');
    await hurt.accept();
    expect(await count()).toBe(20);
    expect(await hurt.look()).toMatchObject(healthy);
  });
});
