import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { startNode } from '../../../src/embedded.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { NOTES_VIEWS, notes, SECRET } from '../../support/notes-model.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith } from '../../support/unpacked-backups.js';
import { waitUntil } from '../../support/wait-until.js';

const NOTES = { aggregate: 'notes' };
const noted = (text: string) => ({ type: 'noted', data: { text } });

let directory: string;
beforeEach(async () => {
  directory = await temporaryDirectory();
});
const at = (name: string) => join(directory, name);

async function aCluster(partitions = 2) {
  const node = await startRealNode({ partitions, aggregates: [notes, ...NOTES_VIEWS], eraseWithinMs: 1000 });
  const client = connect({ address: node.address });
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  const must = async (...words: string[]) => {
    const result = await runAt(node, words, { adminAt: () => connectAdmin(node.controlAddress) });
    expect(result.exitCode, result.stderr).toBe(EXIT.ok);
    return result.stdout;
  };
  const texts = async () =>
    (await collect(client.read('ana', NOTES))).map(({ data }) => (data as { text: string }).text);
  return { node, client, texts, must };
}

async function restoredFrom(backup: string, ...words: string[]) {
  const copy = await aCluster(3);
  await copy.must('restore', at(backup), ...words);
  return copy;
}

async function expectGood(backup: string): Promise<void> {
  const result = await run(['backup', 'verify', at(backup), '--restore'], {
    startNode,
    connect,
    connectAdmin,
  });
  expect(result.exitCode, result.stderr).toBe(EXIT.ok);
}

describe('ringfold redact', () => {
  it('prints a receipt, reaches near caches and subscribers, and gives consumers nothing again', async () => {
    const { node, client, must } = await aCluster();
    const cached = connect({ address: node.address, nearCache: { maxStalenessMs: 60_000 } });
    onTestFinished(() => cached.close());
    const handled: string[] = [];
    const consumer = client.consume('copy', { from: 'beginning', aggregates: ['notes'] }, ({ data }) => {
      handled.push((data as { text: string }).text);
    });
    onTestFinished(() => consumer.close());
    await client.append('ana', noted(SECRET), NOTES);
    await waitUntil(() => handled.length === 1, 'the consumer has the event');
    const cachedText = async () => JSON.stringify(Object(await cached.get('ana', NOTES)).state);
    await waitUntil(
      async () => (await cachedText()).includes(SECRET) && cached.nearCacheStatistics!.hits > 0,
      'the state is cached',
    );

    const receipt = await must('redact', 'ana', '0', 'text', '--aggregate', 'notes', '--with', '"gone"');
    expect(receipt).toMatch(/^replaced data\.text of ana\/notes@0\ncleared from the files of all nodes by 2/);
    expect(receipt).toMatch(/not covered:.*totals.*before a truncation.*consumers.*backups/s);
    await waitUntil(async () => (await cachedText()).includes('gone'), 'the near cache has the new state');
    await client.append('ana', noted('next'), NOTES);
    await waitUntil(() => handled.includes('next'), 'the consumer has the next event');
    expect(handled).toEqual([SECRET, 'next']);

    const tail = await must('tail', '--from-beginning', '--until-caught-up', '--redactions');
    expect(tail).toMatch(/"gone".*ana\/notes@0 {2}redacted at 2/s);
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"path":"text"}' };
    const answer = await fetch(
      `${node.httpUrl}/v1/customers/ana/events/1/redact?aggregate=notes&receipt=true`,
      post,
    );
    expect(await answer.json()).toMatchObject({
      path: 'data.text',
      repeated: false,
      receipt: { complete: true },
    });
    const feed = await fetch(`${node.httpUrl}/v1/feed?from=beginning&untilCaughtUp=true&redactions=true`);
    expect(await feed.text()).toMatch(
      /event: redacted\n(.*\n)?data: \{"customerId":"ana","aggregate":"notes","revision":1,/,
    );
  });

  it('gives a masked account the same refusal for every path, and needs --append for a replacement', async () => {
    const guarded = await startGuardedNode();
    onTestFinished(() => guarded.stop());
    await guarded.root.append('ana', { type: 'registered', data: { name: SECRET } });
    const rights = { read: ['*'], remove: ['*'] };
    const masked = guarded.clientWith(await guarded.grant('masked', { ...rights, masked: true }));
    for (const path of ['name', 'phone'])
      await expect(masked.redact('ana', 0, path)).rejects.toThrow(
        'lacks the right --read customer --unmasked',
      );
    const officer = guarded.clientWith(await guarded.grant('officer', rights));
    await expect(officer.redact('ana', 0, 'name', { with: 'Ann' })).rejects.toThrow('--append customer');
    await officer.redact('ana', 0, 'name');
    for await (const item of masked.subscribe({ from: 'beginning', removals: true, redactions: true })) {
      if (item.kind === 'event') continue;
      expect(item).toMatchObject({ redaction: { customerId: 'ana', revision: 0n, actor: 'officer' } });
      break;
    }
  });

  it('is not undone by importing the same file again', async () => {
    const { client, must, texts } = await aCluster();
    await writeFile(at('in.jsonl'), `${JSON.stringify({ customerId: 'ana', ...NOTES, ...noted(SECRET) })}\n`);
    await must('import', at('in.jsonl'));
    await must('export', '--output', at('old.jsonl'));
    await client.redact('ana', 0, 'text', NOTES);
    await must('import', at('in.jsonl'));
    await must('import', at('old.jsonl'));
    expect(await texts()).toEqual(['[redacted]']);
    await must('export', '--output', at('new.jsonl'));
    expect((await readFile(at('new.jsonl'), 'utf8')).trim().split('\n')).toEqual([
      expect.stringContaining('[redacted]'),
    ]);
  });
});

