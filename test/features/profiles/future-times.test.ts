/** A fact that is dated ahead counts as of its recording. The law of opt-outs has the consents. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CustomerState, defineAggregate, given, isOutdated, z } from '../../../src/core/model/index.js';
import {
  consentRecordOf,
  consentTimes,
  inForce,
  originOf,
} from '../../../src/core/shop/profile/consent-answers.js';
import { collect } from '../../support/collect.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { waitUntil } from '../../support/wait-until.js';

const FAR = new Date('2125-01-01T00:00:00Z');

const seat = defineAggregate({
  type: 'seat',
  stateVersion: 1,
  initial: { row: '', changedAtMs: 0 },
  events: {
    changed: {
      schema: z.strictObject({ row: z.string() }),
      fold: (state, event) =>
        isOutdated(event, state.changedAtMs)
          ? state
          : { row: event.data.row, changedAtMs: event.occurredAtMs },
    },
  },
});

let shop: TrackedShop;

beforeAll(async () => {
  shop = await TrackedShop.start({ aggregates: [seat] });
});
afterAll(() => shop.close());

/** Returns a time that is after all earlier writes. */
async function now(): Promise<Date> {
  const nowMs = Date.now();
  await waitUntil(() => Date.now() > nowMs, 'the next millisecond');
  return new Date();
}

const rename = (customerId: string, name: string, occurredAt: Date) =>
  shop.client.append(customerId, { type: 'name-changed', data: { name }, occurredAt });

async function stateOf(customerId: string): Promise<CustomerState> {
  return (await shop.client.person<CustomerState>(customerId))!.state!;
}

it('lets a later append or report replace a name of the year 2125, and keeps the date in the event', async () => {
  await rename('john', 'John', FAR);
  await rename('john', 'Pete', await now());
  expect((await stateOf('john')).profile.name).toBe('Pete');
  await rename('john', 'John', FAR);
  expect(await shop.client.get('john', { occurredBy: await now() })).toMatchObject({
    state: { profile: { name: 'John' } },
  });
  const report = { source: 'app', customerId: 'john', asOf: await now(), profile: { name: 'Paul' } };
  expect((await shop.client.report(report)).warnings).toEqual([]);
  expect((await stateOf('john')).profile.name).toBe('Paul');
  expect((await collect(shop.client.read('john')))[0]!.occurredAt).toEqual(FAR);
});

it("does so for a linked customer's name", async () => {
  await rename('kim', 'Kim', FAR);
  await rename('kim-2', 'Kimberly', await now());
  await shop.client.link('kim', 'kim-2');
  expect((await stateOf('kim')).profile.name).toBe('Kimberly');
});

it('does so in a model that uses isOutdated', async () => {
  const move = (row: string, occurredAt: Date) =>
    shop.client.append('lea', { type: 'changed', data: { row }, occurredAt }, { aggregate: 'seat' });
  await move('A', FAR);
  await move('B', await now());
  expect(await shop.client.get('lea', { aggregate: 'seat' })).toMatchObject({ state: { row: 'B' } });
});

it("believes a date in a model's test", () => {
  const changed = (row: string, occurredAt: Date) =>
    ({ type: 'changed', data: { row }, occurredAt }) as const;
  given(seat, [changed('A', FAR)])
    .when(changed('B', new Date('2124-01-01')))
    .then({ row: 'A', changedAtMs: FAR.getTime() });
});

it('stores a report from the future with a warning, and lets the next one replace it', async () => {
  const sender = { source: 'app', customerId: 'mia' };
  const order = { id: 'o-1', placedAt: FAR, currency: 'EUR', totalMinor: 900 };
  for (const report of [{ profile: { name: 'Mia' } }, { order }])
    expect(await shop.client.report({ ...sender, asOf: FAR, ...report })).toMatchObject({
      status: 'stored',
      warnings: [{ code: 'time-ahead' }],
    });
  await shop.client.report({ ...sender, asOf: await now(), profile: { name: 'Mia Lee' } });
  await shop.client.report({ ...sender, asOf: await now(), order: { ...order, totalMinor: 700 } });
  const { profile, orders, spend } = await stateOf('mia');
  expect([profile.name, orders.placed, spend.EUR!.placedMinor]).toEqual(['Mia Lee', 1, 700]);
  expect(orders.lastAtMs).toBeLessThanOrEqual(Date.now());
});

it('stores a tracked message from the future', async () => {
  const identify = (name: string, timestamp: Date) =>
    shop.post('identify', { userId: 'ned', timestamp, traits: { name } });
  await identify('Ned', FAR);
  expect((await stateOf('ned')).profile.name).toBe('Ned');
  await identify('Edward', await now());
  expect((await stateOf('ned')).profile.name).toBe('Edward');
});

it('counts an opt-out that lost to a consent from the future before level 13', () => {
  const [recordedAtMs, purpose] = [Date.UTC(2026, 0), 'news'];
  const before = { state: { consents: { [purpose]: { givenAtMs: FAR.getTime() } } }, times: {} };
  const { fact, answers } = consentRecordOf(before, purpose);
  const optOut = { ...originOf({ name: 'mailer' }), kind: 'no', atMs: recordedAtMs + 1000 } as const;
  const times = consentTimes(before, { fact, answers: [...answers, optOut] });
  expect(inForce(consentRecordOf({ ...before, times }, purpose).answers)).toHaveLength(1);
  const foldedAgain = { state: { consents: { [purpose]: { givenAtMs: recordedAtMs } } }, times };
  expect(inForce(consentRecordOf(foldedAgain, purpose).answers)).toEqual([]);
});
