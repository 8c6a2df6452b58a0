import { expect, it } from 'vitest';
import { ringfold } from '../../src/codec/generated/messages.js';
import {
  ABSENT_IF_EMPTY,
  each,
  onlyField,
  optional,
  orEmpty,
  plain,
  required,
  v1,
} from '../../src/codec/plain.js';
import { SEGMENT } from '../../src/codec/shop/segments.js';
import { STREAM_RULES } from '../../src/codec/wire/checks.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';

it('fills in defaults as own properties, also in nested messages', () => {
  const bytes = ringfold.v1.WebhookDeliveries.encode({ counts: [{}] }).finish();
  expect(plain(v1.WebhookDeliveries).decode(bytes)).toStrictEqual({
    lastAtMs: 0,
    counts: [{ result: '', count: 0 }],
  });
});

it.each([{}, { atHash: 0 }, { atHash: Number.MAX_SAFE_INTEGER }])('keeps an optional field: %o', (field) => {
  const { encode, decode } = plain(v1.SplitPartitionRequest);
  expect(decode(encode({ partition: 1, ...field }))).toStrictEqual({ partition: 1, ...field });
});

it('does not carry a property that the message lacks', () => {
  const { encode, decode } = plain(v1.SegmentName);
  const request = { name: 'buyers', viewer: {} };
  expect(decode(encode(request))).toStrictEqual({ name: 'buyers' });
});

it('leaves out an empty field only if a rule says so', () => {
  const { encode, decode } = plain(v1.DatabaseStatus, {
    problem: ABSENT_IF_EMPTY,
    warnings: ABSENT_IF_EMPTY,
  });
  expect(decode(NO_BYTES)).toStrictEqual({ location: '' });
  const status = { location: '', problem: 'down', warnings: [''] };
  expect(decode(encode(status))).toStrictEqual(status);
});

it('treats an absent message as its rule says', () => {
  const identifier = plain(v1.Identifier);
  const message = v1.ChangeIdentifierRequest;
  expect(plain(message, { identifier: optional(identifier) }).decode(NO_BYTES)).toStrictEqual({ action: 0 });
  expect(plain(message, { identifier: orEmpty(identifier) }).decode(NO_BYTES).identifier).toEqual({
    kind: '',
    value: '',
  });
  expect(() => plain(message, { identifier: required(identifier, 'it is absent') }).decode(NO_BYTES)).toThrow(
    'it is absent',
  );
});

it('runs the rules in their order, also for fields that were not sent', () => {
  const decode = (fields: ringfold.v1.IExplainRequest) =>
    plain(v1.ExplainRequest, STREAM_RULES).decode(ringfold.v1.ExplainRequest.encode(fields).finish());
  expect(() => decode({ space: 'eu' })).toThrow('spaces');
  expect(() => decode({})).toThrow('customer id');
  expect(decode({ customerId: 'ana' })).toStrictEqual({
    customerId: 'ana',
    aggregateType: 'customer',
    path: [],
  });
});

it('converts the items of a list in both directions, and refuses an unknown enum value', () => {
  const { encode, decode } = onlyField(
    'segments',
    plain(v1.ListSegmentsResponse, { segments: each(SEGMENT) }),
  );
  const withStatus = (status: number) =>
    ringfold.v1.ListSegmentsResponse.encode({ segments: [{ status }] }).finish();
  expect(decode(encode(decode(withStatus(2))))).toMatchObject([{ status: 'live' }]);
  expect(() => decode(withStatus(9))).toThrow('upgrade the client');
});

it('does not compile a rule that does not fit', () => {
  // @ts-expect-error The message has no such field.
  plain(v1.SegmentName, { name: ABSENT_IF_EMPTY, title: ABSENT_IF_EMPTY });
  // @ts-expect-error The rule must say what happens if the message is absent.
  plain(v1.ChangeIdentifierRequest, { identifier: plain(v1.Identifier) });
});