describe('backups from before a redaction', () => {
  it('are restored without the value, and a scrub takes it out of them', async () => {
    const { node, client, must } = await aCluster();
    await client.append('ana', [noted(`${SECRET} 0`), noted('b')], NOTES);
    await backUpInFormat1(connectAdmin(node.controlAddress), at('0-old-format'));
    await must('backup', at('1-full'));
    await client.append('ana', noted(`${SECRET} 2`), NOTES);
    await must('backup', at('2-before'), '--since', at('1-full'));
    await client.redact('ana', 0, 'text', NOTES);
    await client.redact('ana', 2, 'text', { ...NOTES, with: `${SECRET} by mistake` });
    await must('backup', at('3-between'), '--since', at('2-before'));
    await client.redact('ana', 2, 'data', { ...NOTES, with: { text: 'c' } });
    await must('backup', at('4-after'), '--since', at('3-between'));

    const expected = ['[redacted]', 'b', 'c'];
    const lengths = { '0-old-format': 2, '1-full': 2, '2-before': 3, '3-between': 3, '4-after': 3 };
    for (const [backup, length] of Object.entries(lengths)) {
      const copy = await restoredFrom(backup);
      expect(await copy.texts(), backup).toEqual(expected.slice(0, length));
      expect(await copy.client.find('any-note', { prefix: SECRET }).toArray()).toEqual([]);
    }
    await expectGood('4-after');
    expect(await filesWith(directory, SECRET)).not.toEqual([]);
    await must('backup', 'scrub', directory, '--removed-before', '0s');
    expect(await filesWith(directory, SECRET)).toEqual([]);
    for (const backup of Object.keys(lengths)) await expectGood(backup);
    expect(await (await restoredFrom('2-before', '--ignore-ledger')).texts()).toEqual(expected);
  });

  it('lose the value through a list of removals, and when a removed customer is restored', async () => {
    const { client, must, texts } = await aCluster();
    await client.append('ana', noted(SECRET), NOTES);
    await must('backup', at('1'));
    await client.redact('ana', 0, 'text', { ...NOTES, with: 'her real name' });
    await writeFile(at('list'), await must('removals'));
    expect(await (await restoredFrom('1', '--removals', at('list'))).texts()).toEqual(['her real name']);
    await writeFile(at('list'), '');

    await must('backup', at('2'), '--since', at('1'));
    await client.remove('ana');
    await must('backup', at('3'), '--since', at('2'));
    await expectGood('3');
    await must('restore', at('1'), '--customer', 'ana');
    expect(await texts()).toEqual(['[redacted]']);
    await must('backup', 'scrub', directory, '--removed-before', '0s');
    expect([await filesWith(directory, SECRET), await filesWith(directory, 'her real name')]).toEqual([
      [],
      [],
    ]);
  });
});
