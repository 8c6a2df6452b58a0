import { describe, expect, it, onTestFinished } from 'vitest';
import type { CustomerStore, ProposedEvent, WriteRequest } from '../../src/core/customer-store.js';
import {
  customerModel,
  defineAggregate,
  enrich,
  filter,
  type Stage,
  sanitize,
  z,
} from '../../src/core/model/index.js';
import type { Model } from '../../src/core/model/model.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, anOrder, appendIdOf, aWrite } from '../support/store-requests.js';
import { openNode } from './engine.js';

const fields = { cents: z.int(), till: z.string().trim().default('main'), card: z.string().optional() };
const fold = (count: number) => count + 1;
const tillWith = (more: z.ZodRawShape = {}) =>
  defineAggregate({
    type: 'till',
    stateVersion: 1,
    initial: 0,
    events: {
      sold: { schema: z.object({ ...fields, ...more }), fold },
      voided: { schema: z.object(fields), fold },
    },
  });
const of = tillWith();
const modelWith = (intake: Stage[] = [], till = of) => customerModel.withAggregates([till], [], intake);
const sold = (cents: number, more = {}) => anEvent('sold', { cents, ...more });
const toTill = (events: ProposedEvent[]) =>
  anAppend('ida', events, { aggregateType: 'till', appendId: appendIdOf(1) });
const REUSED = { code: 'APPEND_ID_REUSED' };

