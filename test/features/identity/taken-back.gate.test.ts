/** `identify` takes back a new customer if a removal overtakes it. Nobody has asked to erase that customer's data. */
import { expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { Calls } from '../../../src/api/calls.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { IDENTITY_AGGREGATE } from '../../../src/core/reserved-names.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../../src/features/reserved-aggregates.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { anyCall } from '../../support/open-node.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { anIdentify } from '../../support/people.js';
import { runAt } from '../../support/real-node.js';
import { seededRandom } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith } from '../../support/unpacked-backups.js';

const PHONE = '+4915112345678';

async function startNode() {
  const opened: RingfoldNode[] = [];
  onNodeOpened((node) => void opened.push(node));
  const running = await BackedUpNode.start();
  const { ownCalls, readCustomer } = opened[0]!;
  const { client } = running;

  /** Identifies a new customer with Ada's phone number, and removes Ada as soon as the customer is begun. */
  const identifyOvertaken = async (ids: Record<string, string>, remove = ownCalls.remove) => {
    await client.identify({ customerId: 'ada', phone: PHONE });
    const append: Calls['append'] = async (change, context) => {
      const result = await ownCalls.append(change, context);
      if (change.events[0]?.type === 'began') await client.persons.remove((await client.person('ada'))!);
      return result;
    };
    const environment = {
      calls: { ...ownCalls, append, remove },
      model: withReservedAggregates(builtInModel),
      clock: systemClock,
      random: seededRandom,
    };
    const request = anIdentify({ ...ids, phone: PHONE }, { isPassive: true });
    return await new NodePeople({ ...environment, readCustomer }).identify(request, anyCall);
  };
  return Object.assign(running, { ownCalls, identifyOvertaken });
}

it("leaves the customer in the origin's backups, and lets an import bring its values", async () => {
  await using origin = await BackedUpNode.start();
  await using successor = await startNode();
  const repository = await temporaryDirectory();
  await successor.must('restore', (await origin.backUp(repository)).directory);
  await origin.client.append('bob', { type: 'tagged', data: { tag: 'tag of bob' } });
  await origin.client.values.put('bob', 'points', 5);
  await origin.backUp(repository);

  expect(await successor.identifyOvertaken({ customerId: 'bob' })).toMatchObject({ status: 'suppressed' });

  await successor.backUp(repository, '--successor-of', origin.id, '--scrub-after', '0s');
  expect(await filesWith(repository, 'tag of bob')).toHaveLength(1);
  await runAt(successor.node, ['import', '-'], { stdin: (await origin.must('export')).stdout });
  expect(await successor.client.values.get('bob', 'points')).toMatchObject({ value: 5 });
});

it("erases the customer's claim although the answer to the removal is lost", async () => {
  await using running = await startNode();
  const remove: Calls['remove'] = async (request, context) => {
    const result = await running.ownCalls.remove(request, context);
    if (request.aggregateType === IDENTITY_AGGREGATE) throw new RingfoldError('UNAVAILABLE', 'no answer');
    return result;
  };
  await expect(running.identifyOvertaken({ email: 'ben@example.com' }, remove)).rejects.toThrow('no answer');
  expect((await running.must('export')).stdout).not.toContain('"claimed"');
});
