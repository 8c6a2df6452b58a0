import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { StreamRehearsal } from '../../src/tools/rehearse/stream-rehearsal.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aRemove, stateOf } from '../support/store-requests.js';
import { newDatabase, onEmbeddedEngine } from './engine.js';
import { aggregateType, type Meter, MeterNode, meter, noteOf, sumTo } from './meter-node.js';

let meters: MeterNode;
beforeEach(async () => {
  meters = new MeterNode();
  await meters.open();
});
afterEach(() => meters.node.close());

describe('an export', () => {
  const exported = async () => {
    const histories: CustomerHistory[] = [];
    for await (const { customers } of meters.node.store.export({ after: NO_BYTES }, anyCall))
      histories.push(...customers);
    return histories;
  };
  const restoreAll = async (histories: readonly CustomerHistory[]) => {
    const totals = { events: 0, repeatedEvents: 0, movedEvents: 0, removedEvents: 0 };
    for (const history of histories) {
      const result = await meters.node.store.restore(history, anyCall);
      for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
    }
    return totals;
  };
  const elsewhere = async () => {
    await meters.node.close();
    meters.database = newDatabase();
    await meters.open();
  };

  it('brings the state with the events that are left, once', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    await meters.measure('ada', 3);
    const histories = await exported();
    await elsewhere();
    for (const events of [103, 0]) {
      expect(await restoreAll(histories)).toMatchObject({ events, movedEvents: 0, removedEvents: 0 });
      expect(await meters.state('ada')).toEqual({ sum: sumTo(150) + 6, last: noteOf('ada', 3) });
      expect((await meters.revisions('ada'))[0]).toBe(50);
    }
    await expect(meters.state('ada', { asOf: { kind: 'revision', revision: 48 } })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
    });
    await meters.measure('ada', 150);
    await meters.truncate();
    expect(await meters.state('ada')).toMatchObject({ sum: 2 * sumTo(150) + 6 });
  });

  it('adds nothing to a store that has all events, and brings back nobody', async () => {
    const whole = meters.database;
    await meters.measure('ada', 150);
    const before = await exported();
    await meters.truncate();
    const histories = await exported();
    await elsewhere();
    await restoreAll(before);
    expect(await restoreAll(histories)).toMatchObject({ events: 0, repeatedEvents: 100 });
    expect(await meters.revisions('ada')).toHaveLength(150);
    expect(await meters.state('ada')).toMatchObject({ sum: sumTo(150) });
    await meters.node.store.remove(aRemove('ada'), anyCall);
    expect(await restoreAll(histories)).toMatchObject({ events: 0, removedEvents: 100 });
    expect((await stateOf(meters.node.store, 'ada', { aggregateType })).result.status).toBe('removed');
    await meters.node.close();
    meters.database = whole;
    await meters.open();
    expect(await restoreAll(before)).toMatchObject({ events: 0, movedEvents: 0 });
    expect(await meters.revisions('ada')).toHaveLength(100);
  });

  it('fails when a stream is cut of which it has a part', async () => {
    const metadata = Buffer.from(JSON.stringify({ note: 'x'.repeat(10_000) }));
    const event = { ...anEvent('measured', { value: 1, note: '' }), metadata };
    for (let at = 0; at < 150; at++)
      await meters.node.store.append(anAppend('ada', [event], { aggregateType }), anyCall);
    const pieces = meters.node.store.export({ after: NO_BYTES }, anyCall)[Symbol.asyncIterator]();
    expect((await pieces.next()).value.customers[0].events.length).toBeLessThan(50);
    await meters.truncate();
    await expect(pieces.next()).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
  });

  it('lets a new model be tried', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    const events = (await exported()).flatMap((history) => history.events);
    const rehearse = (aggregate: ReturnType<typeof meter>) => {
      const stream = new StreamRehearsal('ada', aggregate);
      for (const event of events) stream.add(event);
      return { state: stream.result()?.state, failed: stream.failedEvents.map(({ reason }) => reason) };
    };
    const last = noteOf('ada', 150);
    expect(rehearse(meter())).toEqual({ state: { sum: sumTo(150), last }, failed: [] });
    const upgradeState = ({ sum }: Meter) => ({ sum: sum + 1000, last: '' });
    expect(rehearse(meter({ stateVersion: 2, upgradeState })).state).toEqual({
      sum: sumTo(150) + 1000,
      last,
    });
    expect(rehearse(meter({ stateVersion: 2 })).failed).toEqual([
      expect.stringContaining("add 'upgradeState'"),
    ]);
  });

  it('of an earlier stateVersion is converted or refused, so that the node starts again', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    const histories = await exported();
    const upgradeState = ({ sum, last }: Meter, from: number) => ({ sum: sum + 1000 * from, last });
    for (const more of [{}, { upgradeState }]) {
      await elsewhere();
      await meters.node.close();
      await meters.open(meter({ stateVersion: 2, ...more }));
      const restoring = restoreAll(histories);
      if (more.upgradeState !== undefined) await restoring;
      else await expect(restoring).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
      await meters.node.close();
      await meters.open(meter({ stateVersion: 2 }));
    }
    expect(await meters.state('ada')).toMatchObject({ sum: 1000 + sumTo(150) });
  });

  it('is refused with a state that is none', async () => {
    await meters.measure('ada', 150);
    await meters.truncate();
    const [history] = (await exported()).filter(({ events }) => events.length > 0);
    const [first] = history!.events;
    await elsewhere();
    for (const change of [{ state: Buffer.from('{') }, { stateVersion: 0 }, { recordedAtMs: -1 }]) {
      const events = [{ ...first!, stateBefore: { ...first!.stateBefore!, ...change } }];
      await expect(meters.node.store.restore({ ...history!, events }, anyCall)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
      });
    }
  });

  onEmbeddedEngine(() => {
    it('of a state alone leaves nothing behind after a removal', async () => {
      await meters.measure('ada', 150);
      await meters.retain();
      const [history] = (await exported()).filter(({ events }) => events.length > 0);
      await elsewhere();
      // The event is refused: it comes after one that is not there.
      const broken = { ...history!, events: history!.events.slice(0, 1), afterAppendId: appendIdOf(9) };
      await expect(meters.node.store.restore(broken, anyCall)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
      await meters.node.store.remove(aRemove('ada'), anyCall);
      await meters.erase();
      await meters.measure('ada', 2);
      expect(await meters.state('ada')).toMatchObject({ sum: 3 });
      expect(await meters.revisions('ada')).toEqual([50, 51]);
    });
  });
});
