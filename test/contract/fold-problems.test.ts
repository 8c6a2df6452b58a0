import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LIMITS } from '../../src/core/limits.js';
import { type Aggregate, customerModel, defineIndex } from '../../src/core/model/index.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { FAILED_FOLDS_MAX } from '../../src/service/folds/failed-folds.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, silentLogger } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { aWallet, paid } from '../support/wallet-model.js';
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
