import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { outlineOfCommit } from '../../../src/codec/commit-outline.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { type BackupRow, streamOf } from '../../../src/partition/backup/backup-rows.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import * as jobs from '../../support/job-rounds.js';
import { ManualClock } from '../../support/manual-clock.js';
import { checkedRowsOf, runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const counting = (type: string, retain?: { maxCount: number }) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: { count: 0 },
    events: { seen: { schema: z.strictObject({}), fold: ({ count }) => ({ count: count + 1 }) } },
    ...(retain && { retain }),
  });
const model = createModel([counting('visits', { maxCount: 3 }), counting('notes')]);

const customerId = fc.constantFrom('ada', 'bo', 'cy');
const aggregateType = fc.constantFrom('visits', 'notes');
const named = <const Kind extends string>(kind: Kind) => fc.constant(kind);
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: named('append'),
      customerId,
      aggregateType,
      count: fc.constantFrom(1, 2, 20),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: named('remove'),
      customerId,
      aggregateType: fc.option(aggregateType, { nil: undefined }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: named('value'),
      customerId,
      name: fc.constantFrom('cart', 'code'),
      value: fc.option(fc.nat(9), { nil: undefined, freq: 3 }),
      ttlMs: fc.constantFrom(0, 0, 1500),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: named('upkeep'), erases: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ kind: named('backup') }) },
);

type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

async function act(node: RingfoldNode, made: Step, at: number): Promise<void> {
  const appendId = appendIdOf(at);
  if (made.kind === 'append') {
    const events = Array.from({ length: made.count }, () => anEvent('seen', {}));
    await node.store.append(
      anAppend(made.customerId, events, { aggregateType: made.aggregateType, appendId }),
      anyCall,
    );
  } else if (made.kind === 'value') {
    const { name, value } = made;
    const ttlMs = value === undefined ? 0 : made.ttlMs;
    await node.store.write(aWrite(made.customerId, [{ name, value, ttlMs }], { appendId }), anyCall);
  } else if (made.kind === 'remove') {
    await node.store.remove({ customerId: made.customerId, aggregateType: made.aggregateType }, anyCall);
  } else if (made.kind === 'upkeep') {
    for (const partition of node.partitions) {
      await jobs.retain(partition);
      if (made.erases) await jobs.erase(partition);
    }
  }
}

/** Names the events and values that an export has. */
async function exported(node: RingfoldNode): Promise<string[]> {
  const names: string[] = [];
  for await (const { customers } of node.store.export({ after: NO_BYTES }, anyCall)) {
    for (const { customerId, events, values = [] } of customers) {
      names.push(
        ...events.map(({ aggregateType, revision }) => `${customerId} ${aggregateType} ${revision}`),
      );
      names.push(...values.map(({ name }) => `${customerId} ${name}`));
    }
  }
  return names.sort();
}

function backedUp(rows: readonly BackupRow[]): string[] {
  const names = rows.flatMap((row) => {
    if (row.kind !== 'commit' && row.kind !== 'value') return [];
    const { customerId, aggregateType, firstRevision } = streamOf(row);
    if (row.kind === 'value') return `${customerId} ${aggregateType}`;
    const length = outlineOfCommit(row.value).eventCount;
    return Array.from({ length }, (_, at) => `${customerId} ${aggregateType} ${firstRevision + at}`);
  });
  return names.sort();
}

it('a chain of backups has the rows of the cluster, whatever was removed, truncated or expired in between', async () => {
  const kinds = new Set<string>();
  await fc.assert(
    fc.property(fc.array(step, { minLength: 15, maxLength: 40, size: 'max' }), async (steps) => {
      const directory = await temporaryDirectory();
      const clock = new ManualClock();
      const node = await openTestNode({ settings: { partitions: 2 }, clock, model });
      try {
        let since: string[] = [];
        for (const [at, made] of [...steps, { kind: 'backup' } as const].entries()) {
          await clock.advance(400);
          for (const partition of node.partitions) await jobs.expire(partition);
          await act(node, made, at);
          if (made.kind !== 'backup') continue;
          const path = join(directory, `${at}`);
          expect(await runBackup(node, [path, ...since])).toMatchObject({ exitCode: 0, stderr: '' });
          const rows = await checkedRowsOf(path);
          expect(backedUp(rows)).toEqual(await exported(node));
          for (const { kind } of rows) kinds.add(kind);
          since = ['--since', path];
        }
      } finally {
        await node.close();
      }
    }),
    { numRuns: 10 },
  );
  expect([...kinds].sort()).toEqual(['appendId', 'commit', 'customer', 'cut', 'tombstone', 'value']);
});
