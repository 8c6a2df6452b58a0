import { expect, it } from 'vitest';
import { ConsumedNode, done, nameOf } from '../../support/consumed-node.js';

it('a backup waits until the position has passed the events that were just handled', async () => {
  const consumed = await ConsumedNode.open({ settings: { partitions: 1 } });
  await consumed.handle('ana', done());
  const hold = consumed.node.partitions[0]!.consumers.holdOutboxes(1000);
  await hold.positionsSaved;
  hold.release();

  await consumed.restart({ settings: { partitions: 1 } });
  await consumed.append('ana');
  expect((await consumed.take(1)).map(nameOf)).toEqual(['ana 1']);
});

it('a backup has the events that were handled while an earlier one holds up the position', async () => {
  const consumed = await ConsumedNode.open();
  for (const customerId of ['ana', 'ben', 'ben', 'ben']) await consumed.append(customerId);
  const [, first] = await consumed.take(2);
  await consumed.finish([first!], done());
  await consumed.finish(await consumed.take(1), done());
  const hold = consumed.node.partitions[0]!.consumers.holdOutboxes(1000);
  await hold.positionsSaved;
  hold.release();

  await consumed.restart();
  expect((await consumed.take(2)).map(nameOf).toSorted()).toEqual(['ana 0', 'ben 2']);
});
