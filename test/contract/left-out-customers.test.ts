/** A search of an author's index has every customer, or fails. */
import { afterEach, describe, expect, it } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { LIMITS } from '../../src/core/limits.js';
import { createModel, defineAggregate, defineIndex, z } from '../../src/core/model/index.js';
import type { KeySelection } from '../../src/core/model/view-types.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { waitUntil } from '../support/wait-until.js';
import { newDatabase, onEmbeddedEngine, openNode } from './engine.js';
import { all } from './view-model.js';

const KEYS_MAX = LIMITS.eventKeysPerCustomerMax;
const aggregateType = 'parcels';

const parcels = defineAggregate({
  type: aggregateType,
  stateVersion: 1,
  initial: { codes: [] as string[] },
  events: {
    sent: {
      schema: z.strictObject({ codes: z.string() }),
      fold: (_, { data }) => ({ codes: codesIn(data) }),
    },
  },
});
const byLast = defineIndex({
  name: 'last',
  version: 1,
  of: parcels,
  keys: ({ codes }) => codes.map(checked),
});
const byAny = defineIndex({ name: 'any', version: 1, of: parcels, eventKeys: ({ data }) => codesIn(data) });
const model = createModel([parcels], [byLast, byAny]);

function codesIn({ codes }: { codes: string }): string[] {
  return codes.split(' ');
}

function checked(code: string): string {
  if (code === 'torn') throw new Error('the label is torn');
  return code;
}

let node: RingfoldNode;
let database = newDatabase();
const open = async () => {
  node = await openNode({ database, model });
};
afterEach(async () => {
  await node.close();
  database = newDatabase();
});

const send = (customerId: string, ...codes: string[]) =>
  node.store.append(
    anAppend(customerId, [anEvent('sent', { codes: codes.join(' ') })], { aggregateType }),
    anyCall,
  );

async function sendMany(customerId: string, from: number, to: number) {
  for (let first = from; first < to; first += 250)
    await send(customerId, ...Array.from({ length: Math.min(250, to - first) }, (_, at) => `p${first + at}`));
}

async function find(index: string, keys: KeySelection) {
  const { customers } = await onceBuilt(() => node.queries.find({ ...all, index, keys }, anyCall));
  return customers.map(({ customerId }) => customerId);
}

/** Each path of a search must fail: one key, several at once, a range, and totals. */
async function expectLeftOut(index: string, customerId: string, key: string) {
  const selections = [{ equals: key }, { equals: 'absent' }, { equals: 'other' }, { prefix: key }, {}];
  const totals = () => onceBuilt(() => node.queries.readTotals({ ...all, index }, anyCall));
  const failure = {
    code: 'FOLD_FAILED',
    details: { index, customerId },
    message: expect.stringMatching(`left out customer '${customerId}'.*remove the customer`),
  };
  await expect(find(index, selections[0]!)).rejects.toMatchObject(failure);
  const outcomes = await Promise.allSettled([...selections.map((keys) => find(index, keys)), totals()]);
  expect(outcomes).toMatchObject(outcomes.map(() => ({ status: 'rejected', reason: failure })));
}

const redact = (customerId: string, revision: number) =>
  node.store.redact(
    { customerId, aggregateType, revision, path: ['codes'], replacement: utf8Bytes('"gone"') },
    anyCall,
  );

describe('an index whose function fails for a customer', () => {
  it.each([
    ['a later event', () => send('bo', 'p2')],
    ['a redaction', () => redact('bo', 0)],
    ['a removal', () => node.store.remove(aRemove('bo'), anyCall)],
  ])('fails every search until %s repairs that', async (_, repair) => {
    await open();
    await send('ana', 'p1');
    expect(await find('last', { equals: 'p1' })).toEqual(['ana']);
    await send('bo', 'p1', 'torn');
    await expectLeftOut('last', 'bo', 'p1');
    expect((await find('any', { equals: 'p1' })).sort()).toEqual(['ana', 'bo']);
    await repair();
    expect(await find('last', { equals: 'p1' })).toEqual(['ana']);
  });
});

describe('an index with `eventKeys`', () => {
  it('finds a customer by as many keys as it holds, however often they repeat', async () => {
    await open();
    await sendMany('ana', 0, KEYS_MAX);
    await sendMany('ana', 0, 300);
    for (const equals of ['p0', `p${KEYS_MAX - 1}`]) expect(await find('any', { equals })).toEqual(['ana']);
  });

  it('fails from one key more on, through further keys and a restart, until the customer is removed', async () => {
    await open();
    await send('bo', 'p5');
    await sendMany('ana', 0, KEYS_MAX + 1);
    await expectLeftOut('any', 'ana', 'p5');
    await expect(find('any', {})).rejects.toThrow(`more than ${KEYS_MAX} keys`);
    for (let first = KEYS_MAX + 1; first < 2 * KEYS_MAX + 250; first += 250) {
      await sendMany('ana', first, first + 250);
      await expect(find('any', {})).rejects.toThrow("left out customer 'ana'");
    }
    await node.close();
    await open();
    await expectLeftOut('any', 'ana', 'p5');
    await expect(find('any', {})).rejects.toThrow(`more than ${KEYS_MAX} keys`);
    await node.store.remove(aRemove('ana'), anyCall);
    expect(await find('any', { equals: 'p5' })).toEqual(['bo']);
  });

  it('answers again when redactions have left few enough keys', async () => {
    await open();
    await sendMany('ana', 0, KEYS_MAX + 250);
    await expectLeftOut('any', 'ana', 'p5');
    await redact('ana', 1);
    await expectLeftOut('any', 'ana', 'p5');
    await redact('ana', 2);
    for (const equals of ['p0', `p${KEYS_MAX + 249}`]) expect(await find('any', { equals })).toEqual(['ana']);
  });
});

onEmbeddedEngine(() => {
  it('the mark moves with its customer in a split', async () => {
    await open();
    await node.start({ client: 'localhost:1', control: 'localhost:2' });
    await sendMany('ana', 0, KEYS_MAX + 1);
    await expectLeftOut('any', 'ana', 'p5');
    const atHash = customerHash('', 'ana');
    await node.admin.splitPartition({ partition: node.map.numberOf(atHash), atHash });
    await waitUntil(() => node.record!.splits.length === 0, 'the split is done');
    await expectLeftOut('any', 'ana', 'p5');
    await node.store.remove(aRemove('ana'), anyCall);
    expect(await find('any', { equals: 'p5' })).toEqual([]);
  });
});
