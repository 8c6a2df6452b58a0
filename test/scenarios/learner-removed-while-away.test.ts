import { expect, test } from 'vitest';
import { GROUP, hasNoReplica, moveReplica, startWithLearner } from './support/steps.js';

test('a learner that comes back during its removal asks until it is answered', async () => {
  const { cluster, leader, learner } = await startWithLearner();

  // The learner is away when its removal begins, and no announcement of the leader reaches it.
  learner.crash();
  cluster.network.drop(({ to, leaderUpdate }) => to === learner.id && leaderUpdate !== undefined);
  const { slot } = leader.disk.placeOf(GROUP);
  const removal = leader.disk.holdWrites(({ puts }) =>
    puts.some((row) => row.kind === 'configuration' && row.slot === slot),
  );
  const move = moveReplica(leader, { from: learner, to: leader });
  await cluster.until('the leader writes the removal', () => removal.hasCaught);

  // It comes back and asks before the removal is committed.
  const questions = cluster.network.watch(
    ({ from, group, message }) => from === learner.id && group === GROUP && message?.kind === 'vote_request',
  );
  await cluster.run(learner.start());
  await cluster.until('the learner asks whether it was removed', () => questions.length > 0);
  expect(await cluster.run(hasNoReplica(learner))).toBe(false);

  removal.end();
  await cluster.run(move);
  await cluster.eventually('the learner has left', () => hasNoReplica(learner));
  expect(questions.length).toBeGreaterThan(1);
});
