import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { defineAggregate, given, z } from '../../../src/core/model/index.js';
import { startRealNode } from '../../support/real-node.js';

/** Its state is every event as the fold saw it, without the times that a node's clock sets. */
const witness = defineAggregate({
  type: 'witness',
  stateVersion: 1,
  initial: [] as unknown[],
  events: {
    seen: {
      version: 2,
      schema: z.object({ tags: z.string().transform((text) => text.split(',')), n: z.number().default(-0) }),
      upcast: { 1: (tag: string) => ({ tags: tag }) },
      fold: (state, event) => [...state, withoutClock(event)],
    },
    '*': { fold: (state, event) => [...state, withoutClock(event)] },
  },
});

function withoutClock(event: { isTimeGiven?: boolean; occurredAtMs: number }): object {
  return { ...event, recordedAtMs: undefined, occurredAtMs: event.isTimeGiven ? event.occurredAtMs : null };
}

it('given() arrives at the state and the refusal of a node', async () => {
  const node = await startRealNode({ aggregates: [witness] });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const events = [
    { type: 'seen', data: { tags: 'a,b', dropped: true }, metadata: { by: 'web', gone: undefined } },
    { type: 'seen', version: 1, data: 'c', occurredAt: '2025-03-01T10:00:00+02:00' },
    { type: 'Page Viewed', version: 4, data: { zero: -0, gone: undefined }, occurredAt: new Date(5) },
  ];
  await client.append('customer', events, { aggregate: 'witness' });
  const found = await client.for(witness).get('customer');
  given(witness)
    .when(events)
    .then(found.status === 'found' ? found.state : []);

  const bad = { type: 'seen', data: { tags: 1 } };
  const refusal = await client.append('customer', bad, { aggregate: 'witness' }).catch((error) => error);
  expect(refusal.code).toBe('INVALID_EVENT');
  given(witness).when(bad).thenRefused(refusal.message);
});

it.each([
  ['asserts', '() => outcome().thenHas({ tags: ["vip"] })', 0],
  ['forgets the assertion', '() => { outcome(); }', 1],
  ['returns the outcome', '() => outcome()', 1],
  ['awaits the outcome', 'async () => { await outcome(); }', 1],
])('under node:test, a test that %s: %s exits with %i', (_, body, status) => {
  const program = `
    import { test } from 'node:test';
    import { customer, given } from 'ringfold/model';
    const outcome = () => given(customer).when({ type: 'tagged', data: { tag: 'vip' } });
    test('tags', ${body});`;
  const result = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect(result.status, result.stdout).toBe(status);
  expect(result.stdout.includes('this test checks nothing')).toBe(status === 1);
});
