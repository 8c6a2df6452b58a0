import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import type { RunningNode } from '../../src/embedded.js';
import { parsePredicate } from '../../src/features/segments/predicate.js';
import { run } from '../support/command-line.js';
import { askHttp } from '../support/http-api.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const TIMES = '"occurredAt":"2025-01-01T00:00:00.000Z","recordedAt":"2025-01-01T00:00:00.000Z"';
const STORED = `"customerId":"old","aggregate":"activity","revision":0,"type":"seen","version":1,${TIMES},"appendId":"0b9f6c1e-52d4-4c57-9a53-6d0f3e0c2a11"`;

let node: RunningNode;
beforeAll(async () => {
  node = await startRealNode({ partitions: 1, httpListen: '127.0.0.1:0' });
  await runAt(node, ['append', 'ana', 'note-added', '{"text":"a"}']);
});
afterAll(() => node.stop());

describe.each([
  ['objects', `${'{"not":'.repeat(10_000)}1${'}'.repeat(10_000)}`],
  ['lists', `${'['.repeat(10_000)}${']'.repeat(10_000)}`],
])('deeply nested %s are refused by name', (_, deep) => {
  it.each([
    ['PUT /v1/segments/s', '{"condition":DEEP}'],
    ['POST /v1/segment-previews', '{"condition":DEEP}'],
    ['POST /v1/customers/ana/events', '{"type":"a","data":DEEP}'],
    ['POST /v1/customers/ana/events/0/redact', '{"path":"text","with":DEEP}'],
    ['PUT /v1/customers/ana/values/v', 'DEEP'],
  ])('%s', async (line, body) => {
    const answer = await askHttp(node.httpUrl!, line, { body: body.replace('DEEP', deep) });
    expect(answer).toMatchObject({ status: 400, text: expect.stringContaining('nested') });
  });

  it.each([
    ['segments define s {"not":DEEP}', ''],
    ['segments preview {"not":DEEP}', ''],
    ['append ana note-added DEEP', ''],
    ['redact ana 0 text --with DEEP', ''],
    ['start --config FILE', '{"partitions":DEEP}'],
    ['import FILE', '{"customerId":"ana","type":"a","data":DEEP}'],
    ['import FILE', `{${STORED},"data":DEEP}`],
    ['import FILE', `{${STORED},"data":{},"metadata":{"a":DEEP}}`],
  ])('ringfold %s %s', async (line, content) => {
    const file = join(await temporaryDirectory(), 'input.jsonl');
    await writeFile(file, `${content.replace('DEEP', deep)}\n`);
    const words = line.split(' ').map((word) => word.replace('DEEP', deep).replace('FILE', file));
    const { exitCode, stdout, stderr } = await (words[0] === 'start' ? run(words) : runAt(node, words));
    expect((stdout + stderr).slice(0, 1000)).toContain('nested');
    expect(exitCode).not.toBe(0);
  });
});

it('refuses a deeply nested operand in the text of a condition, as gRPC carries it', () => {
  const condition = `{"state":"tags","eq":${'['.repeat(4000)}${']'.repeat(4000)}}`;
  expect(() => parsePredicate(condition, builtInModel)).toThrow('nested');
});
