import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import { type Client, connect, type RecordedEvent } from '../../../src/client/index.js';
import { defineAggregate, type Model, z } from '../../../src/core/model/index.js';
import { valueAt } from '../../../src/core/model/json-value.js';
import { parsePath } from '../../../src/core/model/path-text.js';
import type { RunningNode } from '../../../src/embedded.js';
import { generateShop } from '../../../src/tools/generate/generate-shop.js';
import type { ChangedState } from '../../../src/tools/rehearse/rehearsal.js';
import { runAt, startRealNode } from '../../support/real-node.js';

const basket = defineAggregate({
  type: 'basket',
  stateVersion: 1,
  initial: { count: 0 },
  events: { filled: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
});

/** The built-in customer with another fold, a later version of an event, a fold that throws, and an event less. */
const NEW_MODEL = `
import { customer, defineAggregate, z } from 'ringfold/model';
const events = Object.fromEntries(
  customer.eventTypes
    .filter((type) => type !== 'merged-into' && type !== 'closed')
    .map((type) => [type, { schema: z.any(), fold: (state, event) => customer.fold(state, event) }]),
);
events['name-changed'].fold = (state, event) =>
  customer.fold(state, { ...event, data: { name: event.data.name.toUpperCase() } });
events.tagged = {
  version: 2,
  schema: z.any(),
  upcast: { 1: ({ tag }) => ({ tag, since: 'ever' }) },
  fold: (state, event) => ({ ...customer.fold(state, { ...event, version: 1 }), taggedSince: event.data.since }),
};
events['note-added'].fold = (state, event) => {
  if (event.data.text.includes('parcel')) throw new Error('parcels are not ours');
  return customer.fold(state, event);
};
export default defineAggregate({ type: 'customer', stateVersion: customer.stateVersion, initial: customer.initial, events });
export const wishlist = defineAggregate({
  type: 'wishlist', stateVersion: 1, initial: {}, events: { wished: { schema: z.any(), fold: (state) => state } },
});
`;

const CUSTOMERS = 120;
const span = { from: new Date('2025-01-01'), until: new Date('2026-01-01') };

let directory: string;
let newModel: string;
let sameModel: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringfold-rehearse-'));
  newModel = join(directory, 'new.ts');
  sameModel = join(directory, 'same.ts');
  writeFileSync(newModel, NEW_MODEL);
  writeFileSync(sameModel, "export { customer } from 'ringfold/model';");
});
afterAll(() => rmSync(directory, { recursive: true }));

describe('ringfold rehearse', () => {
  let node: RunningNode;
  let client: Client;
  beforeAll(async () => {
    node = await startRealNode({ aggregates: [basket], partitions: 4 });
    client = connect({ address: node.address });
    const shop = [...generateShop({ seed: 3, customers: CUSTOMERS, ...span })];
    const outcomes = await client.appendMany(shop);
    expect(outcomes.every((outcome) => outcome.ok)).toBe(true);
    await client.append('c-0000001', { type: 'filled', data: {} }, { aggregate: 'basket' });
    await client.remove('c-0000002');
    await client.append('c-0000002', { type: 'name-changed', data: { name: 'again' } });
    // Told late: the state keeps the newer one.
    const late = { type: 'email-changed', data: { email: 'old@example.com' }, occurredAt: span.from };
    await client.append('c-0000003', late);
  });
  afterAll(async () => {
    await client.close();
    await node.stop();
  });

  it('lists exactly the states that differ when all are compared one by one', async () => {
    const { exitCode, stdout } = await runAt(node, ['rehearse', newModel, '--json']);
    const lines = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    const { totals } = lines.pop();
    const changed = new Map((lines as ChangedState[]).map((line) => [line.customerId, line]));
    expect(changed.size).toBe(lines.length);

    const model = await loadModel([newModel]);
    const kinds = { same: 0, different: 0, failing: 0 };
    for (let number = 1; number <= CUSTOMERS; number++) {
      const customerId = `c-${String(number).padStart(7, '0')}`;
      const kind = await compareOne(client, model, customerId, changed.get(customerId));
      kinds[kind]++;
    }
    expect(Math.min(kinds.same, kinds.different, kinds.failing)).toBeGreaterThan(3);
    expect(totals).toMatchObject({
      states: CUSTOMERS,
      different: kinds.different,
      failing: kinds.failing,
      missingAggregates: [{ aggregate: 'basket', states: 1, events: 1 }],
      newAggregates: ['wishlist'],
      sameStateVersion: [],
    });
    expect(exitCode).toBe(1);
  });

  it('finds no difference with the same model, also while customers change', async () => {
    let isDone = false;
    const writing = (async () => {
      for (let number = 1; !isDone; number = (number % CUSTOMERS) + 1) {
        const customerId = `c-${String(number).padStart(7, '0')}`;
        await client.append(customerId, { type: 'loyalty-points-earned', data: { points: 1 } });
      }
    })();
    const { exitCode, stdout } = await runAt(node, ['rehearse', sameModel]);
    isDone = true;
    await writing;
    expect(stdout).toMatch(new RegExp(`^No differences in ${CUSTOMERS} states\\.\n`));
    // The basket is not in the file.
    expect(exitCode).toBe(1);
  });
});

async function compareOne(client: Client, model: Model, customerId: string, found: ChangedState | undefined) {
  const events: RecordedEvent[] = [];
  for await (const event of client.read(customerId)) events.push(event);
  const aggregate = model.aggregate('customer');
  const failed: number[] = [];
  let state = aggregate.initial;
  for (const event of events) {
    const { type, version, data, metadata, revision, occurredAt, recordedAt, isTimeGiven } = event;
    const times = { occurredAtMs: occurredAt.getTime(), recordedAtMs: recordedAt.getTime() };
    const folded = {
      type,
      version,
      data,
      metadata,
      customerId,
      revision: Number(revision),
      isTimeGiven,
      ...times,
    };
    try {
      state = aggregate.fold(state, folded);
    } catch {
      failed.push(Number(revision));
    }
  }
  if (failed.length > 0) {
    expect(found?.failedEvents.map(({ revision }) => revision)).toEqual(failed);
    return 'failing';
  }
  const lookup = await client.get(customerId);
  if (lookup.status !== 'found') throw new Error(`${customerId} is ${lookup.status}`);
  const then = JSON.parse(JSON.stringify(state));
  if (JSON.stringify(lookup.state) === JSON.stringify(then)) {
    expect(found).toBeUndefined();
    return 'same';
  }
  expect(found).toMatchObject({ revision: Number(lookup.revision) });
  expect(withDifferences(lookup.state, found!)).toEqual(then);
  return 'different';
}

/** The state of now with every difference that was told put into it. */
function withDifferences(now: unknown, { differences, differenceCount }: ChangedState): unknown {
  expect(differences).toHaveLength(differenceCount);
  const state = structuredClone(now);
  for (const { path, now: before, then } of differences) {
    const members = parsePath(path);
    const parent = valueAt(state, members.slice(0, -1)) as Record<string, unknown>;
    expect(parent[members.at(-1)!]).toEqual(before);
    parent[members.at(-1)!] = then;
  }
  return state;
}
