import { expect } from 'vitest';
import { z } from 'zod';
import { customerHash } from '../../../src/core/hash.js';
import { createModel, customer, defineAggregate } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { identity } from '../../../src/features/identity/aggregates.js';
import { Marks, marksIndex } from '../../../src/features/identity/sale-marks.js';
import { DEFINITIONS_ID, segmentDefinitions } from '../../../src/features/segments/aggregates.js';
import type { JobName } from '../../../src/partition/jobs.js';
import { LEAVING, placeOrders, STAYING, tracesOf } from '../../scenarios/support/customers.js';
import { anyCall } from '../../support/open-node.js';
import { segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, aWrite, eventsOf, stateOf, valuesOf } from '../../support/store-requests.js';
import { CONSUMING } from './consumer-case.js';
import type { JobCase, Trial } from './trial.js';
import { BUILDING_VIEWS, FILLING_FILTERS, SWEEPING_TOTALS } from './view-cases.js';

const ERASED = STAYING[2]!;
const VISITORS = [ERASED, LEAVING[1]!];
const HIGHEST = LEAVING.slice(1).toSorted(
  (one, other) => customerHash('', other) - customerHash('', one),
)[0]!;

const meter = defineAggregate({
  type: 'meter',
  stateVersion: 1,
  initial: { count: 0 },
  events: { ticked: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
  retain: { maxCount: 2 },
});

/** The work that each job is tried with. A job without a case fails the test. */
export const JOB_CASES: Partial<Record<JobName, readonly JobCase[]>> = {
  expiry: [
    {
      work: 'deletes expired values',
      prepare: (trial) =>
        forEach(trial, async (id) => {
          await placeOrders(trial.node, id, 'order');
          await trial.node.node.store.write(aWrite(id, [{ name: 'cart', value: 1, ttlMs: 1 }]), anyCall);
        }),
      isDone: (trial) =>
        forAll(trial, async (id) => (await valuesOf(trial.node.node.store, id)).cart === undefined),
    },
  ],
  foldedStates: [
    {
      work: 'stores the states of long streams',
      // Without a cache of customers, the job has to read.
      options: { settings: { customerCacheBytes: 1 } },
      prepare: (trial) => forEach(trial, (id) => foldLongStream(trial, id)),
      // Each copy stores what was folded there, so a new leader has to fold first.
      isDone: (trial) =>
        forAll(trial, async (id) => {
          const { leader } = trial;
          if (leader !== trial.node) await stateOf(trial.node.node.store, id);
          return leader !== undefined && tracesOf(id, leader).includes('foldedState');
        }),
    },
  ],
  retention: [
    {
      work: 'truncates streams',
      options: { model: createModel([customer, meter]) },
      prepare: (trial) =>
        forEach(trial, async (id) => {
          for (const count of [20, 2]) {
            const events = Array.from({ length: count }, () => anEvent('ticked', {}));
            await trial.node.node.store.append(anAppend(id, events, { aggregateType: 'meter' }), anyCall);
          }
        }),
      isDone: (trial) =>
        forAll(
          trial,
          async (id) => (await eventsOf(trial.node.node.store, id, { aggregateType: 'meter' })).length === 2,
        ),
    },
  ],
  erasure: [
    {
      work: 'clears a removed customer',
      prepare: async (trial) => {
        for (const id of [...trial.customers, ERASED]) await placeOrders(trial.node, id, 'order');
        await trial.node.node.store.remove({ customerId: ERASED }, anyCall);
      },
      isDone: ({ cluster }) =>
        cluster.nodes.every(
          (node) => tracesOf(ERASED, node).length === 0 && node.disk.rows({ kind: 'erasure' }).length === 0,
        ),
    },
    {
      work: 'clears a customer who has left with a split',
      prepare: async (trial) => {
        const { store, admin } = trial.node.node;
        await forEach(trial, (id) => placeOrders(trial.node, id, 'order'));
        await store.write(aWrite(HIGHEST, [{ name: 'cart', value: 1, ttlMs: 3_600_000 }]), anyCall);
        await admin.splitPartition({ partition: 0, atHash: customerHash('', HIGHEST) });
      },
      isPrepared: ({ node }) => node.node.partitions.length === 2 && !node.node.record?.splits?.length,
      isDone: ({ node }) => tracesOf(HIGHEST, node, node.disk.placeOf(groupOf(0)).slot).length === 0,
    },
  ],
  removedKeys: [
    {
      work: 'deletes the keys of a removed customer',
      options: { model: builtInModel },
      prepare: async (trial) => {
        const { queries, store } = trial.node.node;
        const ids = Array.from({ length: 300 }, (_, at) => `erased-${at}`);
        await forEach(trial, (id) => placeOrders(trial.node, id, 'order'));
        await placeOrders(trial.node, ERASED, ...ids);
        await queries.find(
          { index: 'order', keys: {}, limit: 1, pageToken: '', isDescending: false },
          anyCall,
        );
        await store.remove({ customerId: ERASED }, anyCall);
      },
      isDone: ({ cluster }) => cluster.nodes.every((node) => tracesOf('erased-', node).length === 0),
    },
  ],
  splitCopy: [
    {
      work: 'copies the part that is split off',
      withoutSplit:
        'the split waits for this job; test/scenarios/copy-begun-after-split.test.ts has the exception',
      prepare: async (trial) => {
        await forEach(trial, (id) => placeOrders(trial.node, id, 'order'));
        await placeOrders(trial.node, LEAVING[1]!, 'order');
        // At hash 1, all customers are in the copy.
        await trial.node.node.admin.splitPartition({ partition: 0, atHash: 1 });
      },
      isDone: async ({ cluster, node }) =>
        cluster.nodes.every((one) => one.disk.placeOf(groupOf(1)).slot !== 0) &&
        (await eventsOf(node.node.store, LEAVING[1]!)).length === 1,
    },
  ],
  postingFilters: [FILLING_FILTERS],
  views: [BUILDING_VIEWS],
  expirySweep: [SWEEPING_TOTALS],
  consumer: [CONSUMING],
  sales: [
    {
      work: 'clears the marks of finished sales',
      withoutReads: 'queries and lookups read for it',
      prepare: (trial) =>
        forEach(trial, async (id) => {
          await placeOrders(trial.node, id, 'order');
          const marks = new Marks(trial.node.node.features.people.services);
          await marks.add(id, marks.create({ kind: 'all' }), anyCall);
          // A writer searches before it marks, which tells later leaders to look for marks.
          await trial.node.node.ownCalls.find(
            { index: marksIndex.name, keys: {}, limit: 1, pageToken: '', isDescending: false },
            anyCall,
          );
        }),
      isDone: (trial) =>
        forAll(
          trial,
          async (id) =>
            (await new Marks(trial.node.node.features.people.services).openAt(id, anyCall)).length === 0,
        ),
    },
  ],
  visitors: [
    {
      work: 'removes a quiet visitor, and keeps the buyers',
      options: { settings: { expireVisitorsMs: 1000 } },
      async prepare(trial) {
        await forEach(trial, (id) => placeOrders(trial.node, id, 'order'));
        const began = anEvent('began', { kind: 'anonymous', sinceMs: 1, removedAtMs: 0, isIdentified: true });
        for (const id of VISITORS)
          await trial.node.node.ownCalls.append(
            anAppend(id, [began], { aggregateType: identity.type }),
            anyCall,
          );
      },
      async isDone(trial) {
        const { store } = trial.node.node;
        const { people } = trial.node.node.features;
        for (const id of VISITORS) if (await people.services.streams.get(id, identity, anyCall)) return false;
        return await forAll(trial, async (id) => (await eventsOf(store, id)).length === 1);
      },
    },
  ],
  segments: [
    {
      work: 'builds a segment',
      async prepare(trial) {
        await forEach(trial, (id) => placeOrders(trial.node, id, 'order'));
        // The call that defines a segment would wait for the job's report.
        const defined = anEvent('defined', { name: 'buyers', condition: '{"did":"order-placed"}' });
        const definitions = anAppend(DEFINITIONS_ID, [defined], { aggregateType: segmentDefinitions.type });
        await trial.node.node.ownCalls.append(definitions, anyCall);
      },
      isDone: (trial) =>
        forAll(trial, async (id) => {
          const changes = await segmentsOf(() => trial.node.node.store).changes(id);
          expect(changes.length, `the changes of ${id}`).toBeLessThan(2);
          return changes[0] === 'backfill-entered buyers: definition';
        }),
    },
  ],
};

async function forEach({ customers }: Trial, act: (customerId: string) => Promise<unknown>): Promise<void> {
  for (const customerId of customers) await act(customerId);
}

async function forAll(
  { customers }: Trial,
  holds: (customerId: string) => Promise<boolean>,
): Promise<boolean> {
  for (const customerId of customers) if (!(await holds(customerId))) return false;
  return true;
}

async function foldLongStream({ node }: Trial, customerId: string): Promise<void> {
  await placeOrders(
    node,
    customerId,
    ...Array.from({ length: customer.snapshotEvery }, (_, at) => `order-${at}`),
  );
  await stateOf(node.node.store, customerId);
}
