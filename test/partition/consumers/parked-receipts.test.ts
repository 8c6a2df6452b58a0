import { expect, it } from 'vitest';
import { customerHash } from '../../../src/core/hash.js';
import { customerModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { ConsumedNode, done, MAIL } from '../../support/consumed-node.js';
import { anyCall } from '../../support/open-node.js';
import { anEvent, aWrite } from '../../support/store-requests.js';

const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: 0,
  events: { received: { schema: z.unknown(), allow: () => 'locked', fold: () => 1 } },
});

it('a receipt names the parked write of a running consumer that also follows a reserved aggregate', async () => {
  const mail = await ConsumedNode.open({ model: customerModel.withAggregates([wallet]) });
  const aggregateTypes = ['customer', '$segments'];
  mail.request = { consumer: { ...MAIL, aggregateTypes, eventTypes: ['entered', 'order-placed'] } };
  const events = [anEvent('received', {})];
  const credit = aWrite('bob', [], {
    streams: [{ aggregateType: 'wallet', expected: { kind: 'any' }, events }],
  });
  await mail.handle('ana', done({ writes: [credit] }));
  await expect.poll(mail.view).toMatchObject({ parkedCount: 1 });

  const request = { customerHashes: [customerHash('', 'bob')], waitMs: 0 };
  expect(await mail.node.store.awaitErasure(request, anyCall)).toMatchObject({
    nodes: [{ obstacle: expect.stringContaining('consumers skip mail') }],
  });
});
