// `identify` takes back the customers that it has begun if a removal overtakes it. Other calls may use them by then.
import { expect, test } from 'vitest';
import type { Calls } from '../../src/api/calls.js';
import { IDENTITY_AGGREGATE } from '../../src/core/reserved-names.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import type { IdentifyRequest } from '../../src/core/shop/people.js';
import { NodePeople } from '../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../src/features/reserved-aggregates.js';
import { Prng } from '../../src/lib/numbers/prng.js';
import { anyCall } from '../support/open-node.js';
import { anIdentify, peopleOf } from '../support/people.js';
import { trackerOn } from '../support/tracker.js';
import { Cluster } from './support/cluster.js';
import type { StoryNode } from './support/story-node.js';

const BROWSER_KEY = { name: 'web', isBrowser: true, key: '', digest: '', rate: 1000, createdAtMs: 0 };
const LOGIN = anIdentify({ customerId: 'ada', anonymous: 'phone' }, { isPassive: true });
const VIEW = { messageId: 'view', anonymousId: 'phone' };

/**
 * Starts an `identify`, and holds it when it has begun its first customer. The result lets it go on to its end.
 * @param beforeRemoval runs when `identify` has decided to take a customer back
 */
async function holdIdentify(
  cluster: Cluster,
  { node, clock }: StoryNode,
  request: IdentifyRequest,
  beforeRemoval?: () => Promise<unknown>,
) {
  let release: (() => void) | undefined;
  const append: Calls['append'] = async (change, context) => {
    const result = await node.ownCalls.append(change, context);
    if (release === undefined && change.events[0]?.type === 'began')
      await new Promise<void>((resolve) => {
        release = resolve;
      });
    return result;
  };
  const remove: Calls['remove'] = async (removal, context) => {
    if (removal.aggregateType === IDENTITY_AGGREGATE) await beforeRemoval?.();
    return await node.ownCalls.remove(removal, context);
  };
  const model = withReservedAggregates(builtInModel);
  const environment = {
    calls: { ...node.ownCalls, append, remove },
    readCustomer: node.readCustomer,
    model,
    clock,
    random: Prng.seeded(1),
  };
  const identified = new NodePeople(environment).identify(request, anyCall);
  await cluster.until('identify has begun a customer', () => release !== undefined);
  return () => {
    release!();
    return cluster.run(identified);
  };
}

test('a device keeps the page view that was stored meanwhile, once', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { identify, person, removePerson } = peopleOf(() => a.node.store);
  const tracker = trackerOn(a.node, { clock: a.clock });
  const view = { ...VIEW, timestamp: new Date(a.clock.nowMs()).toISOString() };
  await cluster.run(identify({ customerId: 'ada' }));

  const finish = await holdIdentify(cluster, a, LOGIN);
  await cluster.run(tracker.track(BROWSER_KEY, 'page', view));
  const before = await cluster.run(person({ anonymous: 'phone' }, 'activity'));
  expect(before.state).toMatchObject({ events: 1 });
  await cluster.run(removePerson('ada'));
  expect(await finish()).toMatchObject({ status: 'suppressed' });

  // The first tracker would remember the device's customer.
  await cluster.run(trackerOn(a.node, { clock: a.clock }).track(BROWSER_KEY, 'page', view));
  expect(await cluster.run(person({ anonymous: 'phone' }, 'activity'))).toEqual(before);
});

test('a device keeps the page view that is stored after identify has found it without events', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { identify, person, removePerson } = peopleOf(() => a.node.store);
  const tracker = trackerOn(a.node, { clock: a.clock });
  await cluster.run(identify({ customerId: 'ada' }));

  const finish = await holdIdentify(cluster, a, LOGIN, () => tracker.track(BROWSER_KEY, 'page', VIEW));
  await cluster.run(removePerson('ada'));
  expect(await finish()).toMatchObject({ status: 'suppressed' });

  expect(await cluster.run(person({ anonymous: 'phone' }, 'activity'))).toMatchObject({
    state: { events: 1 },
  });
});

test('a page view whose customer was taken back before the write goes to a new customer of the device', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { identify, person, removePerson } = peopleOf(() => a.node.store);
  await cluster.run(identify({ customerId: 'ada' }));
  const finish = await holdIdentify(cluster, a, LOGIN);

  let release: (() => void) | undefined;
  const append: Calls['append'] = async (change, context) => {
    if (release === undefined)
      await new Promise<void>((resolve) => {
        release = resolve;
      });
    return await a.node.store.append(change, context);
  };
  const tracker = trackerOn(a.node, { clock: a.clock, store: { ...a.node.store, append } });
  const tracked = tracker.track(BROWSER_KEY, 'page', VIEW);
  await cluster.until('the page view is identified', () => release !== undefined);
  await cluster.run(removePerson('ada'));
  expect(await finish()).toMatchObject({ status: 'suppressed' });
  release!();
  await cluster.run(tracked);

  expect(await cluster.run(person({ anonymous: 'phone' }, 'activity'))).toMatchObject({
    state: { events: 1 },
  });
});

test("a new customer keeps the link that was made meanwhile, if it only shares a removed person's device", async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { identify, link, person, removePerson } = peopleOf(() => a.node.store);
  await cluster.run(identify({ customerId: 'ada', anonymous: 'kiosk' }));
  await cluster.run(identify({ customerId: 'bob-at-work' }));

  const login = anIdentify({ customerId: 'bob', anonymous: 'kiosk' }, { isPassive: true });
  const finish = await holdIdentify(cluster, a, login);
  expect(await cluster.run(link('bob', 'bob-at-work'))).toMatchObject({ isChanged: true });
  await cluster.run(removePerson('ada'));
  expect(await finish()).toMatchObject({ customerId: 'bob', linked: [] });

  expect((await cluster.run(person('bob'))).ids).toEqual(['bob', 'bob-at-work']);
});
