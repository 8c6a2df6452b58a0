import { expect, it } from 'vitest';
import { connect, type NewEvent } from '../../../src/client/index.js';
import { startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';

const EVENT_COUNT = times(40_000, 150_000);
const HEAP_MIB = times(96, 256);

/** A node with a small heap, whose one person has half of the events on a device. */
async function startWith(aggregate: string, eventOf: (number: number) => NewEvent) {
  const heap = `--max-old-space-size=${HEAP_MIB} --max-semi-space-size=8`;
  const wrapper = ['env', `NODE_OPTIONS=${process.env.NODE_OPTIONS} ${heap}`];
  const { address } = await startRingfold(await temporaryDirectory(), {
    wrapper,
    args: ['--partitions', '2'],
  });
  const client = connect({ address, deadlineMs: 200_000 });
  await client.identify({ customerId: 'ana', anonymous: 'phone' });
  const { customers } = (await client.person('ana'))!;
  for (let start = 0; start < EVENT_COUNT; start += 1000) {
    const events = Array.from({ length: 1000 }, (_, at) => eventOf(start + at));
    await client.append(customers[(start / 1000) % 2]!.customerId, events, { aggregate });
  }
  return client;
}

function fourTimes<Result>(call: () => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: 4 }, call));
}

it('answers or refuses many calls at once about a person with many page views', async () => {
  const aggregate = 'activity';
  await using client = await startWith(aggregate, (number) => ({
    type: 'page-viewed',
    data: { path: `/products/${number}`, title: 'A product of our shop', campaign: { source: 'newsletter' } },
  }));
  const countEvents = async () => {
    let count = 0;
    for await (const _ of client.persons.read('ana', { aggregate })) count++;
    return count;
  };
  const [persons, counts] = await Promise.all([
    fourTimes(() => client.person('ana', { aggregate })),
    fourTimes(countEvents),
    fourTimes(() =>
      expect(client.persons.explain('ana', [], { aggregate })).rejects.toMatchObject({
        code: 'REQUEST_TOO_LARGE',
      }),
    ),
  ]);
  for (const person of persons) expect(JSON.stringify(person!.state)).toContain(`:${EVENT_COUNT}`);
  expect(counts).toEqual(Array(4).fill(EVENT_COUNT));
});

it('folds, links and evaluates a person with many orders, which both customers have', async () => {
  const orderOf = (number: number) => ({
    type: 'order-placed',
    data: {
      orderId: `A-${Math.floor(number / 2000)}-${number % 1000}`,
      itemCount: 1,
      total: { amountMinor: 100, currency: 'EUR' },
    },
  });
  await using client = await startWith('customer', orderOf);
  await client.append('shop-7', orderOf(0));
  const placed = EVENT_COUNT / 2;
  const [persons, preview] = await Promise.all([
    fourTimes(() => client.person('ana')),
    client.segments.preview({ did: 'order-placed', eq: placed }),
  ]);
  expect(persons).toMatchObject(Array(4).fill({ state: { orders: { placed } } }));
  expect(preview).toMatchObject({ matching: 1 });
  expect(await client.link('ana', 'shop-7')).toMatchObject({ sharedOrders: ['A-0-0'] });
  // A ledger that would exhaust the heap is refused.
  for (let start = 0; start < EVENT_COUNT / 8; start += 1000)
    await client.append(
      'ana',
      Array.from({ length: 1000 }, (_, at) => orderOf(EVENT_COUNT + 2 * start + at)),
    );
  await expect(client.person('ana')).rejects.toThrow('give the node more');
});
