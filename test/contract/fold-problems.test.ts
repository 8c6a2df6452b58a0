import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LIMITS } from '../../src/core/limits.js';
import { type Aggregate, customer, customerModel, defineIndex, z } from '../../src/core/model/index.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { FAILED_FOLDS_MAX } from '../../src/service/folds/failed-folds.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, silentLogger } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { aWallet, paid, paidTwice } from '../support/wallet-model.js';
import { type Database, newDatabase, openNode, openShopNode } from './engine.js';

let database: Database;
let node: RingfoldNode;
let logged: string[];
beforeEach(() => {
  database = newDatabase();
});
afterEach(() => node.close());

async function start(
  aggregate: Aggregate,
  views: Parameters<typeof customerModel.withAggregates>[1] = [],
  open = openNode,
) {
  await node?.close();
  logged = [];
  const warn = (fields: object, message: string) => {
    if (message.startsWith('the fold')) logged.push(JSON.stringify([fields, message]));
  };
  const logger = { ...silentLogger, warn };
  const model = customerModel.withAggregates([aggregate], views);
  node = await open({ database, model, logger, settings: { partitions: 1 } });
  await node.start({ client: 'node:1', control: 'node:2' });
}

const status = async () => (await node.admin.describeNode(anyCall)).modelStatus!;

describe('a changed fold', () => {
  const changed = async () => (await status()).changedFolds;
  const recorded = (event = 'initial') =>
    waitUntil(() => JSON.stringify(node.record?.folds ?? []).includes(event), 'the folds are recorded');
  const withEvents = (events: object) => aWallet({ events });
  const upcast = (from1: (data: object) => object) =>
    withEvents({ paid: { ...paid, version: 2, upcast: { 1: from1 } } });
  const extension = (events: object) => customer.extend({ stateVersion: 1, initial: { total: 0 }, events });
  const counting = { registered: { fold: () => ({ total: 1 }) } };

  it('is reported after every restart, also if it is undone, until it has a new stateVersion', async () => {
    await start(aWallet());
    await recorded();
    for (let restart = 0; restart < 2; restart++) {
      await start(withEvents({ paid: paidTwice, tipped: paid }));
      await recorded('tipped');
      expect(await changed()).toEqual([
        { aggregate: 'wallet', stateVersion: 1, isInitialChanged: false, events: ['paid'] },
      ]);
      expect(logged).toEqual([expect.stringMatching(/'wallet' was changed.*Raise its stateVersion/)]);
    }
    await start(aWallet({ stateVersion: 2, events: { paid: paidTwice } }));
    expect([await changed(), logged]).toEqual([[], []]);
    await start(aWallet());
    expect(await changed()).toMatchObject([{ events: ['paid'] }]);
    await start(withEvents({ paid, tipped: paidTwice }));
    expect(await changed()).toMatchObject([{ events: ['paid', 'tipped'] }]);
  });

  it.for<[string, Aggregate, Aggregate, object[]]>([
    [
      'another initial state',
      aWallet(),
      aWallet({ initial: { total: 1 } }),
      [{ isInitialChanged: true, events: [] }],
    ],
    ['another upcaster', upcast((data) => data), upcast(() => ({ amount: 1 })), [{ events: ['paid'] }]],
    [
      'an event that * has folded',
      withEvents({ '*': paid }),
      withEvents({ '*': paid, paid: paidTwice }),
      [{ events: ['paid'] }],
    ],
    [
      "an extension's own event",
      extension({ paid }),
      extension({ paid: paidTwice }),
      [{ aggregate: 'customer', stateVersion: 1 }],
    ],
    [
      'a new fold on a built-in event',
      extension({ paid }),
      extension({ paid, ...counting }),
      [{ events: ['registered'] }],
    ],
    [
      'no new event, rule or schema',
      aWallet(),
      withEvents({ '*': paidTwice, tipped: paid, paid: { ...paid, schema: z.any(), allow: () => true } }),
      [],
    ],
    [
      'no new event or rule of an extension',
      extension(counting),
      extension({ ...counting, paid, 'email-changed': { allow: () => true } }),
      [],
    ],
  ])('includes %s', async ([, before, after, expected]) => {
    await start(before);
    await recorded();
    await start(after);
    expect(await changed()).toMatchObject(expected);
    if (expected.length > 0) await recorded('mixed');
    await start(before);
    expect(await changed()).toMatchObject(expected);
  });
});

