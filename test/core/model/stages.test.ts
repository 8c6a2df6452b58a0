import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, expectTypeOf, it } from 'vitest';
import { loadModel } from '../../../src/adapters/model-file.js';
import {
  activity,
  customer,
  customerModel,
  enrich,
  filter,
  type Stage,
  sanitize,
} from '../../../src/core/model/index.js';
import { gapsText, modelGaps, summaryOf } from '../../../src/core/model/model-summary.js';
import { withoutSecrets } from '../../../src/core/model/stage.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const removing = (name: string, field = 'data.a') =>
  sanitize({ name, of: customer, remove: [field as never] });

it('types a stage by its events', () => {
  const orders = { name: 'a', of: customer, events: ['order-placed'] } as const;
  filter({ ...orders, keep: ({ data }) => expectTypeOf(data.itemCount).toEqualTypeOf<number>() });
  sanitize({
    ...orders,
    mask: { 'data.total.amountMinor': (value) => expectTypeOf(value).toEqualTypeOf<number>() },
  });
  // @ts-expect-error: the field is misspelt
  sanitize({ ...orders, mask: { 'data.orderID': () => '' } });
  // @ts-expect-error: the schema wants a number
  enrich({ ...orders, add: async () => ({ data: { itemCount: 'two' } }) });
  // @ts-expect-error: there is no such event
  expect(() => filter({ ...orders, events: ['order-plaecd'], keep: () => true })).toThrow(
    "Did you mean 'order-placed'?",
  );
});

it('hides fields in every item of a list, and in metadata', () => {
  const stage = sanitize({
    name: 'a',
    of: activity,
    remove: ['metadata.ip'],
    mask: { 'data.cards.number': () => '*' },
  });
  const data = { cards: [{ number: 1 }, null, {}, [{ number: 2 }]] };
  const event = { customerId: 'ana', type: 'a', occurredAtMs: undefined, data, metadata: { ip: 1, by: 2 } };
  expect(withoutSecrets([stage], event)).toEqual({
    ...event,
    data: { cards: [{ number: '*' }, null, {}, [{ number: '*' }]] },
    metadata: { by: 2 },
  });
});

it.each(['card', 'data', 'data..a', 'data.cards[0]', 'data.cards.0.number', 'data.*'])(
  'refuses to remove %s',
  (field) => {
    expect(() => removing('a', field)).toThrow('is no field');
  },
);

it('names stages that another node has, defines otherwise or orders otherwise', () => {
  const summary = (intake: Stage[]) => summaryOf(customerModel.withAggregates([], [], intake));
  const [a, b] = [removing('a'), removing('b')];
  const lacking = (...own: Stage[]) => gapsText(modelGaps(summary(own), summary([a, b])));
  expect(lacking(removing('c'), a, removing('b'))).toBe('');
  expect(lacking(b)).toBe("stage 'a'");
  expect(lacking(a, removing('b', 'data.b'))).toBe("another definition or position of stage 'b'");
  expect(lacking(b, a)).toContain("position of stage 'a'");
});

it('loads the stages of a file in the order of `intake`, and refuses any that would not run', async () => {
  const load = async (exports: string) => {
    const path = join(await temporaryDirectory(), 'model.ts');
    const head = `import { customer, filter } from 'ringfold/model';
      const [a, b] = ['a', 'b'].map((name) => filter({ name, of: customer, keep: () => true }));`;
    await writeFile(path, head + exports);
    return (await loadModel([path])).intake.map(({ name }) => name);
  };
  expect(await load('export { a }; export const intake = [b, [a]];')).toEqual(['b', 'a']);
  expect(await load("export { customer }; export const intake = ['web', 'shop'];")).toEqual([]);
  await expect(load('export const stages = [[a]];')).rejects.toThrow("exports the stage 'a'");
  await expect(load('export const stages = [a];')).rejects.toThrow("exports the stage 'a'");
  await expect(load('export const intake = [a, () => true];')).rejects.toThrow('intake must be a list');
  await expect(load('export const intake = [a, a];')).rejects.toThrow("two stages have the name 'a'");
});
