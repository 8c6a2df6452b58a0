import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadModel } from '../../src/adapters/model-file.js';
import { ACTIVITY_STATE_LIMITS } from '../../src/core/model/activity.js';
import { customerEvents } from '../../src/core/model/customer-events.js';
import { CUSTOMER_STATE_LIMITS } from '../../src/core/model/customer-state.js';
import {
  type Aggregate,
  checkProjection,
  customer,
  type DefinedProjection,
} from '../../src/core/model/index.js';
import { given, occurredAtMs, recorded } from '../support/given.js';

const docs = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'reference', 'models.md'), 'utf8');
/** As a reader sees it: lines end where there is room. */
const prose = docs.replace(/\s+/g, ' ');

describe('the examples in docs/reference/models.md', () => {
  let directory: string;
  let wishlist: Aggregate;
  let seat: Aggregate;
  const loadExample = async (name: string) => {
    const example = docs.split('```ts\n').find((text) => text.startsWith(`// ${name}\n`))!;
    const path = join(directory, name);
    writeFileSync(path, example.split('```')[0]!);
    return await loadModel([path]);
  };
  const load = async (name: string) => (await loadExample(name)).aggregate(name.split('.')[0]!);
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'ringfold-model-docs-'));
    [wishlist, seat] = [await load('wishlist.ts'), await load('seat.ts')];
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it('folds', () => {
    const events = [
      { type: 'item-added', version: 2, data: { sku: 'b-1', title: 'A bicycle' } },
      { type: 'item-added', version: 1, data: { sku: 'b-2' } },
      { type: 'item-removed', data: { sku: 'b-1' } },
      { type: 'shared', data: { email: 'bo@example.com' } },
    ];
    const state = events.reduce<unknown>(
      (sofar, event, revision) => wishlist.fold(sofar, recorded({ ...event, revision })),
      wishlist.initial,
    );
    expect(state).toEqual({
      items: { 'b-2': { title: 'b-2', addedAtMs: occurredAtMs(1) } },
      sharedWith: ['bo@example.com'],
    });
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

  it('add up the numbers from 0 to 100 by parity', async () => {
    const { projections } = await loadExample('numbers.ts');
    const events = Array.from({ length: 101 }, (_, value) => ({ type: 'drawn', data: { value } }));
    const totals = checkProjection(projections[0] as DefinedProjection<number>, events);
    const shown = totals.map(({ key, value }) => `{ key: '${key}', value: ${value} }`).join(', ');
    expect(docs).toContain(`checkProjection(sumByParity, events); // [${shown}]`);
    const [even, odd] = totals.map(({ value }) => value.toLocaleString('en'));
    expect(prose).toContain(`\`even\` has the total ${even} and \`odd\` ${odd}`);
  });

  it('takes the event that the command line shows', () => {
    const [, data] = /ringfold append alice item-added '(.*)' --aggregate wishlist/.exec(docs)!;
    expect(wishlist.check('item-added', undefined, JSON.parse(data!)).version).toBe(2);
  });
});

describe('docs/reference/models.md', () => {
  it('names every event of the built-in customer, and its data', () => {
    const rows = docs
      .split('## The built-in customer')[1]!
      .split('\n')
      .filter((line) => line.startsWith('| `'));
    const named = rows.flatMap((row) =>
      [...row.split('|')[1]!.matchAll(/`([^`]+)`/g)].map((match) => match[1]),
    );
    expect(named).toEqual(customer.eventTypes);
    for (const [name, schema] of Object.entries(customerEvents)) {
      const type = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
      const row = rows.find((line) => line.includes(`\`${type}\``))!;
      for (const member of Object.keys(schema.shape)) expect(row).toMatch(new RegExp(`\`${member}\\??\``));
    }
  });

  it('tells the bounds of the customer’s state', () => {
    const { consentsMax, tagsMax, noteTextLengthMax } = CUSTOMER_STATE_LIMITS;
    expect(prose).toContain(`at most ${consentsMax} consents and ${tagsMax} tags`);
    expect(prose).toContain(`${noteTextLengthMax} characters`);
  });

  it('tells the bounds of the state of activity', () => {
    const { typesMax, lastDataLengthMax } = ACTIVITY_STATE_LIMITS;
    expect(prose).toContain(`The first ${typesMax} types`);
    expect(prose).toContain(`at most ${lastDataLengthMax} characters`);
  });
});
