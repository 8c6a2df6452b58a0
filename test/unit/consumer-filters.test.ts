import { describe, expect, it } from 'vitest';
import type { TakeRequest } from '../../src/core/consumers.js';
import { activity, createModel, customer } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/bytes.js';
import { ConsumedNode, done, HOUR_MS, MAIL, nameOf } from '../support/consumed-node.js';
import { stayAtFeatureLevel } from '../support/opened-nodes.js';
import { anEvent } from '../support/store-requests.js';

const MODEL = createModel([customer, activity]);
const TAGGED = { events: [anEvent('tagged', { tag: 'vip' })] };

const KEEP = done({ state: utf8Bytes('7'), later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });

function processOf(sessionId: string, filter: Partial<TakeRequest['consumer']>): Partial<TakeRequest> {
  return { sessionId, consumer: { ...MAIL, ...filter } };
}

const ORDERS = processOf('orders', { eventTypes: ['order-placed'] });
const TAGS = processOf('tags', { eventTypes: ['tagged'] });
const BOTH = processOf('both', { eventTypes: ['order-placed', 'tagged'] });

async function runBy(process: Partial<TakeRequest>): Promise<ConsumedNode> {
  const mail = await ConsumedNode.open({ model: MODEL });
  mail.request = process;
  return mail;
}

/** Stops the process, and starts another in its place. */
async function replace(mail: ConsumedNode, process: Partial<TakeRequest>): Promise<void> {
  await mail.ask({ isLeaving: true });
  mail.request = process;
}

describe('a filter that gains a type', () => {
  it('waits for the upgrade', async () => {
    const upgrade = stayAtFeatureLevel(6);
    const mail = await runBy(ORDERS);
    await mail.handle('ana', KEEP);
    await expect(mail.ask(BOTH)).rejects.toThrow('run `ringfold upgrade`');
    await expect(mail.ask(processOf('new', { name: 'new', skipsImported: true }))).rejects.toThrow(
      'run `ringfold upgrade`',
    );
    upgrade();
    await replace(mail, BOTH);
    await mail.append('ana', TAGGED);
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
  });

  it('waits for the upgrade also where two processes have begun the partitions with different filters', async () => {
    stayAtFeatureLevel(6);
    const mail = await ConsumedNode.open({ model: MODEL, settings: { partitions: 2 } });
    const recorded = () => mail.node.partitions.map(({ consumers }) => consumers.settings[0]?.eventTypes);
    const begun = [ORDERS, TAGS].map(({ consumer }, at) =>
      mail.node.partitions[at]!.consumers.serve({
        name: MAIL.name,
        demand: { filters: [{ ...consumer!, beganAtMs: 0 }], isSettled: false },
        start: { kind: 'beginning' },
        ...{ write: async () => {}, notifyReady: () => {}, refuse: () => {} },
      }),
    );
    await expect.poll(recorded).toEqual([['order-placed'], ['tagged']]);
    await Promise.all(begun.map(({ handle }) => handle.stop()));
    mail.consumers.poll();
    await mail.append('ana');
    await expect(mail.ask({ ...TAGS, waitMs: 2000 })).rejects.toThrow('run `ringfold upgrade`');
    expect(recorded()).toEqual([['order-placed'], ['tagged']]);
  });
});
