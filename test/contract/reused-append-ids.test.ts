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

async function open(model: Model): Promise<CustomerStore> {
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
