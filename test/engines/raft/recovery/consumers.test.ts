import { expect, it } from 'vitest';
import { encodeKey } from '../../../../src/core/model/ordered-key.js';
import { utf8Text } from '../../../../src/lib/binary/bytes.js';
import { ConsumedNode, done, failure, HOUR_MS, MAIL, nameOf } from '../../../support/consumed-node.js';
import { HurtStore, keysOf, verdictOf } from '../../../support/hurt-store.js';
import { testSettings } from '../../../support/open-node.js';
import { anEvent, aWrite } from '../../../support/store-requests.js';

const ada = keysOf('ada');

/** A stopped node. Its consumer has handled three events of Ada, and has a state and a timer for her. */
async function begin() {
  const hurt = new HurtStore();
  const options = { store: hurt.store, settings: testSettings };
  const consumed = await ConsumedNode.open(options);
  const later = [{ name: 'remind', data: Buffer.from('{}'), afterMs: HOUR_MS }];
  for (const count of [1, 2, 3])
    await consumed.handle('ada', done({ state: Buffer.from(`${count}`), later }));
  await consumed.node.close();
  /** Accepts the loss, and returns what the consumer gets once Ada has another event. */
  const recoverAndAppend = async () => {
    await hurt.accept();
    await consumed.restart(options);
    await consumed.append('ada');
    const taken = await consumed.take(1);
    await consumed.finish(taken, done());
    return taken.map((delivery) => [nameOf(delivery), utf8Text(delivery.state)]);
  };
  return { hurt, consumed, recoverAndAppend };
}

it('a consumer keeps its position, state and timer when other rows of the partition are damaged', async () => {
  const { hurt, consumed, recoverAndAppend } = await begin();
  await hurt.damage(ada.customer);
  expect(await recoverAndAppend()).toEqual([['ada 3', '3']]);
  consumed.wallAheadMs = 2 * HOUR_MS;
  expect((await consumed.take(1)).map(nameOf)).toEqual(['ada remind']);
});

it('a consumer gets a new event that has the revision of a lost one', async () => {
  const { hurt, recoverAndAppend } = await begin();
  await hurt.damage(ada.commit(1));
  expect(await recoverAndAppend()).toEqual([['ada 1', '3']]);
});

it('a refusal stays only if its event does', async () => {
  const hurt = new HurtStore();
  const options = { store: hurt.store, settings: testSettings };
  const consumed = await ConsumedNode.open(options);
  consumed.request = { consumer: { ...MAIL, refusalMode: 'handle' } };
  const streams = [
    { aggregateType: 'customer', expected: { kind: 'any' }, events: [anEvent('tagged', {})] },
  ] as const;
  for (const isParked of [false, true, false, true]) {
    await consumed.handle('ada', done({ writes: [aWrite('bob', [], { streams })] }));
    await consumed.finish(await consumed.take(1), failure({ isParked }));
  }
  await consumed.node.close();
  await hurt.damage(ada.commit(2));
  await hurt.accept();
  await consumed.restart(options);
  await consumed.handle('ada', done());
  expect((await consumed.view())!.events.map(({ revision }) => revision)).toEqual([0, 1]);
});

it('a damaged state of a consumer is reported as a loss', async () => {
  const { hurt, recoverAndAppend } = await begin();
  const rows = await hurt.rows(ada.slot.all('total'));
  const name = Buffer.from(encodeKey('ada'));
  await hurt.damage(rows.find(({ key }) => name.equals(key.subarray(-name.length)))!.key);
  expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: { consumerStates: 1 } });
  expect((await recoverAndAppend())[0]![1]).toBe('');
});

it.each(['damage', 'lose'] as const)('the report says when consumers begin anew: %s', async (hurtRow) => {
  const { hurt } = await begin();
  await hurt[hurtRow](ada.slot.checkpoints());
  expect((await hurt.look()).findings).toEqual([
    expect.objectContaining({
      severity: 'damage',
      what: expect.stringContaining('Consumers begin here as new'),
    }),
  ]);
});
