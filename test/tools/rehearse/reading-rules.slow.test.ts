import { describe, expect, it } from 'vitest';
import type { Client } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { waitUntil } from '../../support/wait-until.js';
import { nodeWith } from './own-model.js';

/** A history has the stream `door` before `pass`, and `visits` after it. */
const RUNNING = `
export const pass = defineAggregate({
  type: 'pass', stateVersion: 1, initial: { level: 0 },
  events: { set: { schema: z.int(), fold: (_, { data }) => ({ level: data }) } },
});
const reader = (type) => defineAggregate({
  type, stateVersion: 1, initial: { count: 0 }, reads: { pass },
  events: {
    entered: {
      schema: z.null(),
      allow: ({ count }, _, { pass }) => pass.level >= 1 || \`level \${pass.level} after \${count}\`,
      fold: ({ count }) => ({ count: count + 1 }),
    },
  },
});
export const door = reader('door');
export const visits = reader('visits');
`;
const STRICTER = RUNNING.replace('>= 1', '>= 2');
const ENTERED = { type: 'entered', data: null };

/** A number sets the pass's level, and a name enters. Each append gets a millisecond of its own. */
async function play(client: Client, customerId: string, steps: (number | string)[]) {
  for (const step of steps) {
    if (typeof step === 'string') await client.append(customerId, ENTERED, { aggregate: step });
    else await client.append(customerId, { type: 'set', data: step }, { aggregate: 'pass' });
    const appendedByMs = Date.now();
    await waitUntil(() => Date.now() > appendedByMs + 1, 'a later millisecond');
  }
}

describe('`rehearse` tries a rule with `reads`', () => {
  it('on the states at the time of each event', async () => {
    const { client, totals } = await nodeWith(RUNNING);
    await play(client, 'ada', [2, 'door', 1, 'door', 'visits', 2, 'visits', 0]);
    await play(client, 'bob', [3, 'door', 'visits', 0]);
    expect(await totals(RUNNING)).toMatchObject({ warnings: 0, exitCode: 0 });
    const refused = (aggregate: string, revision: number) => ({
      aggregate,
      cause: 'rule',
      count: 1,
      latest: { customerId: 'ada', revision, reason: expect.stringContaining(`level 1 after ${revision}`) },
    });
    expect(await totals(STRICTER)).toMatchObject({
      refusedAppends: [refused('door', 1), refused('visits', 0)],
      unchecked: [],
      exitCode: 9,
    });
  });

  it('on the states that the new model folds', async () => {
    const { client, totals } = await nodeWith(RUNNING);
    await play(client, 'ada', [1, 'door']);
    const renamed = RUNNING.replaceAll('{ level:', '{ rank:');
    expect((await totals(renamed)).refusedAppends).toMatchObject([{ aggregate: 'door', count: 1 }]);
  });

  it('in either order, where one write has both streams', async () => {
    const { client, totals } = await nodeWith(RUNNING);
    const set = (level: number) => ({ aggregate: 'pass', events: [{ type: 'set', data: level }] });
    const enter = { aggregate: 'door', events: [ENTERED] };
    await client.write('ada', { appends: [set(1), enter] });
    await play(client, 'bob', [1]);
    await client.write('bob', { appends: [enter, set(0)] });
    expect(await totals(RUNNING)).toMatchObject({ warnings: 0 });
    expect((await totals(STRICTER)).refusedAppends).toMatchObject([{ count: 2 }]);
  });

  it('only after a removal of the stream that it reads', async () => {
    const { client, totals } = await nodeWith(RUNNING);
    await play(client, 'ada', [2, 'door']);
    await client.remove('ada', { aggregate: 'pass' });
    expect(await totals(RUNNING)).toMatchObject({
      refusedAppends: [],
      unchecked: [{ what: "the rule of event 'entered' of 'door'" }],
    });
    await play(client, 'ada', [1, 'door']);
    expect(await totals(RUNNING)).toMatchObject({ warnings: 0 });
    expect((await totals(STRICTER)).refusedAppends).toMatchObject([{ count: 1, latest: { revision: 1 } }]);
  });

  it('only after the truncated events of the stream that it reads', async () => {
    const retaining = (model: string) => model.replace("'pass',", "'pass', retain: { maxCount: 2 },");
    const { client, totals } = await nodeWith(retaining(RUNNING));
    await play(client, 'ada', [2, 'door', ...Array<number>(32).fill(0)]);
    const firstRevision = async () => (await collect(client.read('ada', { aggregate: 'pass' })))[0]!.revision;
    await waitUntil(async () => (await firstRevision()) > 0, 'the truncation');
    await play(client, 'ada', [1, 'door']);
    expect(await totals(retaining(RUNNING))).toMatchObject({ warnings: 0 });
    expect((await totals(retaining(STRICTER))).refusedAppends).toMatchObject([{ count: 1 }]);
  });
});
