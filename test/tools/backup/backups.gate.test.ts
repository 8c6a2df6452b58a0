import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { Client } from '../../../src/client/types.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { mergedHistories } from '../../../src/tools/backup/merge/merged-histories.js';
import { openChain } from '../../../src/tools/backup/repository/repository.js';
import { restoreCustomer } from '../../../src/tools/backup/restore/restore-customer.js';
import { verifyBackup } from '../../../src/tools/backup/verify/verify-backup.js';
import { linesOf } from '../../../src/tools/histories/history-lines.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import * as jobs from '../../support/job-rounds.js';
import { ManualClock } from '../../support/manual-clock.js';
import { backupAdminOf } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent, anOrder, appendIdOf, aWrite, stateOf } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const nodes: RingfoldNode[] = [];
afterEach(async () => {
  for (const node of nodes.splice(0)) await node.close();
});

const customer = fc.nat(3);
const aggregate = fc.constantFrom('customer', 'activity');
type Step =
  | { kind: 'append'; customer: number; aggregate: string; events: number }
  | { kind: 'remove'; customer: number; aggregate: string | undefined }
  | { kind: 'value'; customer: number; name: string; value: string | undefined }
  | { kind: 'backup' };
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      customer,
      aggregate,
      events: fc.integer({ min: 1, max: 3 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('remove' as const),
      customer,
      aggregate: fc.option(aggregate, { nil: undefined }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('value' as const),
      customer,
      name: fc.constantFrom('cart', 'note'),
      value: fc.option(fc.constantFrom('tea', 'soap'), { nil: undefined }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('backup' as const) }) },
);

const idOf = (number: number) => `customer-${number}`;

async function run(node: RingfoldNode, made: Exclude<Step, { kind: 'backup' }>, at: number): Promise<void> {
  const id = idOf(made.customer);
  if (made.kind === 'append') {
    const events = Array.from({ length: made.events }, (_, place) => anOrder(`${at}.${place}`));
    const append = anAppend(id, events, { aggregateType: made.aggregate, appendId: appendIdOf(at) });
    await node.store.append(append, anyCall);
  } else if (made.kind === 'value') {
    await node.store.write(aWrite(id, [{ name: made.name, value: made.value }]), anyCall);
  } else {
    await node.store.remove({ customerId: id, aggregateType: made.aggregate }, anyCall);
  }
}

/**
 * As an export has it. The append ids of values are left out: a copy has others, by which they were restored, and knows those of
 * before only if there was a removal since.
 */
async function contentsOf(node: RingfoldNode): Promise<string[]> {
  const lines: string[] = [];
  for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall))
    for (const history of customers) lines.push(...linesOf(history));
  const told = lines.flatMap((line) => {
    // Of a customer that merely has nothing left.
    if (line.includes('"streams":[]')) return [];
    if (line.startsWith('{"appends"')) return [];
    if (!line.startsWith('{"removed"')) return line;
    const { removed } = JSON.parse(line);
    removed.appends = removed.appends.filter(([id]: [string]) => id.startsWith('00000000'));
    return JSON.stringify(removed);
  });
  // Removals and values of different customers have no order among each other.
  return told.toSorted();
}

/** @param base the one that it continues */
async function backUp(node: RingfoldNode, directory: string, base: string | undefined): Promise<string> {
  await backUpInFormat1(
    backupAdminOf(() => node),
    directory,
    base,
  );
  return directory;
}

const clientOf = ({ store }: RingfoldNode) =>
  ({
    async *histories({ customerId } = {}) {
      for await (const { customers } of store.export({ customerId, after: NO_BYTES }, anyCall))
        yield* customers;
    },
    restore: (histories) => Promise.all(histories.map((history) => store.restore(history, anyCall))),
  }) as Partial<Client> as Client;

async function restore(node: RingfoldNode, directory: string, untilMs?: number): Promise<void> {
  const chain = await openChain(directory);
  for (const backup of chain) await verifyBackup(backup, () => undefined);
  for await (const history of mergedHistories({ chain, untilMs })) await node.store.restore(history, anyCall);
}

