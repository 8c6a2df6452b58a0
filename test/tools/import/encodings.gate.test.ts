import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { utf8Input } from '../../../src/tools/input/utf8-input.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** Each character is one byte, so `\x80` is the € of Windows-1252. */
const bytesOf = (text: string) => Buffer.from(text, 'latin1');
const note = (text: string, customerId = 'k') =>
  `${JSON.stringify({ customerId, type: 'note-added', data: { text } })}\n`;

async function fileOf(content: Uint8Array | string): Promise<string> {
  const path = join(await temporaryDirectory(), 'file');
  await writeFile(path, content);
  return path;
}

describe('the encoding of a file', () => {
  it.each([
    ['windows-1252', bytesOf(note('\x80 \x84Gr\xfc\xdfe\x93')), '€ „Grüße“'],
    ['windows-1250', bytesOf(note('\xa3\xf3d\x9f')), 'Łódź'],
    ['shift_jis', bytesOf(note('\x93\x8c\x8b\x9e')), '東京'],
    ['utf-16le', Buffer.from(note('plain'), 'utf16le'), 'plain'],
    ['utf-16be', Buffer.from(note('Zoë'), 'utf16le').swap16(), 'Zoë'],
  ])('is not guessed, but named: %s', async (encoding, bytes, text) => {
    const path = await fileOf(bytes);
    const refused = await run(['import', path, '--keep-going']);
    expect(refused).toMatchObject({ exitCode: 2, client: { log: [] } });
    expect(refused.stderr).toContain(path);
    expect(refused.stderr).toContain('--encoding');
    expect((await run(['import', path, '--encoding', encoding])).client.log).toMatchObject([
      { data: { text } },
    ]);
  });

  it('is that of its byte order mark, whatever the option says', async () => {
    const path = await fileOf(`\ufeff${note('Zoë')}`);
    const { client } = await run(['import', path, '--encoding', 'windows-1252']);
    expect(client.log).toMatchObject([{ data: { text: 'Zoë' } }]);
  });

  it.each([
    ['letters', note('Zoë')],
    ['a byte order mark', `\ufeff${note('Zoe')}`],
  ])('is not doubted after %s in UTF-8, which another one would change', async (_, first) => {
    const path = await fileOf(Buffer.concat([Buffer.from(first), bytesOf(note('caf\xe9'))]));
    const { stderr } = await run(['import', path]);
    expect(stderr).toMatch(/line 2 is not utf-8.*correct\sthis\sline/s);
    expect(stderr).not.toContain('--encoding');
  });

  it.each(['windows-1252', 'shift_jis'])('is not %s if the letters are UTF-8', async (encoding) => {
    const path = await fileOf(note('x'.repeat(1000)).repeat(100) + note('Zoé'));
    const { exitCode, stderr, client } = await run(['import', path, '--encoding', encoding, '--keep-going']);
    expect(exitCode).toBe(2);
    expect(stderr.replace(/\s+/g, ' ')).toMatch(/is valid UTF-8.*Leave out --encoding/);
    expect(client.log.filter(({ data }) => JSON.stringify(data).includes('Zo'))).toEqual([]);
    await run(['import', path, '--encoding', 'utf8'], { client });
    expect(client.log).toHaveLength(101);
    expect(client.log.at(-1)).toMatchObject({ data: { text: 'Zoé' } });
  });

  it('is the named one if only a part of the letters would be valid UTF-8', async () => {
    const path = await fileOf(bytesOf(note('CAF\xc9\xbb') + note('caf\xe9')));
    const { client } = await run(['import', path, '--encoding', 'windows-1252']);
    expect(client.log).toMatchObject([{ data: { text: 'CAFÉ»' } }, { data: { text: 'café' } }]);
  });

  it('does not allow an end in the middle of a letter', async () => {
    const { stderr } = await run(['import', await fileOf(bytesOf(`${note('a')}\xc3`))]);
    expect(stderr).toContain('line 2 is not utf-8');
  });

  it('gives the same text however the bytes are cut', async () => {
    const texts = fc.string({ unit: fc.constantFrom('a', '\n', 'é', '上', '🛒', '\ufffd') });
    const encodings = fc.constantFrom<BufferEncoding>('utf8', 'utf16le');
    const property = fc.property(
      texts,
      encodings,
      fc.integer({ min: 1, max: 7 }),
      async (text, encoding, size) => {
        const bytes = Buffer.from(`\ufeff${text}`, encoding);
        async function* chunks() {
          for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
        }
        const read: Uint8Array[] = [];
        for await (const chunk of utf8Input(chunks(), 'file')) read.push(chunk);
        expect(Buffer.concat(read).toString()).toBe(text);
      },
    );
    await fc.assert(property);
  });
});

describe('a large file in Windows-1252 whose first accent comes late', () => {
  const ROWS = 2000;
  const LATE_ROW = 1950;
  /** Many rows are equal, so their ids depend on their content and on how often it came before. */
  const rows = (row: (text: string, at: number) => string) =>
    Array.from({ length: ROWS }, (_, at) => row(at === LATE_ROW ? 'caf\xe9' : 'x'.repeat(1200), at)).join('');
  const events = bytesOf(rows((text, at) => note(text, `k-${at % 50}`)));
  // The first 16 MiB of a table are read before any row is stored.
  const padding = 'p'.repeat(9000);
  const table = bytesOf(
    `ticket,guest,remark,padding\n${rows((text, at) => `${at},k-${at % 50},${text},${padding}\n`)}`,
  );
  const mapping = {
    customerId: 'guest',
    events: [{ type: 'note-added', key: '{ticket}', data: { text: 'remark' } }],
  };

  it.each<[string, Buffer, object?]>([
    ['JSON lines', events],
    ['gzip', gzipSync(events)],
    ['stdin', events],
    ['a table', table, mapping],
  ])('is stored once when the user follows the refusal: %s', async (form, bytes, mapping) => {
    const client = new FakeClient();
    const words = ['import', form === 'stdin' ? '-' : await fileOf(bytes)];
    if (mapping !== undefined) words.push('--mapping', await fileOf(JSON.stringify(mapping)));
    const importing = (...more: string[]) => run([...words, ...more], { client, keyboard: pipeOf(bytes) });

    const { exitCode, stderr } = await importing();
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`line ${LATE_ROW + (mapping === undefined ? 1 : 2)} is not utf-8`);
    expect(stderr).toMatch(/--encoding\swindows-1252/);
    expect(client.log.length).toBeGreaterThan(0);

    expect((await importing('--encoding', 'windows-1252')).exitCode).toBe(0);
    expect(client.log).toHaveLength(ROWS);
    expect(client.log.filter(({ data }) => JSON.stringify(data).includes('café'))).toHaveLength(1);
  });

  it('is not read from a zip archive, which must be a workbook', async () => {
    const { exitCode, client } = await run(['import', await fileOf(zipSync({ 'events.jsonl': events }))]);
    expect({ exitCode, stored: client.log }).toEqual({ exitCode: 2, stored: [] });
  });
});

function pipeOf(bytes: Buffer): Readable {
  const size = 64 * 1024;
  return Readable.from(
    Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
      bytes.subarray(at * size, (at + 1) * size),
    ),
  );
}
