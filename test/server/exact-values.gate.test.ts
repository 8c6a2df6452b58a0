import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunningNode } from '../../src/embedded.js';
import { NO_BYTES, utf8Bytes } from '../../src/lib/binary/bytes.js';
import { askHttp } from '../support/http-api.js';
import { anyCall } from '../support/open-node.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { anAppend, aWrite } from '../support/store-requests.js';

let node: RunningNode;
beforeAll(async () => {
  node = await startRealNode({ partitions: 2 });
});
afterAll(() => node.stop());

const nested = (depth: number) => `${'{"a":'.repeat(depth)}"[{"${'}'.repeat(depth)}`;
const isDone = (call: Promise<unknown>) =>
  call.then(
    () => true,
    ({ code }) => (/^INVALID_(EVENT|ARGUMENT)$/.test(code) ? false : expect.unreachable(code)),
  );
const isAnswered = async (line: string, body: string) => {
  const { status } = await askHttp(node.httpUrl!, line, { body });
  expect([200, 201, 400, 422]).toContain(status);
  return status! < 400;
};
const isRun = async (words: string[], stdin?: string) => (await runAt(node, words, { stdin })).exitCode === 0;
const appendBytes = (data: Uint8Array, metadata: Uint8Array) =>
  isDone(
    node.store.append(
      anAppend('a', [{ type: 'seen', data, metadata }], { aggregateType: 'activity' }),
      anyCall,
    ),
  );
const putBytes = (value: Uint8Array) =>
  isDone(node.store.write(aWrite('a', [], { values: [{ name: 'v', value, ttlMs: 0 }] }), anyCall));

/** Each tells whether the JSON was stored. */
const ENTRANCES: Record<string, (json: string) => Promise<boolean>> = {
  'data as bytes': (json) => appendBytes(utf8Bytes(json), NO_BYTES),
  'metadata as bytes': (json) => appendBytes(utf8Bytes('{}'), utf8Bytes(json)),
  'a value as bytes': (json) => putBytes(utf8Bytes(json)),
  'data over HTTP': (json) =>
    isAnswered('POST /v1/customers/a/events?aggregate=activity', `{"type":"seen","data":${json}}`),
  'a value over HTTP': (json) => isAnswered('PUT /v1/customers/a/values/v', json),
  'data on the command line': (json) => isRun(['append', 'a', 'seen', json, '--aggregate', 'activity']),
  'a value on the command line': (json) => isRun(['values', 'a', 'v', '--set', json]),
  'data in an import': (json) =>
    isRun(['import', '-'], `{"customerId":"a","aggregate":"activity","type":"seen","data":${json}}\n`),
};

describe.each(Object.entries(ENTRANCES))('%s', (_, store) => {
  it('is refused if a digit would change', async () => {
    expect(await store('{"ref":1152921504606846976}')).toBe(false);
    expect(await store('{"ref":9007199254740992,"text":"a: 1152921504606846976"}')).toBe(true);
  });

  it('is nested 100 levels deep at most', async () => {
    expect([await store(nested(100)), await store(nested(101)), await store(nested(3000))]).toEqual([
      true,
      false,
      false,
    ]);
  });
});

it('a value that is not JSON may hold anything', async () => {
  expect(await putBytes(utf8Bytes(`${'['.repeat(500)} 1152921504606846976`))).toBe(true);
});

it('what earlier releases stored is restored, read and exported with all its digits', async () => {
  const times = '"occurredAt":"2025-01-01T00:00:00.000Z","recordedAt":"2025-01-01T00:00:00.000Z"';
  const lines = [
    `{"value":{"customerId":"old","name":"deep","version":3,"json":${nested(300)}}}`,
    '{"value":{"customerId":"old","name":"ref","version":3,"json":[1152921504606846976]}}',
    `{"customerId":"old","aggregate":"activity","revision":0,"type":"seen","version":1,"data":${nested(101)},` +
      `"metadata":{"ref":1152921504606846976},${times},"appendId":"0b9f6c1e-52d4-4c57-9a53-6d0f3e0c2a11"}`,
  ];
  expect(await runAt(node, ['import', '-'], { stdin: `${lines.join('\n')}\n` })).toMatchObject({
    exitCode: 0,
  });
  const printed = async (...words: string[]) => (await runAt(node, words)).stdout;
  expect(await printed('values', 'old', 'ref', '--json')).toContain('1152921504606846976');
  expect(await printed('values', 'old', 'deep', '--json')).toContain(nested(300));
  expect(await printed('events', 'old', '--aggregate', 'activity', '--json')).toContain(
    '1152921504606846976',
  );
  expect(await printed('get', 'old', '--aggregate', 'activity', '--json')).toContain('"status":"found"');
  expect(await printed('export', '--customer', 'old')).toContain(lines[2]);
});
