import { expect, test } from 'vitest';
import { GROUP, hasNoReplica, moveReplica, startWithLearner } from './support/steps.js';

test('a learner that asked about its removal before that was committed asks again', async () => {
  const { cluster, leader, learner } = await startWithLearner();

  // The leader announces the removal while its own disk still has to commit it.
  const { slot } = leader.disk.placeOf(GROUP);
  const removal = leader.disk.holdWrites(({ puts }) =>
    puts.some((row) => row.kind === 'configuration' && row.slot === slot),
  );
  const questions = cluster.network.watch(
    ({ from, group, message }) => from === learner.id && group === GROUP && message?.kind === 'vote_request',
  );
  const move = moveReplica(leader, { from: learner, to: leader });
  await cluster.until('the learner asks whether it was removed', () => questions.length > 0);
  await cluster.until('the leader writes the removal', () => removal.hasCaught);
  expect(await cluster.run(hasNoReplica(learner))).toBe(false);

  // Another announcement would prompt another question, but none arrives.
  cluster.network.drop(({ to, leaderUpdate }) => to === learner.id && leaderUpdate !== undefined);
  removal.end();
  await cluster.run(move);
  await cluster.eventually('the learner has left', () => hasNoReplica(learner));
  expect(questions.length).toBeGreaterThan(1);
});
