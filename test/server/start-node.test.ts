import { describe, expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { customer, defineAggregate, defineIndex, z } from '../../src/core/model/index.js';
import { startNode } from '../../src/embedded.js';

const IN_MEMORY = { ephemeral: true, listen: '127.0.0.1:0', partitions: 1, logLevel: 'error' } as const;
const byName = defineIndex({
  name: 'by-name',
  version: 1,
  of: customer,
  keys: (state) => [state.profile.name],
});
const cart = defineAggregate({
  type: 'cart',
  stateVersion: 1,
  initial: {},
  events: { emptied: { schema: z.strictObject({}), fold: (state) => state } },
});

describe('definitions for startNode', () => {
  it('go into `aggregates`, and the node names its aggregates', async () => {
    await using node = await startNode({ ...IN_MEMORY, aggregates: [cart, byName] });
    await using client = connect(node.address);
    expect(node.aggregateTypes).toEqual(['customer', 'activity', 'cart']);
    await client.append('ada', { type: 'registered', data: { name: 'Ada' } });
    await expect.poll(() => client.find('by-name', 'Ada').toArray()).toMatchObject([{ customerId: 'ada' }]);
  });

  it('include a unique index, which refuses a taken key', async () => {
    const login = defineIndex({
      name: 'login',
      version: 1,
      of: customer,
      unique: true,
      keys: ({ profile }) => [profile.email],
    });
    await using node = await startNode({ ...IN_MEMORY, aggregates: [login] });
    await using client = connect(node.address);
    const registered = { type: 'registered', data: { email: 'ada@example.com' } };
    await client.append('ada', registered);
    await expect(client.append('eve', registered)).rejects.toMatchObject({
      code: 'KEY_TAKEN',
      details: { index: 'login', holder: 'ada' },
    });
  });

  it.each(['indexes', 'projections', 'model'])(
    'in `%s` get an error that says where they go',
    async (name) => {
      await expect(startNode({ ...IN_MEMORY, [name]: [byName] })).rejects.toMatchObject({
        code: 'INVALID_CONFIGURATION',
        message: expect.stringContaining(`from '${name}' to 'aggregates'`),
      });
    },
  );
});