describe('a fold that fails', () => {
  const WALLET = { aggregateType: 'wallet' };
  const PAID = [{ aggregate: 'wallet', event: 'paid' }];
  const failed = async () => (await status()).failedFolds;
  const people = peopleOf(() => node.store);
  const pay = async (id: string, amount: number, type = 'paid') =>
    node.store.append(anAppend(id, [anEvent(type, { amount })], WALLET), anyCall);
  const failToGet = (id: string) =>
    expect(async () => node.store.get(aGet(id, WALLET), anyCall)).rejects.toMatchObject({
      code: 'FOLD_FAILED',
    });

  it('is reported without customer data, until every stream is redacted or removed', async () => {
    await start(aWallet());
    for (const id of ['secret-1', 'secret-2']) {
      await pay(id, 13);
      await failToGet(id);
    }
    expect(await failed()).toEqual(PAID);
    expect(logged).toEqual([expect.stringContaining("'wallet' fails on a stored event 'paid'")]);
    expect(JSON.stringify([await status(), logged])).not.toContain('secret');
    await node.store.remove({ customerId: 'secret-1' }, anyCall);
    expect([await failed(), await failed()]).toEqual([PAID, PAID]);
    const redaction = { revision: 0, path: ['amount'], replacement: utf8Bytes('1') };
    await node.store.redact({ customerId: 'secret-2', ...WALLET, ...redaction }, anyCall);
    await expect.poll(failed).toEqual([]);
  });

  it('is reported if only an index meets it', async () => {
    const of = aWallet();
    await start(of, [defineIndex({ name: 'total', version: 1, of, keys: ({ total }) => [total] })]);
    await pay('ada', 13);
    await expect.poll(failed).toEqual(PAID);
  });

  it('is reported if a rule meets it in a stored event, but not in a refused one', async () => {
    await start(aWallet({ events: { paid, ruled: { ...paid, allow: () => true } } }));
    const both = anAppend('ada', [anEvent('paid', { amount: 13 }), anEvent('ruled', { amount: 1 })], WALLET);
    await expect(node.store.append(both, anyCall)).rejects.toMatchObject({ code: 'RULE_FAILED' });
    expect([await failed(), logged]).toEqual([[], []]);
    await pay('ada', 13);
    await expect(pay('ada', 1, 'ruled')).rejects.toMatchObject({ code: 'RULE_FAILED' });
    expect(await failed()).toEqual(PAID);
  });

  it("is reported if only a person's merged history fails", async () => {
    await start(aWallet({ merge: true }), [], openShopNode);
    await pay('ada', 6);
    await pay('bob', 7);
    await people.link('ada', 'bob');
    await expect(people.person('ada', 'wallet')).rejects.toMatchObject({ code: 'FOLD_FAILED' });
    expect(await failed()).toEqual(PAID);
    await people.unlink('ada', 'bob');
    await expect.poll(failed).toEqual([]);
  });

  it('is reported without an event if the state is too large', async () => {
    await start(aWallet({ events: { paid: { ...paid, fold: () => ['x'.repeat(LIMITS.stateBytesMax)] } } }));
    await pay('ada', 1);
    await failToGet('ada');
    expect(await failed()).toEqual([{ aggregate: 'wallet', event: '' }]);
  });

  it('is listed and logged for a limited number of event types', async () => {
    await start(aWallet({ events: { '*': paid } }));
    for (let at = 0; at <= FAILED_FOLDS_MAX; at++) {
      await pay(`c-${at}`, 13, `type-${at}`);
      await failToGet(`c-${at}`);
    }
    expect([(await failed()).length, logged.length]).toEqual([FAILED_FOLDS_MAX, FAILED_FOLDS_MAX]);
  });
});
