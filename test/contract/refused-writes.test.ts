import { describe, expect, it } from 'vitest';
import type { Delivery, RefusalMode } from '../../src/core/consumers.js';
import { customerHash } from '../../src/core/hash.js';
import {
  createModel,
  customer,
  customerModel,
  defineAggregate,
  defineIndex,
  enrich,
  z,
} from '../../src/core/model/index.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { type ConsumedNode, done, failure, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anEvent, aRemove, aWrite, stateOf } from '../support/store-requests.js';
import { type NodeOptions, openConsumedNode } from './engine.js';

function walletWith(centsMax: number) {
  return defineAggregate({
    type: 'wallet',
    stateVersion: 1,
    initial: { cents: 0, lock: '' },
    events: {
      locked: { schema: z.object({ lock: z.string() }), fold: (state, { data }) => ({ ...state, ...data }) },
      received: {
        schema: z.object({ cents: z.int().max(centsMax), risk: z.string().optional() }),
        allow: ({ lock }, { data }) => lock || data.risk || true,
        fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }),
      },
    },
  });
}

const wallet = walletWith(100);
const model = customerModel.withAggregates([wallet]);
const WALLET = { aggregateType: 'wallet' };
const toWallet = (id: string, type: string, data: object) =>
  aWrite(id, [], { streams: [{ ...WALLET, expected: { kind: 'any' }, events: [anEvent(type, data)] }] });
const credit = (id: string, cents = 5) => done({ writes: [toWallet(id, 'received', { cents })] });
const lock = ({ node }: ConsumedNode, id: string, lock: string) =>
  node.store.write(toWallet(id, 'locked', { lock }), anyCall);
const centsOf = async ({ node }: ConsumedNode, id: string) =>
  (await stateOf(node.store, id, WALLET)).state?.cents;
const processWith = (refusalMode?: RefusalMode) => ({
  consumer: { ...MAIL, refusalMode },
  sessionId: `${refusalMode}`,
});
const refusalIn = ([delivery]: Delivery[]) =>
  delivery?.subject.kind === 'refusal' ? delivery.subject.refusal : expect.unreachable();

/** Bob's wallet is locked. */
async function open(refusalMode?: RefusalMode, options: NodeOptions = { model }) {
  const mail = await openConsumedNode(options);
  mail.request = processWith(refusalMode);
  await lock(mail, 'bob', 'in debt');
  return mail;
}

async function switchTo(mail: ConsumedNode, refusalMode?: RefusalMode) {
  await mail.ask({ isLeaving: true });
  mail.request = processWith(refusalMode);
}

describe('a write with a taken key', () => {
  const locks = defineIndex({
    name: 'lock',
    version: 1,
    of: wallet,
    unique: true,
    keys: ({ lock }) => {
      if (lock === 'a fault') throw new Error('cannot read in debt');
      return [lock || undefined];
    },
  });
  const unique = { model: createModel([customer, wallet], [locks]) };
  const locking = (lock: string) => done({ writes: [toWallet('cy', 'locked', { lock })] });

  it.for([
    ['in debt', 'KEY_TAKEN'],
    ['a fault', 'FOLD_FAILED'],
  ] as const)('goes to the program with only the name of the index: %s', async ([key, code]) => {
    const mail = await open('handle', unique);
    await mail.handle('ana', locking(key));
    const { error, isFinal } = refusalIn(await mail.take(1));
    expect({ isFinal, error }).toMatchObject({ isFinal: true, error: { code, details: { index: 'lock' } } });
    expect(JSON.stringify(error)).not.toMatch(/bob|in debt/);
  });

  it('is parked without its key and holder, and can be retried once the key is free', async () => {
    const mail = await open(undefined, unique);
    await mail.handle('ana', locking('in debt'));
    await expect.poll(mail.view).toMatchObject({ events: [{ isParked: true }] });
    const { message } = (await mail.view())!.events[0]!;
    expect(message).toContain("unique index 'lock'");
    expect(message).not.toMatch(/bob|in debt/);
    await lock(mail, 'bob', '');
    await mail.change('retry');
    await mail.append('ana');
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
    expect((await stateOf(mail.node.store, 'cy', WALLET)).state).toMatchObject({ lock: 'in debt' });
  });
});

