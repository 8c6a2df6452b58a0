import { expect, it } from 'vitest';
import { DEFINITIONS_ID, segmentDefinitions } from '../../../../src/features/segments/aggregates.js';
import type { RingfoldNode } from '../../../../src/service/node.js';
import { HurtStore, keysOf } from '../../../support/hurt-store.js';
import { peopleOf } from '../../../support/people.js';
import { segmentsOf } from '../../../support/segments.js';
import { anOrder } from '../../../support/store-requests.js';
import { waitUntil } from '../../../support/wait-until.js';

const IDS = Array.from({ length: 10 }, (_, number) => `customer-${number}`);
const POSITIONS_SAVED_MS = 1500;
const spent = (gte: number) => ({ state: 'spend.USD.placedMinor', gte });

function started<Result>(hurt: HurtStore, run: (node: RingfoldNode) => Promise<Result>) {
  return hurt.use(async (node) => {
    await node.start({ client: 'node:1', control: 'node:2' });
    return await run(node);
  });
}

async function listOf(node: RingfoldNode, laterMs = 0) {
  const { get, members } = segmentsOf(() => node.store);
  const timeMs = Date.now() + laterMs;
  await waitUntil(() => get('big').then(({ status, asOfMs }) => status === 'live' && asOfMs > timeMs), 'big');
  return { count: (await get('big')).count, members: await members('big') };
}

/** Each customer has spent its number, and the segment has had these conditions. */
async function begin(...minimums: number[]) {
  const hurt = new HurtStore();
  await started(hurt, async (node) => {
    for (const [number, id] of IDS.entries())
      await peopleOf(() => node.store).append(id, anOrder(id, number));
    for (const minimum of minimums) {
      await segmentsOf(() => node.store).define('big', spent(minimum));
      expect((await listOf(node)).members).toEqual(IDS.slice(minimum));
    }
    // A restart must not evaluate these persons again by itself.
    await listOf(node, POSITIONS_SAVED_MS);
  });
  return hurt;
}

it('a member whose entering was lost is listed again', async () => {
  const hurt = await begin(5);
  await hurt.damage(keysOf('customer-7').commit(0, '$segments'));
  await hurt.accept();
  expect(await started(hurt, listOf)).toEqual({ count: 5, members: IDS.slice(5) });
});

it('healthy partitions follow the earlier condition if the latest one was lost', async () => {
  const hurt = await begin(2, 8);
  await hurt.damage(keysOf(DEFINITIONS_ID).commit(1, segmentDefinitions.type));
  await hurt.accept();
  expect(await started(hurt, listOf)).toEqual({ count: 8, members: IDS.slice(2) });
});
