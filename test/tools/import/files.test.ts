import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const EVENTS = [
  {
    customerId: 'k-1',
    type: 'registered',
    occurredAt: '2023-11-05T08:00:00Z',
    data: { name: 'Anaïs Öztürk' },
  },
  { customerId: 'k-1', type: 'note-added', data: { text: 'says "hi", {really}, [often]\\' } },
  { customerId: 'k-2', type: 'tagged', data: { tag: 'b2b' } },
];
const LINES = EVENTS.map((event) => `${JSON.stringify(event)}\n`).join('');

const utf16 = (text: string, bigEndian = false) => {
  const bytes = Buffer.from(text, 'utf16le');
  return bigEndian ? bytes.swap16() : bytes;
};

async function importing(bytes: Uint8Array | string, name = 'events.txt', ...words: string[]) {
  const path = join(await temporaryDirectory(), name);
  await writeFile(path, bytes);
  return await run(['import', path, ...words]);
}

const storedIn = ({ log }: FakeClient) =>
  log.map(({ customerId, type, data }) => ({ customerId, type, data }));

describe('the same events', () => {
  it.each<[string, Uint8Array | string]>([
    ['JSON Lines', LINES],
    ['a byte-order mark', `\ufeff${LINES}`],
    ['UTF-16 with a byte-order mark', utf16(`\ufeff${LINES}`)],
    ['UTF-16, big-endian with a byte-order mark', utf16(`\ufeff${LINES}`, true)],
    ['CRLF', LINES.replaceAll('\n', '\r\n')],
    ['CR', LINES.replaceAll('\n', '\r')],
    ['gzip', gzipSync(LINES)],
    ['gzip of UTF-16', gzipSync(utf16(`\ufeff${LINES}`))],
    ['record separators', LINES.replaceAll('{"customerId"', '\u001e{"customerId"')],
    ['commas between lines', LINES.replaceAll('}\n', '},\n')],
    ['a comma after the last member', LINES.replaceAll('}\n', ',}\n')],
    ['a code fence', `\`\`\`json\n${LINES}\`\`\`\n`],
    ['one array', JSON.stringify(EVENTS)],
    ['one array over many lines', `\ufeff${JSON.stringify(EVENTS, undefined, 2)}\n`],
    ['objects over many lines', EVENTS.map((event) => JSON.stringify(event, undefined, 2)).join('\n')],
    ['a member of an object', JSON.stringify({ total: 3, results: EVENTS, paging: { next: [1] } })],
    ['a member over many lines', JSON.stringify({ records: EVENTS, more: false }, undefined, '\t')],
  ])('are read from %s', async (_, bytes) => {
    const { exitCode, stderr, client } = await importing(bytes);
    expect(stderr).toBe('');
    expect(exitCode).toBe(0);
    expect(storedIn(client)).toEqual(EVENTS.map(({ occurredAt: _at, ...event }) => event));
  });

  it('are the same when they come in another form', async () => {
    const { client } = await importing(LINES);
    const path = join(await temporaryDirectory(), 'again.json');
    await writeFile(path, JSON.stringify(EVENTS, undefined, 1));
    expect((await run(['import', path], { client })).stdout).toContain(
      '0 events imported, 3 events already stored',
    );
  });
});

describe('a file that cannot be read', () => {
  const workbook = Buffer.from('PK\u0003\u0004 and more');
  it.each<[string, Uint8Array | string, string]>([
    ['gzip that was cut', gzipSync(LINES).subarray(0, -12), 'the gzip file is damaged: it ends early'],
    ['a workbook', workbook, 'the workbook or zip archive is damaged'],
    ['an array that was cut', JSON.stringify(EVENTS).slice(0, -1), 'the JSON does not end'],
    ['a record that was cut', JSON.stringify(EVENTS).slice(0, -9), 'it is not JSON (the file ends without'],
    ['an array of numbers', '[1, 2]', 'line 1: it is not a JSON object'],
  ])('is told: %s', async (_, bytes, message) => {
    const { exitCode, stderr } = await importing(bytes);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });

  it('is read in the encoding that is named', async () => {
    const cyrillic = Buffer.from([0xcf, 0xf0, 0xe8, 0xe2, 0xe5, 0xf2]);
    const [before, after] = '{"customerId":"k","type":"note-added","data":{"text":"|"}}\n'.split('|');
    const bytes = Buffer.concat([Buffer.from(before!), cyrillic, Buffer.from(after!)]);
    const { client } = await importing(bytes, 'a.jsonl', '--encoding', 'windows-1251');
    expect(client.log).toMatchObject([{ data: { text: 'Привет' } }]);
    expect((await importing(bytes, 'a.jsonl', '--encoding', 'klingon')).stderr).toContain(
      'no encoding klingon',
    );
  });
});

it('does not write refused lines into the file that is imported', async () => {
  const path = join(await temporaryDirectory(), 'events.jsonl');
  await writeFile(path, `${LINES}broken\n`);
  const { stderr } = await run(['import', path, '--refused', path]);
  expect(stderr).toContain('refused lines cannot go into the file that is imported');
  expect(await readFile(path, 'utf8')).toBe(`${LINES}broken\n`);
});
