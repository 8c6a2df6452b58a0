import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CallContext } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { createModel, defineAggregate, enrich, z } from '../../src/core/model/index.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, stateOf } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { openNode } from './engine.js';

const NOTES = { aggregateType: 'notes' };

/** The rule calls `ask` for each note. @param add is a stage that takes `concurrency` events at a time */
async function open(
  ask: (note: string) => unknown,
  add?: (event: { customerId: string }) => Promise<undefined>,
  concurrency = 1,
) {
  const notes = defineAggregate({
    type: 'notes',
    stateVersion: 1,
    initial: { all: [] as string[] },
    events: {
      noted: {
        schema: z.strictObject({ note: z.string() }),
        allow(_, { data }) {
          ask(data.note);
          return true;
        },
        fold: ({ all }, { data }) => ({ all: [...all, data.note] }),
      },
    },
  });
  const stages = add && [enrich({ name: 'slow', of: notes, concurrency, timeoutMs: 30_000, add })];
  const node = await openNode({ model: createModel([notes], [], stages) });
  onTestFinished(() => node.close());
  return {
    note: async (customerId: string, note: string, context: Partial<CallContext> = {}) =>
      await node.store
        .append(anAppend(customerId, [anEvent('noted', { note })], NOTES), { ...anyCall, ...context })
        .then(
          () => 'stored',
          ({ code }: RingfoldError) => code,
        ),
    stored: async (customerId: string) => (await stateOf(node.store, customerId, NOTES)).state?.all,
  };
}

it("a cancelled write leaves its customer's queue before its turn, and no rule is asked about it", async () => {
  const steps: string[] = [];
  const { note, stored } = await open((text) => steps.push(text));
  const caller = new AbortController();
  const writes = [
    note('ada', 'first'),
    note('ada', 'second'),
    note('ada', 'cancelled', { signal: caller.signal }).then((code) => steps.push(code)),
    note('ada', 'last'),
  ];
  caller.abort();
  await Promise.all(writes);
  expect([...new Set(steps)].filter((step) => step !== 'first')).toEqual(['CANCELLED', 'second', 'last']);
  expect(await stored('ada')).toEqual(['first', 'second', 'last']);
});

it('a write that waits for a busy stage fails at its deadline, and is not stored', async () => {
  const seen: string[] = [];
  const answer = Promise.withResolvers<undefined>();
  const add = ({ customerId }: { customerId: string }) => {
    seen.push(customerId);
    return answer.promise;
  };
  const { note, stored } = await open(() => 0, add);
  const first = note('ada', 'first');
  await waitUntil(() => seen.length === 1, 'the stage is busy');
  expect(await note('bob', 'late', { deadlineMs: systemClock.monotonicMs() + 20 })).toBe('DEADLINE_EXCEEDED');

  answer.resolve(undefined);
  expect([await first, seen, await stored('bob')]).toEqual(['stored', ['ada'], undefined]);
});

it('a write that has passed the stages leaves the queue behind a slow one when it is cancelled', async () => {
  let seenCount = 0;
  const answer = Promise.withResolvers<undefined>();
  const add = async () => (++seenCount === 1 ? await answer.promise : undefined);
  const { note, stored } = await open(() => 0, add, 2);
  const caller = new AbortController();
  const first = note('ada', 'first');
  const cancelled = note('ada', 'cancelled', { signal: caller.signal });
  const last = note('ada', 'last');
  await waitUntil(() => seenCount === 3, 'the later writes have passed');
  caller.abort();
  expect(await cancelled).toBe('CANCELLED');

  answer.resolve(undefined);
  expect([await first, await last, await stored('ada')]).toEqual(['stored', 'stored', ['first', 'last']]);
});
