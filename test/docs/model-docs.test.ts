import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadModel } from '../../src/adapters/model-file.js';
import {
  type Aggregate,
  checkProjection,
  customer,
  type DefinedProjection,
} from '../../src/core/model/index.js';
import { ACTIVITY_STATE_LIMITS } from '../../src/core/shop/activity.js';
import { ORDER_ITEMS_MAX } from '../../src/core/shop/customer-events.js';
import { customerIndexes } from '../../src/core/shop/customer-indexes.js';
import { given, recorded } from '../support/given.js';
import { codeBlocks, ROOT } from './markdown.js';

const read = (page: string) => readFileSync(join(ROOT, 'docs', page), 'utf8');
const docs = read('reference/models.md');
const customerDocs = read('reference/customer-model.md');
/** The text without its line breaks. */
const proseOf = (page: string) => page.replace(/\s+/g, ' ');

describe('the examples of models', () => {
  let directory: string;
  let wishlist: Aggregate;
  let seat: Aggregate;
  const loadFile = (name: string, text: string) => {
    writeFileSync(join(directory, name), text);
    return loadModel([join(directory, name)]);
  };
  const loadExample = (name: string) =>
    loadFile(
      name,
      codeBlocks('docs/reference/models.md').find(({ text }) => text.startsWith(`// ${name}\n`))!.text,
    );
  const load = async (name: string) => (await loadExample(name)).aggregate(name.split('.')[0]!);
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ringfold-model-docs-'));
    const [changedWishlist] = codeBlocks('docs/guides/change-a-model.md');
    wishlist = (await loadFile('wishlist.ts', changedWishlist!.text)).aggregate('wishlist');
    seat = await load('seat.ts');
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it('fold events of both versions', () => {
    const events = [
      { type: 'added', version: 2, data: { sku: 'b-1', quantity: 3 } },
      { type: 'added', version: 1, data: { sku: 'b-2' } },
      { type: 'added', version: 2, data: { sku: 'b-3', quantity: 2 } },
      { type: 'removed', data: { sku: 'b-3' } },
    ];
    const state = events.reduce<unknown>(
      (sofar, event, revision) => wishlist.fold(sofar, recorded({ ...event, revision })),
      wishlist.initial,
    );
    expect(state).toEqual({ 'b-1': 3, 'b-2': 1, 'b-3': 0 });
  });

  it('fold an event with the default of its schema', async () => {
    const { state } = given(await load('cart.ts'), { type: 'item-added', data: { count: 2 } });
    expect(state).toEqual({ items: 2, note: '' });
  });

  it('retain events', async () => {
    expect(await load('meter.ts')).toMatchObject({ type: 'meter', retain: { maxCount: 1000 } });
  });

  it('keep the fact that happened last', () => {
    const changes = [
      { row: '12', occurredAtMs: 2000, isTimeGiven: true },
      { row: '7', occurredAtMs: 1000, isTimeGiven: true },
    ];
    const state = changes.reduce<unknown>(
      (sofar, { row, ...times }) => seat.fold(sofar, recorded({ type: 'changed', data: { row }, ...times })),
      seat.initial,
    );
    expect(state).toEqual({ row: '12', changedAtMs: 2000 });
  });

  it('find customers by place', async () => {
    const { indexes } = await loadExample('places.ts');
    const { state } = given(customer, {
      type: 'registered',
      data: { address: { street: 'Rue 1', city: 'Lyon', country: 'FR' } },
    });
    const place = indexes.find(({ name }) => name === 'place')!;
    expect(place.keysOf(state, 'ana')).toEqual([['FR', 'Lyon']]);
    expect(place.keysOf(customer.initial, 'ana')).toEqual([]);
  });

  it('add up the revenue of each day', async () => {
    const { projections } = await loadExample('revenue.ts');
    const paid = (amountMinor: number, day: string) => ({
      type: 'payment-received',
      data: { amount: { amountMinor, currency: 'EUR' } },
      occurredAtMs: Date.parse(day),
    });
    const events = [paid(200, '2026-12-02'), paid(30, '2026-12-01'), paid(1, '2026-12-02T23:59:59Z')];
    expect(checkProjection(projections[0] as DefinedProjection<number>, events)).toEqual([
      { key: '2026-12-01', value: 30 },
      { key: '2026-12-02', value: 201 },
    ]);
  });
});

describe('docs/reference/customer-model.md', () => {
  const firstCells = (heading: string) =>
    customerDocs
      .split(/^#+ /m)
      .find((section) => section.startsWith(`${heading}\n`))!
      .match(/(?<=^\| `)[^`]+/gm)!;

  it('names every event', () => {
    expect(firstCells('Events')).toEqual(customer.eventTypes);
  });

  it('names every field of the state', () => {
    expect(firstCells('State').sort()).toEqual(Object.keys(customer.initial).sort());
  });

  it('names every index', () => {
    expect(new Set(firstCells('Indexes'))).toEqual(new Set(customerIndexes.map(({ name }) => name)));
  });

  it('states the bound of an order', () => {
    const prose = proseOf(customerDocs);
    expect(prose).toContain(`at most ${ORDER_ITEMS_MAX.toLocaleString('en')} items`);
  });
});

it('docs/reference/models.md states the bounds of the state of activity', () => {
  const { typesMax, lastDataLengthMax } = ACTIVITY_STATE_LIMITS;
  expect(proseOf(docs)).toContain(`The first ${typesMax} types`);
  expect(proseOf(docs)).toContain(`at most ${lastDataLengthMax} characters`);
});
