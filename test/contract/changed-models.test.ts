import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { GetResult } from '../../src/core/customer-store.js';
import { LIMITS } from '../../src/core/limits.js';
import {
  type Aggregate,
  customer,
  customerModel,
  defineIndex,
  defineProjection,
  filter,
  type Model,
  z,
} from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { parseJsonBytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import * as jobs from '../support/job-rounds.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { aWallet, paid, paidTwice } from '../support/wallet-model.js';
import { type Database, type NodeOptions, newDatabase, openNode } from './engine.js';

type View = Parameters<Model['withAggregates']>[1];

const WALLET = { aggregateType: 'wallet' };
const ALL_KEYS = { keys: {}, limit: LIMITS.pageItemsMax, pageToken: '', isDescending: false };

let database: Database;
let node: RingfoldNode;
beforeEach(() => {
  database = newDatabase();
});
afterEach(() => node.close());

/** Rejects if the node refuses to serve. */
function start(model: Model, ...acceptChange: string[]): Promise<void> {
  return startWithSettings(model, { acceptChange });
}

async function startWithSettings(model: Model, settings: NodeOptions['settings']): Promise<void> {
  await node?.close();
  node = await openNode({
    database,
    model,
    settings: { partitions: 1, ...settings },
    onFatal: () => undefined,
  });
  await node.start({ client: 'node:1', control: 'node:2' });
  await node.store.get(aGet('nobody'), anyCall);
}

const modelOf = (aggregate: Aggregate, views: View = []) => customerModel.withAggregates([aggregate], views);
const withEvents = (events: object, changes: object = {}) => aWallet({ events, ...changes });
const pay = (amount = 2) =>
  node.store.append(anAppend('ada', [anEvent('paid', { amount })], WALLET), anyCall);
const lookUp = async (more: object = {}) => node.store.get(aGet('ada', { ...WALLET, ...more }), anyCall);
const stateOf = (result: GetResult) =>
  result.status === 'found' ? parseJsonBytes(result.state) : result.status;
const totalIndex = (of: ReturnType<typeof aWallet>, version = 1) =>
  defineIndex({ name: 'total', version, of, keys: ({ total }) => [total] });
const keysOf = async (index: string) =>
  (await onceBuilt(() => node.store.find({ ...ALL_KEYS, index }, anyCall))).customers.map(({ key }) => key);

describe('a changed fold', () => {
  it('folds a stored state again, and reuses one that the same code has made', async () => {
    let folds = 0;
    const once = ({ total }: { total: number }) => ({ total: total + 1 + 0 * folds++ });
    const tenfold = ({ total }: { total: number }) => ({ total: total + 10 + 0 * folds++ });
    const startWith = (fold: typeof once) =>
      start(modelOf(withEvents({ paid: { ...paid, fold } }, { snapshotEvery: 1 })));
    const isStored = (text: string) => async () => {
      const scope = node.partitions[0]!.scope();
      const rows = await scope.page(scope.keys.all('foldedState'), { limit: 1 });
      return rows.some(({ value }) => Buffer.from(value).includes(text));
    };
    await startWith(once);
    await pay();
    await pay();
    await lookUp();
    await waitUntil(isStored('"total":2}'), 'the state is stored');
    await startWith(tenfold);
    expect(stateOf(await lookUp())).toEqual({ total: 20 });
    await waitUntil(isStored('"total":20}'), 'the new state is stored');
    await startWith(tenfold);
    folds = 0;
    expect([stateOf(await lookUp()), folds]).toEqual([{ total: 20 }, 0]);
  });

  it('sends the state to a caller that holds the earlier one', async () => {
    await start(modelOf(aWallet()));
    await pay();
    const held = await lookUp();
    await start(modelOf(aWallet()));
    expect(stateOf(await lookUp({ notModifiedSince: held }))).toBe('not_modified');
    await start(modelOf(withEvents({ paid: paidTwice })));
    for (const notModifiedSince of [held, { revision: 0, stateVersion: 1 }])
      expect(stateOf(await lookUp({ notModifiedSince }))).toEqual({ total: 4 });
  });

  it('changes the fingerprint by which a mirror knows its states', async () => {
    const fingerprint = async (events: object) => {
      await start(modelOf(withEvents(events)));
      const { aggregates } = await node.store.getReadableModel({}, anyCall);
      return aggregates.find(({ type }) => type === 'wallet')!.fingerprint;
    };
    const first = await fingerprint({ paid });
    expect(await fingerprint({ paid: paidTwice })).not.toBe(first);
    expect(await fingerprint({ paid })).toBe(first);
  });

  it('is refused under retention, also after retain is gone, until it has a new stateVersion', async () => {
    const retain = { maxCount: 5 };
    await start(modelOf(withEvents({ paid }, { retain })));
    for (const changes of [{ retain }, {}])
      await expect(start(modelOf(withEvents({ paid: paidTwice }, changes)))).rejects.toThrow(
        /aggregate 'wallet' has changed \(the fold of 'paid'\).*Raise its stateVersion.*--accept-change wallet/,
      );
    await start(modelOf(withEvents({ paid: paidTwice }, { retain, stateVersion: 2 })));
  });
});

describe('a view without a new version', () => {
  const upcast = (from1: (data: object) => object, others: object = {}) =>
    withEvents({ ...others, paid: { ...paid, version: 2, upcast: { 1: from1 } } });
  const onState = (of: Aggregate) => modelOf(of, [totalIndex(of as never)]);
  const sum = (aggregate: Aggregate, add: (total: number, event: never) => number) =>
    modelOf(aggregate, [
      defineProjection({ name: 'total', version: 1, from: { aggregate }, initial: 0, add }),
    ]);
  const ofData = (total: number, event: { data: { amount: number } }) => total + event.data.amount;
  const ofState = (_: number, { state }: { state: { total: number } }) => state.total;
  const extension = (events: object) => customer.extend({ stateVersion: 1, initial: { total: 0 }, events });
  const counting = { registered: { fold: () => ({ total: 1 }) } };
  const onTags = (extended: Aggregate) =>
    modelOf(extended, [defineIndex({ name: 'labels', version: 1, of: customer, keys: ({ tags }) => tags })]);
  const twice = withEvents({ paid: paidTwice });

  it.for<[string, Model, Model]>([
    ['its definition', sum(aWallet(), ofData), sum(aWallet(), (total) => total + 1)],
    ["the fold of 'paid'", onState(aWallet()), onState(twice)],
    ["the fold of 'paid'", sum(aWallet(), ofState), sum(twice, ofState)],
    [
      "the fold of 'paid'",
      onState(withEvents({ '*': paid })),
      onState(withEvents({ '*': paid, paid: paidTwice })),
    ],
    ["the fold of 'registered'", onState(extension({ paid })), onState(extension({ paid, ...counting }))],
    ['initial', onState(aWallet()), onState(aWallet({ initial: { total: 1 } }))],
    ['stateVersion', onState(aWallet()), onState(aWallet({ stateVersion: 2 }))],
    [
      "the upcasters of 'paid'",
      sum(aWallet(), ofData),
      sum(
        upcast(() => ({ amount: 1 })),
        ofData,
      ),
    ],
    [
      "the upcasters of 'paid'",
      onState(withEvents({ '*': paid })),
      onState(upcast(() => ({ amount: 1 }), { '*': paid })),
    ],
    [
      "the upcasters of 'paid'",
      sum(
        upcast((data) => data),
        ofData,
      ),
      sum(
        upcast(() => ({ amount: 1 })),
        ofData,
      ),
    ],
  ])(
    'is refused after a change of %s (case %#), and the earlier model still starts',
    async ([part, before, after]) => {
      await start(before);
      await expect(start(after)).rejects.toThrow(
        `'total' has changed (${part}), but still has version 1, so it would mix old and new results. Set its version to 2`,
      );
      await expect(start(withPreviousModel(after, before))).rejects.toThrow('--accept-change total');
      await start(before);
    },
  );

  it.for<[string, Model, Model]>([
    [
      'a fold that it does not read',
      sum(aWallet(), ofData),
      sum(aWallet({ stateVersion: 2, events: { paid: paidTwice } }), ofData),
    ],
    [
      'a new version of an event whose data it does not read',
      sum(aWallet(), (count) => count + 1),
      sum(
        upcast((data) => data),
        (count) => count + 1,
      ),
    ],
    [
      "a fold of an extension's field that it does not read",
      onTags(extension({ paid })),
      onTags(extension({ paid: paidTwice })),
    ],
    [
      'new events and schemas',
      onState(aWallet()),
      onState(withEvents({ '*': paidTwice, tipped: paid, paid: { ...paid, schema: z.any() } })),
    ],
  ])('starts with %s, and again without', async ([, before, after]) => {
    await start(before);
    await start(after);
    await expect(start(before)).resolves.toBeUndefined();
  });

  it('is built again under a new version, and keeps its rows with --accept-change, which is needed once', async () => {
    await start(onState(aWallet()));
    await pay();
    expect(await keysOf('total')).toEqual([2]);
    await start(onState(twice), 'total');
    await start(onState(twice));
    expect(await keysOf('total')).toEqual([2]);
    await start(modelOf(twice, [totalIndex(twice, 2)]));
    expect(await keysOf('total')).toEqual([4]);
  });

  it('is built again for --watch, until it needs truncated events', async () => {
    const retained = aWallet({ retain: { maxCount: 1 } });
    const watch = (add: typeof ofData) => startWithSettings(sum(retained, add), { rebuildsViews: true });
    const total = async () => {
      const page = await onceBuilt(() =>
        node.store.readProjection({ ...ALL_KEYS, projection: 'total' }, anyCall),
      );
      return parseJsonBytes(page.entries[0]!.value);
    };
    await watch(ofData);
    await pay();
    expect(await total()).toBe(2);
    await watch((count) => count + 1);
    expect(await total()).toBe(1);
    for (let count = 1; count < 20; count++) await pay();
    await waitUntil(async () => {
      const scope = node.partitions[0]!.scope();
      await jobs.retain(node.partitions[0]!);
      return (await scope.page(scope.keys.all('cut'), { limit: 1 })).length > 0;
    }, 'the truncation');
    await expect(watch(ofData)).rejects.toThrow("projection 'total' has changed");
    await watch((count) => count + 1);
    expect(await total()).toBe(20);
  });

  it('goes on without a warning if only its text or `unique` differs', async () => {
    const of = aWallet();
    const indexes = (isRenamed: boolean) => [
      defineIndex({
        name: 'total',
        version: 1,
        of,
        unique: isRenamed,
        keys: isRenamed ? (one) => [one.total] : (state) => [state.total],
      }),
      defineIndex({
        name: 'sum',
        version: 1,
        of,
        amounts: isRenamed ? (one) => [['all', one.total]] : (state) => [['all', state.total]],
      }),
    ];
    await start(modelOf(of, indexes(false)));
    await pay();
    await keysOf('total');
    await start(modelOf(of, indexes(true)));
    await pay();
    const { totals } = await onceBuilt(() => node.store.readTotals({ ...ALL_KEYS, index: 'sum' }, anyCall));
    expect([await keysOf('total'), totals]).toMatchObject([[4], [{ sum: 4 }]]);
    expect((await node.admin.describeNode(anyCall)).derived.filter(({ isChanged }) => isChanged)).toEqual([]);
  });
});

describe('a guard', () => {
  const ruled = withEvents({ paid: { ...paid, allow: () => true } });
  const stage = filter({ name: 'no-bots', of: customer, keep: () => true });
  const unique = defineIndex({
    name: 'label',
    version: 1,
    of: customer,
    unique: true,
    keys: ({ tags }) => tags,
  });
  const extension = (more: object) =>
    customer.extend({ stateVersion: 1, initial: { pin: '' }, events: {}, ...more });

  it.for<[string, string, Model, Model]>([
    ["the rules of aggregate 'wallet'", 'wallet', modelOf(ruled), customerModel],
    ["the rules of aggregate 'wallet'", 'wallet', modelOf(ruled), modelOf(aWallet())],
    ["the masks of aggregate 'wallet'", 'wallet', modelOf(aWallet({ mask: ['total'] })), customerModel],
    [
      "the rules of aggregate 'customer'",
      'customer',
      modelOf(extension({ events: { tagged: { allow: () => true } } })),
      customerModel,
    ],
    [
      "the masks of aggregate 'customer'",
      'customer',
      modelOf(extension({ mask: ['pin'] })),
      modelOf(extension({})),
    ],
    ["stage 'no-bots'", 'no-bots', customerModel.withAggregates([], [], [stage]), customerModel],
    ["unique index 'label'", 'label', customerModel.withAggregates([], [unique]), customerModel],
  ])('cannot be forgotten, but dropped once: %s (case %#)', async ([what, name, guarded, unguarded]) => {
    await start(guarded);
    const refusal = `lacks what the cluster has enforced: ${what}. Start the node with all --model files. To do without, add --accept-change ${name} once`;
    await expect(start(unguarded)).rejects.toThrow(refusal);
    await expect(start(unguarded, 'another')).rejects.toThrow(refusal);
    await start(unguarded, name);
    await start(unguarded);
    await start(guarded);
    await expect(start(unguarded)).rejects.toThrow(refusal);
  });

  it('is not recorded in the first step of a rollout, and an aggregate that enforces and hides nothing is none', async () => {
    await start(withPreviousModel(modelOf(ruled), customerModel));
    await start(modelOf(aWallet()));
    await start(modelOf(aWallet({ mask: [] })));
    await start(modelOf(extension({ mask: [] })));
    await start(modelOf(extension({})));
    await expect(start(customerModel)).resolves.toBeUndefined();
  });
});
