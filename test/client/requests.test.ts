import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { appendRequest } from '../../src/client/calls/append-request.js';
import { getRequest } from '../../src/client/calls/lookup-request.js';
import type { NewEvent, TimeInput } from '../../src/client/types.js';

function thrownBy(act: () => unknown): Error {
  try {
    act();
  } catch (thrown) {
    return thrown as Error;
  }
  throw new Error('nothing was thrown');
}

const requestOf = (event: NewEvent) => appendRequest({ customerId: 'ben', events: event });

describe('times in requests of the client', () => {
  it.each(['2023-08-15T14:30:00Z', '2023-08-15 16:30 +0200', new Date('2023-08-15T14:30:00Z')])(
    '%s is the same time as the others',
    (time) => {
      const expected = Date.UTC(2023, 7, 15, 14, 30);
      expect(requestOf({ type: 'noted', data: {}, occurredAt: time }).events[0]!.occurredAtMs).toBe(expected);
      expect(getRequest('ben', { atTime: time }).asOf).toEqual({ kind: 'time', timeMs: expected });
    },
  );

  it.each(['Parcel 12', '2023-08-15 14:30', '2023-06-31T00:00:00Z', '15.08.2023', '1', new Date(Number.NaN)])(
    '%s is refused',
    (time) => {
      expect(() => requestOf({ type: 'noted', data: {}, occurredAt: time })).toThrow(
        /^events\[0\]\.occurredAt /,
      );
      expect(() => getRequest('ben', { atTime: time })).toThrow(/^atTime .*, not /);
    },
  );
});

describe('Temporal values in requests of the client', () => {
  const { Temporal } = Object(globalThis);
  const occurredAtMs = (occurredAt: TimeInput) =>
    requestOf({ type: 'noted', data: {}, occurredAt }).events[0]!.occurredAtMs;

  it.each([
    Temporal.Instant.from('2023-08-15T14:30:00.250999Z'),
    Temporal.ZonedDateTime.from('2023-08-15T09:30:00.25[America/Chicago][u-ca=hebrew]'),
  ])('%s counts to the millisecond', (time) => {
    const expected = Date.UTC(2023, 7, 15, 14, 30, 0, 250);
    expect(occurredAtMs(time)).toBe(expected);
    expect(getRequest('ben', { atTime: time }).asOf).toEqual({ kind: 'time', timeMs: expected });
  });

  it('a PlainDate means what its text does, in any calendar', () => {
    const day = Temporal.PlainDate.from('2023-08-15').withCalendar('japanese');
    expect(occurredAtMs(day)).toBe(Date.UTC(2023, 7, 15));
    expect(getRequest('ben', { occurredBy: day })).toEqual(getRequest('ben', { occurredBy: '2023-08-15' }));
  });

  it.each([
    ['PlainDateTime', '2023-08-15T14:30', 'toZonedDateTime'],
    ['PlainTime', '14:30', 'pass a Temporal.Instant'],
    ['PlainYearMonth', '2023-08', 'pass a Temporal.Instant'],
    ['PlainMonthDay', '08-15', 'pass a Temporal.Instant'],
    ['Duration', 'PT1H', 'add it to'],
  ])('a %s is refused by name', (type, text, advice) => {
    expect(() => occurredAtMs(Temporal[type].from(text))).toThrow(
      new RegExp(`^events\\[0\\].occurredAt is a Temporal.${type}, .*${advice}`),
    );
  });

  it('is refused in data, which holds only JSON', () => {
    expect(() => requestOf({ type: 'noted', data: { at: Temporal.Now.instant() } })).toThrow(
      /is a Temporal.Instant, .* with toString\(\)/,
    );
  });
});

