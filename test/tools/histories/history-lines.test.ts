import { describe, expect, it } from 'vitest';
import type { CustomerHistory } from '../../../src/client/types.js';
import type { RecordedEvent } from '../../../src/core/customer-store.js';
import { customerHash } from '../../../src/core/hash.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { linesOf, parseHistoryLine } from '../../../src/tools/histories/history-lines.js';

const appendId = Buffer.alloc(16, 7);
const named = { customerId: 'ana "x"', customerHash: customerHash('', 'ana "x"'), customerDigest: NO_BYTES };

function aHistory(event: Partial<RecordedEvent> = {}): CustomerHistory {
  const { customerId } = named;
  return {
    ...named,
    removals: [],
    removedAppends: [],
    events: [
      {
        customerId,
        aggregateType: 'customer',
        revision: 3,
        type: 'tagged',
        version: 1,
        appendId,
        data: utf8Bytes('{"tag":"a"}'),
        metadata: NO_BYTES,
        recordedAtMs: 2000,
        occurredAtMs: 1000,
        isTimeGiven: true,
        ...event,
      },
    ],
  };
}

describe('lines of histories', () => {
  it.each([
    ['an event', {}],
    ['one that occurred when it was recorded', { occurredAtMs: 2000, isTimeGiven: false }],
    ['one that was recorded late', { isTimeGiven: false }],
    ['numbers that JavaScript would round', { data: utf8Bytes('{"id":9007199254740993,"price":0.10}') }],
    ['text that looks like the end of a line', { data: utf8Bytes('"\\"}],\\n{\\\\"') }],
    [
      'the state before it',
      { stateBefore: { state: utf8Bytes('{"sum":0.10,"n":1}'), stateVersion: 2, recordedAtMs: 1500 } },
    ],
    ['metadata, and times of any year', { metadata: utf8Bytes('{"by":[1,{}]}'), occurredAtMs: -9e14 }],
  ])('hold %s as it is', (_, event) => {
    const history = aHistory(event);
    const lines = [...linesOf(history)];
    expect(lines).toHaveLength(1);
    expect(parseHistoryLine(lines[0]!)).toEqual(history);
  });

  it('are one each, however JSON was laid out that was appended', () => {
    const [line] = linesOf(aHistory({ metadata: utf8Bytes('{\n "a b" : "c  d",\r\n\t"n": 1.50 }') }));
    expect(line).not.toMatch(/[\r\n]/);
    const [event] = parseHistoryLine(line!)!.events;
    expect(utf8Text(event!.metadata)).toBe('{"a b":"c  d","n":1.50}');
  });

  it('tell of removed customers by digest, with any number of append ids', () => {
    const customerDigest = Buffer.alloc(16, 9);
    const removed = { customerId: '', customerHash: 5, customerDigest };
    const removedAppends = Array.from({ length: 2500 }, (_, at) => ({
      appendId: Buffer.alloc(16, at % 250),
      firstRevision: at,
      lastRevision: at,
      requestDigest: at % 2 === 0 ? Buffer.alloc(16, 1) : Buffer.alloc(0),
    }));
    const removals = [{ ...removed, aggregateType: 'cart', lastRevision: 7, lastRecordedAtMs: 3000 }];
    const lines = [...linesOf({ ...removed, removals, removedAppends, events: [] })];
    expect(lines).toHaveLength(3);
    const parsed = lines.map((line) => parseHistoryLine(line)!);
    expect(parsed.flatMap((history) => history.removals)).toEqual(removals);
    expect(parsed.flatMap((history) => history.removedAppends)).toEqual(removedAppends);
  });

  it.each([
    '',
    '{',
    '[]',
    '{"customerId":"ana","type":"tagged","data":{"tag":"a"}}',
    '{"customerId":"ana","revision":1,"appendId":"x","recordedAt":"2026-01-01T00:00:00.000Z","data":1}',
    '{"removed":{"hash":1}}',
    '{"a":1,"a":2}',
    '{"a',
    '{"a":"b}',
  ])('are not %s', (line) => {
    expect(parseHistoryLine(line)).toBeUndefined();
  });
});
