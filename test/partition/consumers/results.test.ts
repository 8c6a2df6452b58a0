import { promiseHooks } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { ConsumedNode, done, nameOf } from '../../support/consumed-node.js';
import { anyCall } from '../../support/open-node.js';
import { aWrite, valuesOf } from '../../support/store-requests.js';

const CUSTOMER_IDS = Array.from({ length: 200 }, (_, at) => `customer-${at}`);
const STATE = done({ state: utf8Bytes('1') });

async function takenFromAll() {
  const mail = await ConsumedNode.open();
  await Promise.all(CUSTOMER_IDS.map((id) => mail.append(id)));
  return { mail, taken: await mail.take(CUSTOMER_IDS.length) };
}

describe('results that arrive together', () => {
  async function countPromises(): Promise<number> {
    const { mail, taken } = await takenFromAll();
    let [observations, promiseCount] = [0, 0];
    mail.onOperation = (operation) => {
      if (operation === 'propose') observations++;
      return undefined;
    };
    const stopCounting = promiseHooks.onInit(() => promiseCount++);
    const refusal = await mail.finish(taken, STATE);
    stopCounting();
    expect(refusal).toBeUndefined();
    // An operation is observed before and after it runs.
    expect(observations / 2).toBe(1);
    await mail.node.close();
    return promiseCount;
  }

  it('share one log entry, and cost no promise of their own', async () => {
    // The hook also counts the promises of any job whose timer fires meanwhile, so the lowest count is the closest.
    const counts = [];
    for (let trial = 0; trial < 5; trial++) counts.push(await countPromises());
    expect(Math.min(...counts)).toBeLessThan(CUSTOMER_IDS.length);
  });

  it('are answered each at its position, and a refused one can be reported again', async () => {
    const { mail, taken } = await takenFromAll();
    const [stored, refused, plain] = taken.map(({ id }) => id) as [number, number, number];
    const deliveries = [
      { id: stored, outcome: STATE },
      { id: refused, outcome: done({ later: [{ name: 'remind', afterMs: -1, data: NO_BYTES }] }) },
      { id: 9999, outcome: STATE },
      { id: plain, outcome: done() },
    ];
    const request = { nodeId: '', consumer: 'mail', sessionId: 'process', deliveries };
    const errors = await mail.consumers.finishEvents(request, anyCall);
    expect(errors.map((error) => error?.code)).toEqual([
      undefined,
      'INVALID_ARGUMENT',
      'CANCELLED',
      undefined,
    ]);
    expect(await mail.finish([taken[1]!], STATE)).toBeUndefined();
    expect(await mail.consumers.finishEvents({ ...request, deliveries: [] }, anyCall)).toEqual([]);
  });

  it('keep the order of their own writes, and the next event waits for them', async () => {
    const { mail, taken } = await takenFromAll();
    const writes = [1, 2].map((value) => aWrite('friend', [{ name: 'points', value }]));
    await mail.append(CUSTOMER_IDS[0]!);
    await mail.finish(taken, done({ writes }));
    expect((await mail.take(1)).map(nameOf)).toEqual([`${CUSTOMER_IDS[0]} 1`]);
    expect(await valuesOf(mail.node.store, 'friend')).toMatchObject({ points: { value: 2 } });
  });
});