async function open(model: Model) {
  const node = await openNode({ model, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  return node.store;
}

/** A copy that has the events alone, as from an old export or backup. */
async function copyAfter(
  write: (store: CustomerStore) => Promise<unknown>,
  model = modelWith(),
  newModel = model,
) {
  const [source, copy] = [await open(model), await open(newModel)];
  await write(source);
  for await (const { customers } of source.export({ after: NO_BYTES }, anyCall))
    for (const history of customers) await copy.restore({ ...history, knownAppends: undefined }, anyCall);
  return copy;
}

describe('an append id that was restored without its digest', () => {
  const first = [sold(5, { till: ' left ' }), sold(7)];
  const append = (store: CustomerStore) => store.append(toTill(first), anyCall);

  it('answers its retry, and refuses other events', async () => {
    const copy = await copyAfter(append);
    expect(await append(copy)).toMatchObject({ repeated: true, firstRevision: 0, lastRevision: 1 });
    const others = [
      toTill([first[0]!]),
      toTill([...first, sold(9)]),
      toTill(first.toReversed()),
      toTill([first[0]!, sold(8)]),
      toTill([sold(5), sold(7)]),
      toTill([first[0]!, sold(7, { card: '1234' })]),
      toTill([first[0]!, anEvent('voided', { cents: 7 })]),
      toTill([first[0]!, { ...sold(7), occurredAtMs: 1000 }]),
      toTill([first[0]!, { ...sold(7), metadata: utf8Bytes('{"by":"jon"}') }]),
      anAppend('ida', [anOrder('a'), anOrder('b')], { appendId: appendIdOf(1) }),
    ];
    for (const other of others) await expect(copy.append(other, anyCall)).rejects.toMatchObject(REUSED);
    const put = aWrite('ida', [{ name: 'cart', value: 1 }], { appendId: appendIdOf(1) });
    await expect(copy.write(put, anyCall)).rejects.toMatchObject(REUSED);
  });

  it('answers its retry after the schema has gained a default', async () => {
    const copy = await copyAfter(append, modelWith(), modelWith([], tillWith({ tip: z.int().default(0) })));
    expect(await append(copy)).toMatchObject({ repeated: true });
  });

  it('compares each stream of a write', async () => {
    const write = (cents: number): WriteRequest =>
      aWrite('ida', [], {
        appendId: appendIdOf(1),
        streams: [anAppend('ida', [anOrder('a')]), toTill([sold(cents)])],
      });
    const copy = await copyAfter((store) => store.write(write(5), anyCall));
    expect(await copy.write(write(5), anyCall)).toMatchObject({ repeated: true });
    await expect(copy.write(write(6), anyCall)).rejects.toMatchObject(REUSED);
  });

  it('allows for what filters and masks have done', async () => {
    const sent = [sold(0), sold(5, { card: '4000111122223333' })];
    const model = modelWith([
      filter({ name: 'no-probes', of, keep: ({ data }) => data.cents > 0 }),
      sanitize({ name: 'mask', of, mask: { 'data.card': (card) => card.slice(-4) } }),
    ]);
    const copy = await copyAfter((store) => store.append(toTill(sent), anyCall), model);
    expect(await copy.append(toTill(sent), anyCall)).toMatchObject({ repeated: true, filteredEvents: 1 });
    await expect(copy.append(toTill([sold(0), sold(6)]), anyCall)).rejects.toMatchObject(REUSED);
  });

  it('allows for what enrich has changed', async () => {
    const model = modelWith([
      enrich({ name: 'place', of, add: async () => ({ data: { till: 'upstairs' } }) }),
    ]);
    const copy = await copyAfter(append, model);
    expect(await append(copy)).toMatchObject({ repeated: true });
    await expect(copy.append(toTill([first[0]!]), anyCall)).rejects.toMatchObject(REUSED);
  });
});

describe('a retry with its fields in another order', () => {
  const withMetadata = (event: ProposedEvent, json: string) => ({ ...event, metadata: utf8Bytes(json) });
  const first = withMetadata(anEvent('sold', { cents: 5, card: '1234' }), '{"by":"jon","desk":2}');
  const reordered = withMetadata(anEvent('sold', { card: '1234', cents: 5 }), '{ "desk": 2, "by": "jon" }');
  const REPEATED = { repeated: true, firstRevision: 0, lastRevision: 0 };
  const mask = sanitize({ name: 'mask', of, mask: { 'data.card': (card) => card.slice(-2) } });

  async function storeWithFirst(model = modelWith()) {
    const store = await open(model);
    await store.append(toTill([first]), anyCall);
    return store;
  }

  it.each([
    ['no stages', []],
    ['a stage', [mask]],
  ])('is a repeat with %s, and other values are not', async (_, stages) => {
    const store = await storeWithFirst(modelWith(stages));
    expect(await store.append(toTill([reordered]), anyCall)).toMatchObject(REPEATED);
    const others = [
      [{ ...reordered, data: sold(6, { card: '1234' }).data }],
      [{ ...reordered, data: sold(5).data }],
      [{ ...reordered, type: 'voided' }],
      [{ ...reordered, occurredAtMs: 1000 }],
      [withMetadata(reordered, '{"by":"jon"}')],
      [reordered, reordered],
    ];
    for (const other of others)
      await expect(store.append(toTill(other), anyCall)).rejects.toMatchObject(REUSED);
    const appends = [reordered, sold(6)].map((event) => toTill([event]));
    const { checks } = await store.checkAppends(
      { customerId: 'ida', aggregateType: 'till', appends },
      anyCall,
    );
    expect(checks).toMatchObject([{ answer: REPEATED }, { answer: REUSED }]);
  });

  it.each([
    ['gained a default', { tip: z.int().default(0) }],
    ['gained a normal form', { card: z.string().transform((card) => `#${card}`) }],
  ])('is a repeat after the schema has %s', async (_, more) => {
    const [source, copy] = [await storeWithFirst(), await open(modelWith([], tillWith(more)))];
    for await (const { customers } of source.export({ after: NO_BYTES }, anyCall))
      for (const history of customers) await copy.restore(history, anyCall);
    expect(await copy.append(toTill([reordered]), anyCall)).toMatchObject(REPEATED);
  });

  it('must have the streams and values of the first write', async () => {
    const store = await open(modelWith());
    const order = anAppend('ida', [anOrder('a')]);
    const write = (id: number, streams: WriteRequest['streams'], value?: number) =>
      store.write(
        aWrite('ida', value ? [{ name: 'cart', value }] : [], { appendId: appendIdOf(id), streams }),
        anyCall,
      );
    await write(1, [toTill([first]), order]);
    expect(await write(1, [toTill([reordered]), order])).toMatchObject({ repeated: true });
    await expect(write(1, [toTill([reordered])])).rejects.toMatchObject(REUSED);
    await expect(write(1, [toTill([reordered]), order], 1)).rejects.toMatchObject(REUSED);
    await write(2, [toTill([first])], 1);
    await expect(write(2, [toTill([reordered])])).rejects.toMatchObject(REUSED);
    await expect(write(2, [toTill([reordered])], 2)).rejects.toMatchObject(REUSED);
  });

  it('needs the stored events as proof, unlike an exact retry', async () => {
    const store = await storeWithFirst();
    await store.append(anAppend('ida', [anOrder('a')]), anyCall);
    await store.remove({ customerId: 'ida', aggregateType: 'till' }, anyCall);
    expect(await store.append(toTill([first]), anyCall)).toMatchObject(REPEATED);
    await expect(store.append(toTill([sold(6)]), anyCall)).rejects.toMatchObject(REUSED);
  });
});