describe('values in requests of the client', () => {
  class Money {
    readonly cents = 5;
  }
  const loop: Record<string, unknown> = { step: {} };
  (loop.step as Record<string, unknown>).back = [loop];
  const shared = { sku: 'M-1' };

  it.each([
    ['a number that is none', Number('5 kg'), 'is NaN, which JSON cannot hold'],
    ['infinity', 1 / 0, 'is Infinity'],
    ['a bigint', 12n, 'write it as text'],
    ['a function', () => 1, 'is a function'],
    ['a symbol', Symbol('s'), 'is a symbol'],
    ['a Date', new Date(0), 'write it with toISOString()'],
    ['a Map', new Map([['a', 1]]), 'is a Map'],
    ['a Set', new Set([1]), 'is a Set'],
    ['bytes', new Uint8Array(2), 'is a Uint8Array'],
    ['an object of a class', new Money(), 'is a Money'],
    ['a boxed number', Object(5), 'is a Number'],
    ['half of an emoji', '\u{1f389}'.slice(0, 1), 'has half of a surrogate pair'],
  ])('are refused where JSON has no such thing: %s', (_what, value, reason) => {
    const places: [NewEvent, string, string][] = [
      [{ type: 'noted', data: value }, 'events[0].data ', ''],
      [{ type: 'noted', data: { weights: ['1 kg', value] } }, 'events[0].data.weights[1] ', 'weights[1]'],
      [
        { type: 'noted', data: {}, metadata: { 'sent by': value } },
        'events[0].metadata["sent by"] ',
        '["sent by"]',
      ],
    ];
    for (const [event, place, path] of places) {
      const error = thrownBy(() => requestOf(event));
      expect(error).toMatchObject({ code: 'INVALID_EVENT', details: { path } });
      expect(error.message.startsWith(place)).toBe(true);
      expect(error.message).toContain(reason);
    }
  });

  it('are refused where a list has holes or nothing in a place', () => {
    // biome-ignore lint/suspicious/noSparseArray: it is what is tested
    expect(() => requestOf({ type: 'noted', data: [1, , 3] })).toThrow('events[0].data[1] is undefined');
    expect(() => requestOf({ type: 'noted', data: [undefined] })).toThrow('events[0].data[0] is undefined');
  });

  it('are refused when they contain themselves, but may be there twice', () => {
    expect(() => requestOf({ type: 'noted', data: { loop } })).toThrow(
      'events[0].data.loop.step.back[0] is an',
    );
    expect(textOf({ first: shared, second: [shared] })).toBe(
      '{"first":{"sku":"M-1"},"second":[{"sku":"M-1"}]}',
    );
  });

  const textOf = (data: unknown) =>
    Buffer.from(requestOf({ type: 'noted', data }).events[0]!.data).toString();

  it('are sent as JSON.stringify writes them where JSON can hold them', async () => {
    const json = fc.jsonValue({ maxDepth: 4 });
    await fc.assert(fc.property(json, (value) => void expect(textOf(value)).toBe(JSON.stringify(value))));
    expect(textOf({ a: undefined, b: null, c: 'C:\\udaten 🎉' })).toBe('{"b":null,"c":"C:\\\\udaten 🎉"}');
  });
});

describe('names in requests of the client', () => {
  const noted = { type: 'noted', data: {} };

  it.each([
    [{ ...noted, meta: {} }, "events[0] has no member 'meta'; "],
    [{ ...noted, occuredAt: new Date() }, "events[0] has no member 'occuredAt'; did you mean occurredAt?"],
    [{ ...noted, id: 7 }, 'there are type, data, version, metadata, occurredAt'],
  ])('are refused in events where there are none: %j', (event, message) => {
    expect(() => requestOf(event)).toThrow(message);
  });

  it('are refused in notModifiedSince, which takes a whole lookup', () => {
    const since = { revision: 3n, stateVersion: 1 };
    const lookup = { ...since, status: 'found', state: {}, recordedAt: new Date(), sessionToken: '' };
    expect(getRequest('ben', { notModifiedSince: lookup }).notModifiedSince).toMatchObject({ revision: 3 });
    expect(() => getRequest('ben', { notModifiedSince: { ...since, version: 1 } as typeof since })).toThrow(
      "notModifiedSince has no member 'version'",
    );
  });
});
