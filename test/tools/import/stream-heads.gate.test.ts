/** An import learns each stream's head before it writes there. With the right to read, that runs no model code. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { defineAggregate, enrich, z } from '../../../src/core/model/index.js';
import { run } from '../../support/command-line.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { lossyProxy } from '../../support/lossy-proxy.js';

const fold = vi.fn(({ count }: { count: number }) => ({ count: count + 1 }));
const add = vi.fn(async () => ({}));
const visits = defineAggregate({
  type: 'visits',
  stateVersion: 1,
  initial: { count: 0 },
  events: { visited: { schema: z.object({}), fold } },
});
const VISIT = { type: 'visited', data: {} };

let guarded: GuardedNode;
beforeAll(async () => {
  guarded = await startGuardedNode({
    aggregates: [visits],
    intake: [enrich({ name: 'place', of: visits, add })],
  });
});
afterAll(() => guarded.stop());

it.each([
  ['reader', { read: ['visits'] }],
  ['masked', { read: ['visits'], masked: true }],
])('folds no stored event and enriches each new one once, as %s', async (name, rights) => {
  const token = await guarded.grant(name, { append: ['visits'], links: true, ...rights });
  await guarded.root.append(name, VISIT, { aggregate: 'visits' });
  const { address } = await lossyProxy(guarded.node.address);
  fold.mockClear();
  add.mockClear();
  const lines = [name, `${name}-new`].map((customerId) =>
    JSON.stringify({ customerId, aggregate: 'visits', ...VISIT }),
  );
  const { stdout } = await run(['import', '-', '--json'], {
    stdin: lines.join('\n'),
    connect: () => connect({ address, token, discover: false }),
  });
  expect(JSON.parse(stdout)).toMatchObject({ events: 2, repeatedEvents: 0 });
  expect(fold).not.toHaveBeenCalled();
  expect(add).toHaveBeenCalledTimes(2);
});
