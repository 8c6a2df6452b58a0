import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { type ZodType, z } from 'zod';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { compiledSchema } from '../../../src/core/model/compiled-schema.js';
import { defineAggregate } from '../../../src/core/model/index.js';
import { hexText, NO_BYTES, utf8Text } from '../../../src/lib/binary/bytes.js';
import { prepareAppend, requestDigest } from '../../../src/partition/write/prepare-append.js';
import { thrownBy } from '../../support/thrown-by.js';

const ANY = { kind: 'any' } as const;

function storedData(schema: ZodType, data: Uint8Array): Uint8Array {
  const events = { packed: { schema, fold: () => null } };
  const parcel = defineAggregate({ type: 'parcel', stateVersion: 1, initial: null, events });
  const request = { customerId: 'ada', aggregateType: 'parcel', appendId: new Uint8Array(16), expected: ANY };
  const entry = prepareAppend(
    { ...request, events: [{ type: 'packed', data, metadata: NO_BYTES }] },
    {
      aggregate: () => parcel,
      digest: sha256Digest,
      nowMs: 1,
      newAppendId: () => NO_BYTES,
      principal: '',
    },
  );
  return entry.streams[0]!.events[0]!.data;
}

describe('the stored data', () => {
  const schema = z.object({ label: z.string().trim(), grams: z.number().default(1) });

  it('is the sent bytes, without a copy, when the schema changes nothing', () => {
    const sent = Buffer.from('{"label":"für Ada","grams":20}');
    expect(storedData(schema, sent)).toBe(sent);
  });

  it.each([
    '{"label":"a"}',
    '{"label":" a ","grams":1}',
    '{"grams":1,"label":"a"}',
    '{"label":"a","grams":1,"other":2}',
    '{"label":"\\u0061","grams":1.0}',
    '{"label": "a",\n"grams": 1}',
  ])('is what the schema made of %j', (sent) => {
    expect(utf8Text(storedData(schema, Buffer.from(sent)))).toBe('{"label":"a","grams":1}');
  });

  it('cannot be an array of wider numbers', () => {
    expect(thrownBy(() => storedData(schema, new Uint16Array(2) as never)).code).toBe('INVALID_ARGUMENT');
  });
});

describe('a schema', () => {
  it('is compiled once, also with defaults and refinements', () => {
    const schema = z.strictObject({ grams: z.int().default(1), label: z.string().refine(Boolean) });
    expect(compiledSchema(schema)).not.toBe(schema);
    expect(compiledSchema(schema)).toBe(compiledSchema(schema));
  });

  it('of another copy of zod keeps its own parser', () => {
    const other: typeof z = createRequire(import.meta.url)('zod').z;
    for (const schema of [other.string(), z.object({ label: other.string() })])
      expect(compiledSchema(schema)).toBe(schema);
  });

  it('refuses data that its transform would make valid by running twice', () => {
    const inGrams = (data: { weight: number }) => Object.assign(data, { weight: data.weight * 1000 });
    const schema = z.preprocess(inGrams, z.object({ weight: z.int() }));
    expect(thrownBy(() => storedData(schema, Buffer.from('{"weight":0.0005}'))).code).toBe('INVALID_EVENT');
  });
});

it('the digest of a request keeps its format, since stored append ids hold it', () => {
  const bare: ProposedEvent = { type: 'geöffnet', data: Buffer.from('{}'), metadata: NO_BYTES };
  const full = { ...bare, type: 'sent', version: 2, occurredAtMs: -5, metadata: Buffer.from('{"a":1}') };
  const streams = [
    { aggregateType: 'parcel', expected: ANY, events: [bare, full] },
    { aggregateType: 'mail', expected: ANY, events: [bare] },
  ];
  const values = [
    { name: 'größe', value: Buffer.from('XL'), ttlMs: 9 },
    { name: 'gone', value: undefined, ttlMs: 0 },
  ];
  const digested =
    'parcel\ngeöffnet   2 0\n{}\nsent 2 -5 2 7\n{}{"a":1}\0mail\ngeöffnet   2 0\n{}' +
    '\0\x005 2 9\ngrößeXL\0\x004  0\ngone';
  const digest = requestDigest({ customerId: 'ada', appendId: NO_BYTES, streams, values }, sha256Digest);
  expect(hexText(digest)).toBe(createHash('sha256').update(digested).digest('hex').slice(0, 32));
});