describe('a refused write that the program handles', () => {
  it('comes with its event and reason, before the next event, and also after a restart', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    await mail.append('ana');
    const [first] = await mail.take(1);
    await lock(mail, 'bob', '');
    await mail.restart({ model });
    const taken = await mail.take(1);
    expect(taken[0]!.key).toBe(first!.key);
    expect(refusalIn(taken)).toMatchObject({
      isFinal: true,
      event: { customerId: 'ana', revision: 0 },
      write: { customerId: 'bob' },
      error: { code: 'RULE_REFUSED', details: { reason: 'in debt' } },
    });
    await mail.finish(taken, credit('ana'));
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
    expect(await mail.change('retry')).toBe(0);
    expect([await centsOf(mail, 'ana'), await centsOf(mail, 'bob')]).toEqual([5, 0]);
  });

  it('cannot be stored by a late attempt', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    const { write } = refusalIn(await mail.take(1));
    await lock(mail, 'bob', '');
    await expect(mail.node.store.write(write, anyCall)).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });
  });

  it('is not reported if an earlier attempt was stored', async () => {
    const mail = await open('report');
    await mail.handle('ana', credit('bob'));
    const { write } = refusalIn(await mail.take(1));
    await lock(mail, 'bob', '');
    await mail.node.store.write(write, anyCall);
    await mail.restart({ model: customerModel.withAggregates([walletWith(1)]) });
    mail.request = processWith('handle');
    await mail.finish(await mail.take(1), done());
    expect(await mail.change('retry')).toBe(1);
    await mail.append('ana');
    expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
    expect(await mail.view()).toMatchObject({ events: [] });
    expect(await centsOf(mail, 'bob')).toBe(5);
  });

  it("may be a timer's, may fail a schema, and creates no customer", async () => {
    const mail = await open('handle');
    await mail.handle('ana', done({ later: [{ name: 'pay', afterMs: 0, data: utf8Bytes('7') }] }));
    await mail.finish(await mail.take(1), credit('cy', 101));
    const { error, timer } = refusalIn(await mail.take(1));
    expect([error.code, timer!.name, utf8Text(timer!.data)]).toEqual(['INVALID_EVENT', 'pay', '7']);
    expect(await mail.node.store.get(aGet('cy', WALLET), anyCall)).toMatchObject({ status: 'not_found' });
  });

  it('has a reason that depends on a stage', async () => {
    const risk = enrich({
      name: 'risk',
      of: wallet,
      events: ['received'],
      add: async () => ({ data: { risk: 'high' } }),
    });
    const mail = await open('handle', { model: model.withAggregates([], [], [risk]) });
    await mail.handle('ana', credit('cy'));
    expect(refusalIn(await mail.take(1)).error.details.reason).toBe('high');
  });

  it('is delivered again by a retry after its handler has failed, and is not sent again', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    await mail.finish(await mail.take(1), failure({ isParked: true }));
    await mail.node.store.remove(aRemove('bob'), anyCall);
    expect(await mail.change('retry')).toBe(1);
    const { error, isFinal } = refusalIn(await mail.take(1));
    expect([error.code, isFinal]).toEqual(['RULE_REFUSED', true]);
    expect(JSON.stringify(error)).not.toContain('in debt');
    expect(await centsOf(mail, 'bob')).toBeUndefined();
  });

  it.each(['retry', 'skip'] as const)(
    "is refunded once if an operator's %s meets the handler",
    async (action) => {
      const mail = await open('handle');
      await mail.handle('ana', credit('bob'));
      await mail.finish(await mail.take(1), failure({ retryAfterMs: 0 }));
      const taken = await mail.take(1);
      await lock(mail, 'bob', '');
      await Promise.all([mail.change(action), mail.finish(taken, credit('ana')), mail.change(action)]);
      await mail.append('ana');
      expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
      expect([await centsOf(mail, 'ana'), await centsOf(mail, 'bob')]).toEqual([5, 0]);
    },
  );

  it('does not count as stored when a process without the handler gets its event again', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    await mail.take(1);
    await switchTo(mail, 'report');
    await mail.change('forget');
    await mail.finish(await mail.take(1), credit('bob'));
    await mail.append('ana');
    const notice = await mail.take(1);
    expect(refusalIn(notice).error.message).toContain('refused when its event was first handled');
    await mail.finish(notice, done());
    expect(await mail.view()).toMatchObject({ parkedCount: 1 });
  });

  it('parks a refund that is refused too', async () => {
    const mail = await open('handle');
    await lock(mail, 'ana', 'closed');
    await mail.handle('ana', credit('bob'));
    await mail.finish(await mail.take(1), credit('ana'));
    for (const next of ['closed', '']) {
      const notice = await mail.take(1);
      expect(refusalIn(notice)).toMatchObject({ isFinal: false, write: { customerId: 'ana' } });
      await mail.finish(notice, done());
      await lock(mail, 'ana', next);
      expect(await mail.change('retry')).toBe(1);
    }
    await mail.handle('ana', done());
    expect(await centsOf(mail, 'ana')).toBe(5);
  });

  it('does not bring a removed sender back', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    const taken = await mail.take(1);
    await mail.node.store.remove(aRemove('ana'), anyCall);
    await mail.finish(taken, credit('ana'));
    await mail.handle('ana', done());
    expect(await centsOf(mail, 'ana')).toBeUndefined();
  });

  it('waits for a process that handles it, and holds up no other', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    await switchTo(mail, undefined);
    await mail.append('ana');
    const taken = await mail.take(1);
    expect(taken.map(nameOf)).toEqual(['ana 1']);
    await mail.finish(taken, done());
    expect((await mail.view())!.events).toMatchObject([
      { revision: 0, message: expect.stringContaining('onRefused') },
    ]);
    await mail.ask(processWith('handle'));
    await mail.change('retry');
    expect(await mail.ask({ waitMs: 20 })).toEqual([]);
    mail.request = processWith('handle');
    expect(refusalIn(await mail.take(1)).isFinal).toBe(true);
  });
});

