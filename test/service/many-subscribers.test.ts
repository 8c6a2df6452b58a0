import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import { countingScheduler } from '../support/counting-scheduler.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { PerTurn } from '../support/per-turn.js';
import { anAppend, anOrder, aSubscription } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';

const SUBSCRIBER_COUNT = 200;

it('one commit reaches many subscribers over several turns', async () => {
  const clock = { ...systemClock, scheduler: countingScheduler(1) };
  const node = await openTestNode({ clock, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const served = new PerTurn();
  let caughtUpCount = 0;
  const subscribers = Array.from({ length: SUBSCRIBER_COUNT }, async () => {
    for await (const { events, caughtUp } of node.store.subscribe(aSubscription(), anyCall)) {
      if (caughtUp) caughtUpCount++;
      if (events.length > 0) return served.count();
    }
  });
  await waitUntil(() => caughtUpCount === SUBSCRIBER_COUNT, 'all have caught up');
  await node.store.append(anAppend('ada', [anOrder('tea')]), anyCall);
  await Promise.all(subscribers);
  expect(served.total).toBe(SUBSCRIBER_COUNT);
  expect(served.most).toBeLessThan(SUBSCRIBER_COUNT / 4);
});
