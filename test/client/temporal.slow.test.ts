import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, type TimerCall } from '../../src/client/index.js';
import { startRealNode } from '../support/real-node.js';

const { Temporal } = Object(globalThis);
const inChicago = (text: string) => Temporal.ZonedDateTime.from(`${text}[America/Chicago]`);
const MORNING = inChicago('2024-03-01T08:00');
const MORNING_DATE = new Date('2024-03-01T14:00:00Z');
const NO_ZONE = MORNING.toPlainDateTime();
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });

async function openClient() {
  const node = await startRealNode({ partitions: 1 });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  return client;
}

describe('the client takes a ZonedDateTime', () => {
  it('in a report, and leaves the report as it is', async () => {
    const client = await openClient();
    const order = Object.freeze({ id: '7', currency: 'EUR', totalMinor: 500, placedAt: MORNING });
    const origin = { source: 'shop', customerId: 'ana', asOf: MORNING.add({ days: 1 }), history: true };
    await client.report({ ...origin, order });
    expect(await client.orders('ana')).toMatchObject([{ placedAt: MORNING_DATE }]);
    await client.report({ ...origin, profile: { consents: { letter: { given: true, at: MORNING } } } });
    expect(await Array.fromAsync(client.read('ana'))).toContainEqual(
      expect.objectContaining({ type: 'consent-given', occurredAt: MORNING_DATE }),
    );
    await expect(client.report({ ...origin, order: { ...order, placedAt: NO_ZONE } })).rejects.toThrow(
      "the report's order.placedAt is a Temporal.PlainDateTime",
    );
  });

  it('in `identify`', async () => {
    const client = await openClient();
    const found = await client.identify({ customerId: 'ana' }, { occurredAt: MORNING, asOf: MORNING });
    expect(found).toMatchObject({ customerId: 'ana' });
  });

  it('in the condition of a segment', async () => {
    const client = await openClient();
    const condition = (gte: typeof MORNING) => ({ state: 'registeredAtMs', gte });
    const segment = await client.segments.define('recent', condition(MORNING));
    expect(segment.condition).toEqual(condition(MORNING_DATE.toISOString()));
    await expect(client.segments.preview(condition(NO_ZONE))).rejects.toThrow(
      "the condition's 'gte' is a Temporal.PlainDateTime",
    );
  });

  it('as the start of a consumer, and as the date of a timer', async () => {
    const client = await openClient();
    await client.append('ana', tagged('vip'));
    const fired = Promise.withResolvers<TimerCall>();
    const at = Temporal.Now.zonedDateTimeISO('Asia/Tokyo').add({ seconds: 1 });
    await using _consumer = client.consume('reminders', { from: MORNING, onTimer: fired.resolve }, () => ({
      later: [{ name: 'remind', at }],
    }));
    expect((await fired.promise).dueAt.getTime()).toBeGreaterThanOrEqual(at.epochMilliseconds);
    expect(() => client.consume('days', { from: MORNING.toPlainDate() }, () => {})).toThrow(
      'from is a Temporal.PlainDate, which has no time zone',
    );
  });
});

it('a Duration in place of milliseconds is refused by name', async () => {
  const client = await openClient();
  const hour = Temporal.Duration.from({ hours: 1 });
  await expect(client.get('ana', { deadlineMs: hour })).rejects.toThrow(/deadlineMs .* Temporal.Duration/);
  await expect(client.values.put('ana', 'cart', 1, { ttlMs: hour })).rejects.toThrow(
    /ttlMs .* Temporal.Duration/,
  );
});
