import { expect, it } from 'vitest';
import { ConsumedNode, done, nameOf } from '../support/consumed-node.js';

it('a backup waits until the position has passed the events that were just handled', async () => {
  const consumed = await ConsumedNode.open({ settings: { partitions: 1 } });
  await consumed.handle('ana', done());
  const hold = consumed.node.partitions[0]!.holdOutboxes(1000);
  await hold.positionsSaved;
  hold.release();

  await consumed.restart({ settings: { partitions: 1 } });
  await consumed.append('ana');
  expect((await consumed.take(1)).map(nameOf)).toEqual(['ana 1']);
});
