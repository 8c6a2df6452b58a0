import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CheckpointFile } from '../../../src/tools/tail/checkpoint-file.js';
import { CheckpointSaver } from '../../../src/tools/tail/checkpoint-saver.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** A consumer of which a test says how far it is. */
async function saver() {
  const path = join(await temporaryDirectory(), 'c');
  const subscription = { checkpoint: '' };
  const delivery = { handedOver: 0, doneCount: 0, hand: async () => {}, settle: async () => {} };
  const done = async () => delivery.doneCount;
  const kept = new CheckpointSaver(
    new CheckpointFile(path),
    subscription,
    {
      ...delivery,
      done,
      get handedOver() {
        return delivery.handedOver;
      },
    },
    () => undefined,
  );
  const hand = (checkpoint: string) => {
    subscription.checkpoint = checkpoint;
    kept.taking();
    delivery.handedOver++;
    kept.handedOver({ checkpoint });
  };
  return { kept, subscription, delivery, hand, saved: () => readFile(path, 'utf8').catch(() => 'nothing') };
}

describe('a kept checkpoint', () => {
  it('is that of the last item that is done, whatever was handed over since', async () => {
    const { kept, delivery, hand, saved } = await saver();
    for (const checkpoint of ['one', 'two', 'three']) hand(checkpoint);
    delivery.doneCount = 2;
    await kept.close();
    expect(await saved()).toBe('two\n');
  });

  it('is that of the subscription when all is done and only others passed since', async () => {
    const { kept, delivery, hand, subscription, saved } = await saver();
    hand('one');
    subscription.checkpoint = 'later';
    delivery.doneCount = 1;
    await kept.close();
    expect(await saved()).toBe('later\n');
  });

  it('leaves out an item that the subscription has given and nobody has taken', async () => {
    const { kept, delivery, hand, subscription, saved } = await saver();
    hand('one');
    subscription.checkpoint = 'two';
    kept.taking();
    delivery.doneCount = 1;
    await kept.close();
    expect(await saved()).toBe('one\n');
  });

  it('is not written while nothing is done', async () => {
    const { kept, hand, saved } = await saver();
    hand('one');
    await kept.close();
    expect(await saved()).toBe('nothing');
  });
});