describe('a refused write that the program does not handle', () => {
  it('is reported, and stays parked whatever the program answers', async () => {
    const mail = await open('report');
    await mail.handle('ana', credit('bob'));
    const notice = await mail.take(1);
    expect(refusalIn(notice)).toMatchObject({ isFinal: false, error: { details: { reason: 'in debt' } } });
    await mail.finish(notice, credit('ana'));
    await lock(mail, 'bob', '');
    await mail.change('retry');
    await mail.handle('ana', done());
    expect(await centsOf(mail, 'bob')).toBe(5);
    expect(await centsOf(mail, 'ana')).toBeUndefined();
  });

  it('is listed with its reason until the target is removed', async () => {
    const mail = await open();
    const message = async () => (await mail.view())!.events[0]?.message;
    await mail.handle('ana', credit('bob'));
    await expect.poll(message).toContain('in debt');
    expect(await mail.ask()).toEqual([]);
    await mail.node.store.remove(aRemove('bob'), anyCall);
    await lock(mail, 'bob', 'new');
    expect(await message()).toContain('reason is not available');
  });

  it('goes to a handler that was added since, when an operator retries it', async () => {
    const mail = await open();
    await mail.handle('ana', credit('bob'));
    await expect.poll(mail.view).toMatchObject({ parkedCount: 1 });
    await switchTo(mail, 'handle');
    await mail.ask();
    await mail.change('retry');
    expect(refusalIn(await mail.take(1)).isFinal).toBe(true);
    expect(await mail.view()).toMatchObject({ parkedCount: 0 });
  });
});

describe('the receipt for a customer to whom a write was refused', () => {
  const receiptOf = ({ node }: ConsumedNode, ids: string[], waitMs = 0) =>
    node.store.awaitErasure({ customerHashes: ids.map((id) => customerHash('', id)), waitMs }, anyCall);
  const KEPT = {
    isComplete: false,
    nodes: [{ obstacle: expect.stringMatching(/'mail'.*"ana".*consumers skip mail/) }],
  };

  it('is incomplete until the parked write is skipped, also after a restart', async () => {
    const mail = await open();
    await mail.handle('ana', credit('bob'));
    await expect.poll(mail.view).toMatchObject({ parkedCount: 1 });
    await mail.node.store.remove(aRemove('bob', { aggregateType: undefined }), anyCall);
    expect(await receiptOf(mail, ['bob'])).toMatchObject(KEPT);
    expect(await receiptOf(mail, [])).toMatchObject(KEPT);
    expect(await receiptOf(mail, ['cid'], 10_000)).toMatchObject({ isComplete: true });

    await mail.restart({ model });
    expect(await receiptOf(mail, ['bob'])).toMatchObject({ isComplete: false });
    await expect.poll(() => receiptOf(mail, ['bob'])).toMatchObject(KEPT);
    await mail.change('skip', 'ana');
    expect(await receiptOf(mail, ['bob'], 10_000)).toMatchObject({ isComplete: true });
  });

  it('depends on the stored writes of a consumer that cannot run, because the model lacks its aggregate', async () => {
    const events = { issued: { schema: z.unknown(), fold: () => 1 } };
    const card = defineAggregate({ type: 'card', stateVersion: 1, initial: 0, events });
    const mail = await open(undefined, { model: model.withAggregates([card]) });
    mail.request = { consumer: { ...MAIL, aggregateTypes: ['customer', 'card'] } };
    await mail.handle('ana', credit('bob'));
    await expect.poll(mail.view).toMatchObject({ parkedCount: 1 });
    await mail.restart({ model });
    expect(await receiptOf(mail, ['cid'], 10_000)).toMatchObject({ isComplete: true });
    expect(await receiptOf(mail, ['bob'])).toMatchObject({
      isComplete: false,
      nodes: [{ obstacle: expect.stringMatching(/'mail'.*'card'.*consumers forget mail/) }],
    });
    await mail.change('forget');
    expect(await receiptOf(mail, ['bob'], 10_000)).toMatchObject({ isComplete: true });
  });

  it('is incomplete while the refusal waits for its handler, unless its sender is removed too', async () => {
    const mail = await open('handle');
    await mail.handle('ana', credit('bob'));
    await mail.take(1);
    expect(await receiptOf(mail, ['bob'])).toMatchObject(KEPT);
    await mail.node.store.remove(aRemove('ana', { aggregateType: undefined }), anyCall);
    expect(await receiptOf(mail, ['ana', 'bob'], 10_000)).toMatchObject({ isComplete: true });
  });
});