it('a chain of backups restores what an export had at its end', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 3, maxLength: 25 }), async (steps) => {
      const directory = await temporaryDirectory();
      const clock = new ManualClock();
      const source = await openTestNode({ settings: { partitions: 3 }, clock, model: builtInModel });
      nodes.push(source);
      let last: string | undefined;
      for (const [at, made] of [...steps, { kind: 'backup' } as const].entries()) {
        await clock.advance(7);
        if (made.kind === 'backup') last = await backUp(source, join(directory, `${at}`), last);
        else await run(source, made, at);
      }
      const copy = await openTestNode({ settings: { partitions: 2 }, clock, model: builtInModel });
      nodes.push(copy);
      await restore(copy, last!);
      expect(await contentsOf(copy)).toEqual(await contentsOf(source));
      for (const node of nodes.splice(0)) await node.close();
    }),
    { numRuns: 30 },
  );
});

describe('of streams that retain their latest events', () => {
  const visits = defineAggregate({
    type: 'visits',
    stateVersion: 1,
    initial: { count: 0 },
    events: { visited: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
    retain: { maxCount: 5 },
  });
  const stream = { aggregateType: 'visits' };
  let directory: string;
  let nowMs: number;
  let source: RingfoldNode;
  const clock = { ...systemClock, nowMs: () => nowMs, monotonicMs: () => systemClock.monotonicMs() + nowMs };
  const open = async (partitions: number) => {
    const node = await openTestNode({ settings: { partitions }, clock, model: createModel([visits]) });
    nodes.push(node);
    return node;
  };
  beforeEach(async () => {
    directory = await temporaryDirectory();
    nowMs = Date.now();
    source = await open(1);
  });
  const visit = async (count: number) => {
    for (let at = 0; at < count; at++)
      await source.store.append(anAppend('ana', [anEvent('visited', {})], stream), anyCall);
  };
  const retain = async () => {
    nowMs += 3_600_000;
    for (const partition of source.partitions) await jobs.retain(partition);
  };
  const stateIn = async (node: RingfoldNode) => (await stateOf(node.store, 'ana', stream)).state;

  it('a chain has the states', async () => {
    await visit(30);
    await retain();
    const first = await backUp(source, join(directory, 'one'), undefined);
    // So many that neither backup has some of them.
    await visit(60);
    await retain();
    const second = await backUp(source, join(directory, 'two'), first);
    const copy = await open(2);
    await restore(copy, second);
    expect(await contentsOf(copy)).toHaveLength(5);
    expect(await contentsOf(copy)).toEqual(await contentsOf(source));
    expect(await stateIn(copy)).toEqual({ count: 90 });
  });

  it('a chain leaves out what came too late, unless all earlier events are in a state with it', async () => {
    await visit(10);
    const first = await backUp(source, join(directory, 'one'), undefined);
    const untilMs = nowMs;
    nowMs += 60_000;
    await visit(50);
    await retain();
    const second = await backUp(source, join(directory, 'two'), first);
    const [copy, other] = [await open(2), await open(2)];
    await restore(copy, second, untilMs);
    expect(await stateIn(copy)).toEqual({ count: 10 });
    await restore(other, await backUp(source, join(directory, 'alone'), undefined), untilMs);
    expect(await stateIn(other)).toEqual({ count: 56 });
  });

  it('one customer comes back with each event counted once', async () => {
    const restoreAna = async (path: string) =>
      restoreCustomer({
        client: clientOf(source),
        chain: await openChain(path),
        customerId: 'ana',
        untilMs: undefined,
        callOptions: {},
      });
    await visit(30);
    const whole = await backUp(source, join(directory, 'whole'), undefined);
    await retain();
    const cut = await backUp(source, join(directory, 'cut'), undefined);
    expect(await restoreAna(whole)).toMatchObject({ events: 0, repeatedEvents: 30 });
    expect(await stateIn(source)).toEqual({ count: 30 });
    // Now none of the backup's events is left.
    await visit(30);
    await retain();
    expect(await restoreAna(whole)).toMatchObject({ events: 0, repeatedEvents: 30 });
    expect(await stateIn(source)).toEqual({ count: 60 });
    await source.store.remove({ customerId: 'ana' }, anyCall);
    expect(await restoreAna(cut)).toMatchObject({ events: 5 });
    for (const path of [cut, whole]) expect(await restoreAna(path)).toMatchObject({ events: 0 });
    expect(await stateIn(source)).toEqual({ count: 30 });
    // Others have taken their place.
    await source.store.remove({ customerId: 'ana' }, anyCall);
    await visit(30);
    await retain();
    await expect(restoreAna(whole)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});
