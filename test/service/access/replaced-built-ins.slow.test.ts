import { expect, it, onTestFinished } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';

const DATA = { email: 'ana@example.com', plan: 'pro' };
const METADATA = { ip: '203.0.113.7' };

/** Stores an event in a user's aggregate, and returns what a masked account sees of it. */
async function maskedView(type: string, masks: { mask?: string[] } = {}) {
  const schema = z.strictObject({ email: z.string(), plan: z.string() });
  const own = defineAggregate({
    type,
    stateVersion: 1,
    initial: { email: '', plan: '' },
    ...masks,
    events: { identify: { schema, ...masks, fold: (_, { data }) => data } },
  });
  const { root, clientWith, grant, stop } = await startGuardedNode({ aggregates: [own] });
  onTestFinished(stop);
  const options = { aggregate: type };
  await root.append('ana', { type: 'identify', data: DATA, metadata: METADATA }, options);
  expect(await root.get('ana', options)).toMatchObject({ state: DATA });
  const analyst = clientWith(await grant('analyst', { read: ['*'], masked: true }));
  const [event] = await collect(analyst.read('ana', options));
  const { state } = Object(await analyst.get('ana', options));
  return { state, data: event!.data, ip: Object(event!.metadata).ip };
}

it.each(['activity', 'customer'])(
  'a replaced %s without a mask shows masked accounts nothing',
  async (type) => {
    expect(await maskedView(type)).toEqual({ state: {}, data: {} });
  },
);

it('a replacement with a mask hides only what it names', async () => {
  const rest = { plan: 'pro' };
  expect(await maskedView('activity', { mask: ['email'] })).toEqual({ state: rest, data: rest });
});

it('another aggregate without a mask hides nothing', async () => {
  expect(await maskedView('plan')).toEqual({ state: DATA, data: DATA, ...METADATA });
});
