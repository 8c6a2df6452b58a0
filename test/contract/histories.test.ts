import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CustomerHistory } from '../../src/core/customer-store.js';
import { customerModel, defineAggregate, z } from '../../src/core/model/index.js';
import { hexText, NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { ManualClock } from '../support/manual-clock.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, appendIdOf } from '../support/store-requests.js';
import { times } from '../support/thorough.js';
import { openNode } from './engine.js';

const nodes: RingfoldNode[] = [];
async function closeNodes(): Promise<void> {
  for (const node of nodes.splice(0)) await node.close();
}
afterEach(closeNodes);

const cart = (skuLengthMax: number, name: string) =>
  defineAggregate({
    type: 'cart',
    stateVersion: 1,
    initial: { count: 0 },
    events: {
      [name]: {
        schema: z.strictObject({ sku: z.string().max(skuLengthMax) }),
        fold: (state) => ({ count: state.count + 1 }),
      },
    },
  });

let clock: ManualClock;
beforeEach(() => {
  clock = new ManualClock();
});

async function aNode(partitions: number, aggregate = cart(100, 'item-added')): Promise<RingfoldNode> {
  const model = customerModel.withAggregates([aggregate]);
  const node = await openNode({ model, settings: { partitions }, clock });
  nodes.push(node);
  return node;
}

type Step =
  | {
      kind: 'append';
      customer: number;
      aggregate: 'cart' | 'customer';
      events: number;
      occurredAtMs?: number;
    }
  | { kind: 'remove'; customer: number; aggregate?: 'cart' | 'customer' };

const aggregate = fc.constantFrom('cart' as const, 'customer' as const);
const customer = fc.nat(3);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      customer,
      aggregate,
      events: fc.integer({ min: 1, max: 3 }),
      occurredAtMs: fc.option(fc.nat(2_000_000), { nil: undefined }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('remove' as const),
      customer,
      aggregate: fc.option(aggregate, { nil: undefined }),
    }),
  },
);

const idOf = (number: number) => `customer-${number}`;

function appendOf(made: Step & { kind: 'append' }, at: number) {
  const { aggregate: aggregateType, events, occurredAtMs } = made;
  const event =
    aggregateType === 'cart'
      ? { type: 'item-added', data: Buffer.from(`{"sku":"a-long-one-${at}"}`) }
      : { type: 'tagged', data: Buffer.from(`{"tag":"t${at}"}`) };
  const proposed = { ...event, metadata: Buffer.from('{"by":"test"}'), occurredAtMs };
  return anAppend(
    idOf(made.customer),
    Array.from({ length: events }, () => proposed),
    {
      aggregateType,
      appendId: appendIdOf(at),
    },
  );
}

async function run(node: RingfoldNode, steps: readonly Step[]): Promise<void> {
  for (const [at, made] of steps.entries()) {
    await clock.advance(7);
    if (made.kind === 'append') await node.store.append(appendOf(made, at), anyCall);
    else await node.store.remove({ customerId: idOf(made.customer), aggregateType: made.aggregate }, anyCall);
  }
}

async function exported(node: RingfoldNode): Promise<CustomerHistory[]> {
  const histories: CustomerHistory[] = [];
  for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall))
    histories.push(...customers);
  return histories;
}

/** Messages differ in how bytes are held. */
const plain = (histories: readonly CustomerHistory[]) =>
  JSON.parse(
    JSON.stringify(histories, (_, value) =>
      value?.type === 'Buffer' ? hexText(Buffer.from(value.data)) : value,
    ),
  );

describe('the histories of a store', () => {
  it('are the same after they were restored elsewhere, whatever the model says there', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 20 }), async (steps) => {
        const source = await aNode(4);
        await run(source, steps);
        const histories = await exported(source);
        // It has no such event any more, and would refuse its data.
        const copy = await aNode(3, cart(4, 'item-put'));
        for (const history of histories) await copy.store.restore(history, anyCall);
        expect(plain(await exported(copy))).toEqual(plain(histories));
        // Again: nothing new.
        for (const history of histories)
          expect(await copy.store.restore(history, anyCall)).toMatchObject({ events: 0, removals: 0 });
        expect(plain(await exported(copy))).toEqual(plain(histories));
        // A late repeat brings nothing back, and adds nothing.
        const again = await aNode(2);
        for (const history of histories) await again.store.restore(history, anyCall);
        for (const [at, made] of steps.entries()) {
          if (made.kind !== 'append') continue;
          expect(await again.store.append(appendOf(made, at), anyCall)).toMatchObject({ repeated: true });
        }
        expect(plain(await exported(again))).toEqual(plain(histories));
        await closeNodes();
      }),
      { numRuns: times(8, 100) },
    );
  });
});
