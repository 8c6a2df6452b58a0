/** A view that returns after a run without it answers as a new one would. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
  type Model,
  z,
} from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { latin1Text, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { DERIVED_ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { collect } from '../support/collect.js';
import * as jobs from '../support/job-rounds.js';
import { SECRET } from '../support/notes-model.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, eventsOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { type Database, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

const PLAN = { aggregateType: 'plan' };
const ALL = { keys: {}, limit: 100, pageToken: '', isDescending: false };

const plan = defineAggregate({
  type: 'plan',
  stateVersion: 1,
  initial: { name: '' },
  retain: { maxCount: 2 },
  events: {
    chosen: { schema: z.strictObject({ name: z.string() }), fold: (_, { data }) => ({ name: data.name }) },
  },
});
const bare = createModel([customer, plan]);
const full = bare.withAggregates(
  [],
  [
    defineIndex({ name: 'current', version: 1, of: plan, keys: ({ name }) => [name] }),
    defineIndex({ name: 'ever', version: 1, of: plan, eventKeys: ({ data }) => [data.name] }),
    defineProjection({
      name: 'names',
      version: 1,
      from: { aggregate: plan },
      initial: [] as string[],
      add: (names, { data }) => [...new Set([...names, data.name])],
    }),
  ],
);

let database: Database;
let node: RingfoldNode;
const open = async (model: Model) => {
  node = await openNode({ database, model, settings: { partitions: 1, truncationIntervalMs: 0 } });
};
const restart = async (model: Model) => {
  await node.close();
  await open(model);
};
beforeEach(async () => {
  database = newDatabase();
  await open(full);
});
afterEach(() => node.close());

async function choose(customerId: string, ...names: string[]): Promise<void> {
  for (const name of names)
    await node.store.append(anAppend(customerId, [anEvent('chosen', { name })], PLAN), anyCall);
}

function redact(customerId: string, revision: number) {
  const request = { customerId, ...PLAN, revision, path: ['name'], replacement: utf8Bytes('"gone"') };
  return node.store.redact(request, anyCall);
}

async function found(index: string): Promise<string[]> {
  const { customers } = await onceBuilt(() => node.queries.find({ ...ALL, index }, anyCall));
  return customers.map(({ key, customerId }) => `${customerId} ${key}`).sort();
}

async function names(): Promise<string[]> {
  const { entries } = await onceBuilt(() =>
    node.queries.readProjection({ ...ALL, projection: 'names' }, anyCall),
  );
  return entries.map(({ key, value }) => `${key} ${JSON.parse(utf8Text(value))}`);
}

const answers = async () => ({
  current: await found('current'),
  ever: await found('ever'),
  names: await names(),
});

/** Stores the views with the secret in them, and restarts the node with this model. */
async function leaveViews(model = bare): Promise<void> {
  await choose('ada', SECRET, 'pro');
  await choose('bob', 'pro');
  expect((await answers()).ever).toContain(`ada ${SECRET}`);
  await restart(model);
}

const AFTER_REDACTION = {
  current: ['ada pro', 'bob max', 'cy pro'],
  ever: ['ada gone', 'ada pro', 'bob max', 'bob pro', 'cy pro'],
  names: ['ada gone,pro', 'bob pro,max', 'cy pro'],
};

it('has a customer who was redacted meanwhile, and the appends of that run', async () => {
  await leaveViews();
  await choose('bob', 'max');
  await redact('ada', 0);
  await choose('cy', 'pro');
  await restart(full);
  expect(await answers()).toEqual(AFTER_REDACTION);
});

it('has a customer whom a node with the old model redacted in the middle of a rollout', async () => {
  const firstStep = withPreviousModel(full, bare);
  await restart(firstStep);
  await leaveViews();
  await redact('ada', 0);
  await choose('bob', 'max');
  await restart(firstStep);
  await choose('cy', 'pro');
  expect(await answers()).toEqual(AFTER_REDACTION);
});

onEmbeddedEngine(() => {
  async function rowsOfViews(): Promise<string> {
    const texts: string[] = [];
    for (const scope of node.partitions.map((partition) => partition.scope()))
      for (const kind of DERIVED_ROW_KINDS)
        for (const { key, value } of (await collect(scope.pages(scope.keys.all(kind), 100))).flat())
          texts.push(latin1Text(key), latin1Text(value));
    return texts.join();
  }

  /** Retention checks a stream after every 16 events. */
  async function growAndRetain(customerId: string): Promise<number> {
    await choose(customerId, ...Array<string>(32).fill('pro'));
    await answers().catch(() => undefined);
    for (const partition of node.partitions) await jobs.retain(partition);
    return (await eventsOf(node.store, customerId, PLAN))[0]!.revision;
  }

  it('keeps no erased value, and misses nobody, if the partition is split meanwhile', async () => {
    await leaveViews();
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await node.admin.splitPartition({ partition: 0, atHash: customerHash('', 'ada') });
    await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
    expect(await rowsOfViews()).toContain(SECRET);
    await choose('bob', 'max');
    await redact('ada', 0);
    await choose('cy', 'pro');
    const erasure = { customerHashes: [customerHash('', 'ada')], waitMs: 1000 };
    await waitUntil(async () => (await node.store.awaitErasure(erasure, anyCall)).isComplete, 'a receipt');
    expect(await rowsOfViews()).not.toContain(SECRET);
    await restart(full);
    expect(await answers()).toEqual(AFTER_REDACTION);
  });

  it('holds back the truncation of events that it has not counted', async () => {
    await leaveViews();
    await choose('bob', 'max');
    expect(await growAndRetain('bob')).toBe(0);
    await restart(full);
    expect(await found('ever')).toContain('bob max');
  });

  it('keeps totals of truncated events through a redaction', async () => {
    await choose('bob', 'max');
    expect(await growAndRetain('bob')).toBeGreaterThan(0);
    await leaveViews();
    await redact('ada', 0);
    await restart(full);
    expect(await found('current')).toEqual(['ada pro', 'bob pro']);
    expect(await names()).toContain('bob max,pro');
  });
});
