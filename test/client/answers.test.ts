import { describe, expect, it } from 'vitest';
import { appendResult, lookup, recordedEvent } from '../../src/client/calls/results.js';
import { itemsOf } from '../../src/client/calls/subscription-items.js';
import type { SubscriptionStep } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';

const at = Date.UTC(2023, 4, 6);
const time = new Date(at);
const appended = appendResult({ firstRevision: 3, lastRevision: 4, sessionToken: 's', repeated: false });
const found = lookup({
  status: 'found',
  state: utf8Bytes('{"tags":["new"]}'),
  revision: 4,
  stateVersion: 2,
  recordedAtMs: at,
  sessionToken: 's',
});
const stored = {
  customerId: 'eva',
  aggregateType: 'cart',
  revision: 7,
  type: 'emptied',
  version: 1,
  data: utf8Bytes('{"by":"timer"}'),
  metadata: utf8Bytes(''),
  occurredAtMs: at,
  recordedAtMs: at,
  appendId: new Uint8Array(16),
};
const event = {
  customerId: 'eva',
  aggregate: 'cart',
  type: 'emptied',
  version: 1,
  data: { by: 'timer' },
  metadata: {},
  appendId: '00000000-0000-0000-0000-000000000000',
};

describe('answers of the client', () => {
  it("keep their revisions exactly in a copy, with the manual's replacer", () => {
    const copy = { ...lookup({ status: 'removed', revision: Number.MAX_SAFE_INTEGER, sessionToken: 's' }) };
    const json = JSON.stringify(copy, (_, value) => (typeof value === 'bigint' ? Number(value) : value));
    expect(json).toBe('{"status":"removed","revision":9007199254740991,"sessionToken":"s"}');
  });

  it('are JSON with revisions and times as text', () => {
    const roundTrip = (answer: unknown) => JSON.parse(JSON.stringify(answer));
    const iso = '2023-05-06T00:00:00.000Z';
    expect(roundTrip(appended)).toMatchObject({
      firstRevision: '3',
      lastRevision: '4',
      sessionToken: 's',
      repeated: false,
    });
    expect(roundTrip([found])).toEqual([
      {
        status: 'found',
        state: { tags: ['new'] },
        revision: '4',
        stateVersion: 2,
        recordedAt: iso,
        sessionToken: 's',
      },
    ]);
    expect(roundTrip(lookup({ status: 'removed', revision: 5, sessionToken: 's' }))).toEqual({
      status: 'removed',
      revision: '5',
      sessionToken: 's',
    });
    expect(roundTrip(recordedEvent(stored))).toMatchObject({
      ...event,
      revision: '7',
      occurredAt: iso,
      recordedAt: iso,
    });
    const place = { partition: 1, cursor: new Uint8Array(1) };
    const removal = {
      customerId: 'udo',
      customerDigest: new Uint8Array(2),
      aggregateType: 'customer',
    };
    const removed = { ...removal, lastRevision: 6, lastRecordedAtMs: at };
    const step = {
      events: [{ ...place, event: stored }],
      removals: [{ ...place, removal: removed }],
      caughtUp: true,
      checkpoint: 'c',
    } as unknown as SubscriptionStep;
    const items = [...itemsOf(step, '')].slice(1);
    expect(roundTrip(items)).toEqual([
      { kind: 'event', event: expect.objectContaining({ revision: '7' }), checkpoint: 'c' },
      { kind: 'caughtUp', checkpoint: 'c' },
    ]);
    const [, removalItem] = itemsOf(
      { ...step, events: [], removals: [step.removals![0]!, step.removals![0]!] },
      '',
    );
    expect(roundTrip(removalItem)).toMatchObject({
      kind: 'removed',
      removal: { customerId: 'udo', lastRevision: '6', lastRecordedAt: iso },
    });
  });

  it('say in JSON what went wrong', () => {
    const error = new RingfoldError('REVISION_CONFLICT', 'eva is at revision 4', {
      details: { actualRevision: 4 },
    });
    expect(JSON.parse(JSON.stringify({ ok: false, error }))).toEqual({
      ok: false,
      error: {
        name: 'RingfoldError',
        code: 'REVISION_CONFLICT',
        message: 'eva is at revision 4',
        retryable: false,
        retryAfterMs: 0,
        details: { actualRevision: 4 },
      },
    });
  });

  it('are otherwise what literals with their members are', () => {
    const literal = {
      status: 'found',
      state: { tags: ['new'] },
      revision: 4n,
      stateVersion: 2,
      recordedAt: time,
      sessionToken: 's',
    };
    expect(found).toStrictEqual(literal);
    expect({ ...found }).toStrictEqual(literal);
    expect(structuredClone(found)).toStrictEqual(literal);
    expect(Object.keys(found)).toEqual(Object.keys(literal));
    for (const answer of [appended, recordedEvent(stored)]) {
      expect(answer).toStrictEqual(Object.fromEntries(Object.entries(answer)));
    }
    expect(recordedEvent(stored)).toMatchObject({
      ...event,
      revision: 7n,
      occurredAt: time,
      recordedAt: time,
    });
  });
});
