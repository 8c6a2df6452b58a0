import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { CustomerHistory } from '../../../src/core/customer-store.js';
import { customerModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { HurtStore } from '../../support/hurt-store.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, appendIdOf, eventsOf } from '../../support/store-requests.js';

const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: {},
  events: { 'item-added': { schema: z.object({ sku: z.string() }), fold: (state) => state } },
});
const model = customerModel.withAggregates([cart]);

const step = fc.record({
  here: fc.nat(1),
  kind: fc.constantFrom('append', 'append', 'append', 'remove', 'restore'),
  customerId: fc.constantFrom('ada', 'bob'),
  aggregateType: fc.constantFrom('cart', 'customer'),
  eventCount: fc.integer({ min: 1, max: 3 }),
  isWholeCustomer: fc.boolean(),
});
type Step = typeof step extends fc.Arbitrary<infer Made> ? Made : never;

async function append(node: RingfoldNode, made: Step, at: number): Promise<void> {
  const { customerId, aggregateType, eventCount } = made;
  const event =
    aggregateType === 'cart' ? anEvent('item-added', { sku: `${at}` }) : anEvent('tagged', { tag: `${at}` });
  const countEvents = async () => (await eventsOf(node.store, customerId, { aggregateType })).length;
  const before = await countEvents();
  const events = new Array(eventCount).fill(event);
  await node.store.append(anAppend(customerId, events, { aggregateType, appendId: appendIdOf(at) }), anyCall);
  expect(await countEvents()).toBe(before + eventCount);
}

/** All that is stored there, twice. */
async function restore(node: RingfoldNode, from: RingfoldNode): Promise<void> {
  const histories: CustomerHistory[] = [];
  for await (const { customers } of from.store.export({ after: NO_BYTES }, anyCall))
    histories.push(...customers);
  for (const history of histories) await node.store.restore(history, anyCall);
  for (const history of histories)
    expect(await node.store.restore(history, anyCall)).toMatchObject({ events: 0, removals: 0 });
}

it('stores stay healthy, and lose no append, however often each is restored into the other', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 25 }), async (steps) => {
      const stores = [new HurtStore(model), new HurtStore(model)] as const;
      await stores[0].use((one) =>
        stores[1].use(async (other) => {
          for (const [at, made] of steps.entries()) {
            const [here, there] = made.here === 0 ? [one, other] : [other, one];
            const { customerId, isWholeCustomer } = made;
            const aggregateType = isWholeCustomer ? undefined : made.aggregateType;
            if (made.kind === 'append') await append(here, made, at);
            else if (made.kind === 'remove') await here.store.remove({ customerId, aggregateType }, anyCall);
            else await restore(here, there);
          }
        }),
      );
      for (const store of stores) expect(await store.look()).toMatchObject({ healthy: true, findings: [] });
    }),
    { numRuns: 60 },
  );
});
