import { expect, test } from 'vitest';
import { accountModel, anAccountAppend } from '../support/account-model.js';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { STAYING } from './support/customers.js';
import type { StoryNode } from './support/story-node.js';

/** Both are in the first partition. */
const [SLOW, QUICK] = STAYING as [string, string];

test('an owner that has lost its partition and got it back checks a reserved key again', async () => {
  const cluster = new Cluster({ model: accountModel, settings: { partitions: 2 } });
  const [owner, successor, other] = await cluster.start('a', 'b', 'c');
  const lead = (partition: number, { id, node }: StoryNode) =>
    cluster.run(node.admin.transferLeader(partition, id, anyCall));
  const take = ({ node }: StoryNode, customerId: string, email: string) =>
    node.store.append(anAccountAppend(customerId, 'emails', [email]), anyCall);
  await lead(0, owner);
  await lead(1, other);
  await cluster.run(take(owner, SLOW, 'first@example.com'));

  // The owner has reserved the key and searched its own partition. Only the other partition's answer is missing.
  const search = cluster.network.hold(
    ({ from, request }) =>
      from === owner.id && request?.kind === 'customer_call' && request.method === 'KeyHolders',
  );
  const slow = take(owner, SLOW, 'shared@example.com').catch((error: unknown) => error);
  await cluster.until('the owner asks the other partition', () => search.hasCaught);
  search.disarm();

  // The owner leads nothing now, so nobody asks for its reservations.
  await lead(0, successor);
  await cluster.run(take(successor, QUICK, 'shared@example.com'));
  await lead(0, owner);
  search.end();

  expect(await cluster.run(slow)).toMatchObject({ code: expect.toBeOneOf(['KEY_TAKEN', 'UNAVAILABLE']) });
  await expect(cluster.run(take(owner, SLOW, 'shared@example.com'))).rejects.toMatchObject({
    code: 'KEY_TAKEN',
    details: { holder: QUICK },
  });
});
