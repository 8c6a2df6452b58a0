import { expect, test } from 'vitest';
import type { Calls } from '../../src/api/calls.js';
import { RingfoldError } from '../../src/core/errors.js';
import { customerModel } from '../../src/core/model/index.js';
import { NodePeople } from '../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../src/features/reserved-aggregates.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { anyCall } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { Cluster } from './support/cluster.js';

test('a device that has kept the half of an ended link does not join two accounts', async () => {
  const cluster = new Cluster();
  const [{ node, clock }] = await cluster.start('a');
  const { identify, link, person } = peopleOf(() => node.store);
  const { linked } = await cluster.run(identify({ customerId: 'ada', anonymous: 'kiosk' }));
  await cluster.run(identify({ customerId: 'bob' }));
  const deviceId = linked[0]!;

  // The unlink fails after its first write. The new link waits before its first write.
  let release: (() => void) | undefined;
  const append: Calls['append'] = async (change, context) => {
    const { type } = change.events[0]!;
    if (type === 'unlinked' && change.customerId === deviceId)
      throw new RingfoldError('UNAVAILABLE', 'the node has died');
    if (type === 'linked' && release === undefined)
      await new Promise<void>((resolve) => {
        release = resolve;
      });
    return await node.ownCalls.append(change, context);
  };
  const model = withReservedAggregates(customerModel);
  const environment = {
    calls: { ...node.ownCalls, append },
    readCustomer: node.readCustomer,
    model,
    clock,
    random: Prng.seeded(1),
  };
  const people = new NodePeople(environment);
  const pair = { customerId: 'ada', otherId: deviceId, evidence: '' };
  await expect(cluster.run(people.unlink(pair, anyCall))).rejects.toThrow('the node has died');

  const relink = people.link(pair, anyCall).catch((error: unknown) => error);
  await cluster.until('the new link has found the device free', () => release !== undefined);
  expect(await cluster.run(link('bob', deviceId))).toMatchObject({ isChanged: true });
  release!();

  expect(await cluster.run(relink)).toMatchObject({ details: { reason: 'shared-device' } });
  expect((await cluster.run(person(deviceId))).ids).toEqual([deviceId, 'bob']);
});
