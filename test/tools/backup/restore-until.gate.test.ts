import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import * as jobs from '../../support/job-rounds.js';
import { runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import {
  anAppend,
  anEvent,
  appendIdOf,
  aWrite,
  eventsOf,
  stateOf,
  valuesOf,
} from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';

const counter = (type: string, more = {}) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: { steps: [] as number[] },
    ...more,
    events: {
      noted: {
        schema: z.strictObject({ step: z.int() }),
        fold: ({ steps }, { data }) => ({ steps: [...steps, data.step] }),
      },
    },
  });
const model = createModel([counter('whole'), counter('short', { retain: { maxCount: 2 } })]);
const CUSTOMERS = ['ana', 'ben'];
const AGGREGATES = ['whole', 'short'];
/** More than retention tolerates above its limit. */
const EVENTS_PER_APPEND = 9;
/** Retention looks at each stream once in this time. */
const STEP_MS = 3_600_000;

const customerId = fc.constantFrom(...CUSTOMERS);
const aggregateType = fc.constantFrom(...AGGREGATES);
const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('append' as const), customerId, aggregateType }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('remove' as const),
      customerId,
      aggregateType: fc.option(aggregateType, { nil: undefined }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('put' as const), customerId }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('backup' as const) }) },
);
type Step = typeof step extends fc.Arbitrary<infer Made> ? Made : never;

function append({ store }: RingfoldNode, made: Extract<Step, { kind: 'append' }>, at: number) {
  const events = Array.from({ length: EVENTS_PER_APPEND }, () => anEvent('noted', { step: at }));
  return store.append(
    anAppend(made.customerId, events, { aggregateType: made.aggregateType, appendId: appendIdOf(at) }),
    anyCall,
  );
}

/** The steps whose events are in a stream's state. */
async function stepsIn(
  { store }: RingfoldNode,
  customerId: string,
  aggregateType: string,
): Promise<number[]> {
  const found = await stateOf(store, customerId, { aggregateType });
  return [...new Set<number>((found.state?.steps as number[] | undefined) ?? [])];
}

it('--until keeps the events before a time, and later removals, and forgets the append ids of the rest', async () => {
  const reached = new Set<string>();
  await fc.assert(
    fc.property(
      fc.array(step, { minLength: 8, maxLength: 30, size: 'max' }),
      fc.nat(),
      async (random, choice) => {
        const steps: Step[] = [
          { kind: 'append', customerId: 'first', aggregateType: 'whole' },
          ...random,
          { kind: 'backup' },
        ];
        const untilStep = choice % (steps.length - 1);
        const startMs = Date.now() - STEP_MS * steps.length;
        let nowMs = startMs;
        const clock = {
          ...systemClock,
          nowMs: () => nowMs,
          monotonicMs: () => systemClock.monotonicMs() + nowMs,
        };
        const source = await openTestNode({ settings: { partitions: 2 }, clock, model });
        const copy = await openTestNode({ settings: { partitions: 3 }, model });
        try {
          for (const node of [source, copy])
            await node.start({ client: 'localhost:1', control: 'localhost:2' });
          const repository = await temporaryDirectory();
          let last: string | undefined;
          const unseen = new Set<number>();
          for (const [at, made] of steps.entries()) {
            nowMs = startMs + at * STEP_MS;
            if (made.kind === 'append') {
              await append(source, made, at);
              unseen.add(at);
            } else if (made.kind === 'remove') await source.store.remove(made, anyCall);
            else if (made.kind === 'put')
              await source.store.write(aWrite(made.customerId, [{ name: 'note', value: `${at}` }]), anyCall);
            else {
              for (const partition of source.partitions) await jobs.retain(partition);
              const directory = join(repository, `${at}`);
              expect(
                (await runBackup(source, [directory, ...(last === undefined ? [] : ['--since', last])]))
                  .exitCode,
              ).toBe(0);
              last = directory;
              for (const id of CUSTOMERS)
                for (const { data } of await eventsOf(source.store, id, { aggregateType: 'short' }))
                  unseen.delete(JSON.parse(utf8Text(data)).step);
            }
          }
          const client = {
            restoreBackup: (one: never) => copy.restores.restoreBackup(one, anyCall),
            featureLevel: async () => FEATURE_LEVEL,
            close: async () => undefined,
          };
          const until = new Date(startMs + untilStep * STEP_MS).toISOString();
          const restored = await run(['restore', last!, '--until', until], {
            client: client as unknown as FakeClient,
          });
          expect(restored.exitCode, restored.stderr).toBe(0);

          const removedAfter = (at: number, id: string, type?: string) =>
            steps
              .slice(at)
              .some(
                (one) =>
                  one.kind === 'remove' && one.customerId === id && (one.aggregateType ?? type) === type,
              );
          const hasStream = (id: string, type: string) =>
            steps.some((one) => one.kind === 'append' && one.customerId === id && one.aggregateType === type);
          const backups = steps.flatMap(({ kind }, at) => (kind === 'backup' ? at : []));
          const valuesStep = backups.findLast((at) => at <= untilStep) ?? backups[0]!;
          for (const id of CUSTOMERS) {
            const put = steps.findLastIndex(
              (one, at) => at < valuesStep && one.kind === 'put' && one.customerId === id,
            );
            const values =
              put === -1 || removedAfter(put, id)
                ? {}
                : { note: { value: `${put}`, version: expect.any(Number) } };
            expect(await valuesOf(copy.store, id)).toEqual(values);
            for (const type of AGGREGATES) {
              const appends = steps.flatMap((made, at) =>
                made.kind === 'append' && made.customerId === id && made.aggregateType === type
                  ? { made, at }
                  : [],
              );
              const living = appends.filter(({ at }) => !removedAfter(at, id, type)).map(({ at }) => at);
              const inTime = living.filter((at) => at <= untilStep);
              const found = await stepsIn(copy, id, type);
              // A truncated stream ends where the chain has its events or a state.
              expect(found).toEqual(type === 'whole' ? inTime : living.slice(0, found.length));
              reached.add(`${type} ${Math.sign(found.length - inTime.length)}`);
              for (const { made, at } of appends) await append(copy, made, at);
              const retried = await stepsIn(copy, id, type);
              // The id of an append that no backup has seen may be taken for one of the customer's other stream.
              const mayBeKept = (at: number) => type === 'short' && unseen.has(at) && hasStream(id, 'whole');
              expect(retried).toEqual(living.filter((at) => retried.includes(at) || !mayBeKept(at)));
            }
          }
        } finally {
          await Promise.all([source.close(), copy.close()]);
        }
      },
    ),
    { numRuns: times(6, 200) },
  );
  expect([...reached]).toEqual(expect.arrayContaining(['whole 0', 'short 0', 'short 1']));
});
