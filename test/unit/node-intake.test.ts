import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AppendRequest, CustomerStore } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import {
  customerModel,
  defineAggregate,
  enrich,
  filter,
  type Stage,
  sanitize,
  z,
} from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/bytes.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall, openTestNode, type TestNodeOptions } from '../support/open-node.js';
import { anAppend, anEvent, aRemove, eventsOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';

const CARD = '4929173650284417';
const of = defineAggregate({
  type: 'pay',
  stateVersion: 1,
  initial: 0,
  events: {
    paid: {
      version: 2,
      schema: z.strictObject({ cents: z.int(), card: z.string().optional(), risk: z.int().optional() }),
      upcast: { 1: ({ pan }: { pan: string }) => ({ cents: 1, card: pan }) },
      fold: (count) => count + 1,
    },
  },
});
const masking = sanitize({ name: 'mask', of, mask: { 'data.card': (card) => card.slice(-4) } });
const noProbes = filter({ name: 'no-probes', of, keep: ({ data }) => data.cents > 0 });
const paid = (cents: number, card?: string) => anEvent('paid', { cents, card });
const modelWith = (intake: Stage[]) => customerModel.withAggregates([of], [], intake);

function callsOf(store: CustomerStore) {
  return {
    store,
    pay: (events: AppendRequest['events'], more: Partial<AppendRequest> = {}, context = anyCall) =>
      store.append(anAppend('ana', [...events], { aggregateType: 'pay', ...more }), context),
    stored: async () =>
      (await eventsOf(store, 'ana', { aggregateType: 'pay' })).map(({ data }) => JSON.parse(utf8Text(data))),
  };
}

async function open(intake: Stage[], options: TestNodeOptions = {}) {
  const node = await openTestNode({ model: modelWith(intake), ...options });
  onTestFinished(() => node.close());
  return { node, ...callsOf(node.store) };
}

/** A stage whose calls end when the test says so. */
function heldStage(options: { concurrency?: number; timeoutMs?: number } = {}) {
  const calls: { signal: AbortSignal; end: () => void; fail: (error: Error) => void }[] = [];
  const stage = enrich({
    ...{ name: 'held', of, timeoutMs: 60_000, ...options },
    add: (_, { signal }) =>
      new Promise<undefined>((resolve, fail) => calls.push({ signal, fail, end: () => resolve(undefined) })),
  });
  return {
    stage,
    calls,
    called: (count: number) => waitUntil(() => calls.length >= count, 'the stage is called'),
  };
}

describe('the requests of a customer', () => {
  it('keep their order across a split', async () => {
    const { stage, calls, called } = heldStage();
    const { pay, stored, node } = await open([stage], { settings: { partitions: 1 } });
    const first = pay([paid(1)]);
    await called(1);
    await node.admin.splitPartition({ partition: 0, atHash: customerHash('', 'ana') });
    const second = pay([paid(2)]);
    await called(2);
    for (const { end } of calls.toReversed()) end();
    await Promise.all([first, second]);
    expect(await stored()).toEqual([{ cents: 1 }, { cents: 2 }]);
  });

  it('pass the stages once and in order when they are forwarded', async () => {
    const add = vi.fn(async () => undefined);
    const model = modelWith([noProbes, enrich({ name: 'count', of, add }), masking]);
    const settings = { partitions: 1, electionTimeoutMs: 1000 };
    await using cluster = await MemoryCluster.start({ nodes: 2, model, settings });
    const { pay, stored, store } = callsOf(
      cluster.nodes.find((one) => one !== cluster.leaderOf(0))!.node.store,
    );
    const answers = await Promise.all([
      pay([paid(1)]),
      store.remove(aRemove('ana'), anyCall),
      pay([paid(2, CARD)]),
      pay([paid(0)]),
    ]);
    expect(answers[3]).toMatchObject({ filteredEvents: 1 });
    expect(await stored()).toEqual([{ cents: 2, card: '4417' }]);
    expect(add).toHaveBeenCalledTimes(2);
    await cluster.replicasAgree();
  });
});
