import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readBlock } from '../../../src/adapters/leveldb/verify/block-format.js';
import { dataBlockHandles } from '../../../src/adapters/leveldb/verify/table-format.js';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { connect } from '../../../src/client/index.js';
import { customer, sanitize } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { requestDigest } from '../../../src/partition/write/prepare-append.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { anAppend, anEvent, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const CARD = '4929173650284417';
const UNMASKED_CARD = '5310862947105538';
const docs = await readFile(new URL('../../../docs/reference/intake.md', import.meta.url), 'utf8');
const paid = (cents: number, card = CARD) => ({ type: 'paid', data: { cents, card } });
const note = { type: 'note-added', data: { text: CARD } };

/** With the model of docs/reference/intake.md. */
async function start(options: StartNodeOptions = {}) {
  const path = join(await temporaryDirectory(), 'payments.ts');
  await writeFile(path, /```ts\n(.*?)```/s.exec(docs)![1]!);
  const node = await startRealNode({ model: [path], partitions: 2, ...options });
  const client = connect({ address: node.address });
  const stop = () => client.close().then(() => node.stop());
  onTestFinished(stop);
  return { node, client, stop };
}

/** The endings of the files that have these bytes. The blocks of tables are unpacked: Snappy may cut a text apart. */
async function filesWith(directory: string, wanted: string | Uint8Array): Promise<string[]> {
  const found = new Set<string>();
  for (const file of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (!file.isFile()) continue;
    const bytes = await readFile(join(file.parentPath, file.name));
    const handles = file.name.endsWith('.ldb') ? dataBlockHandles(bytes)! : [];
    const rows = handles
      .flatMap((handle) => readBlock(bytes, handle))
      .flatMap(({ key, value }) => [key, value]);
    if ([bytes, ...rows].some((part) => part.includes(Buffer.from(wanted))))
      found.add(file.name.split('.').at(-1)!);
  }
  return [...found];
}

it('runs the example of the docs, and tells of what is dropped', async () => {
  const { node } = await start();
  const append = (data: string) => runAt(node, ['append', 'ana', 'paid', data, '--aggregate', 'payments']);
  await append(/ringfold append ana paid '(.*)'/.exec(docs)![1]!);
  const { stdout } = await runAt(node, ['events', 'ana', '--aggregate', 'payments']);
  expect(stdout).toContain(/The stored data is `(.*)`/.exec(docs)![1]);
  expect((await append('{"cents":0}')).stdout).toContain('nothing appended  ana, 1 event filtered out');
  const metrics = await (await fetch(`http://${node.metricsAddress}/metrics`)).text();
  expect(metrics).toContain('ringfold_stage_events_total{stage="no-probes",result="filtered"} 1');
  expect(metrics).toContain('ringfold_intake_events 0');
});

it('leaves a masked card number in no file, whichever way it came', async () => {
  const dataDir = await temporaryDirectory();
  const intake = [
    sanitize({
      name: 'notes',
      of: customer,
      events: ['note-added'],
      mask: { 'data.text': (text) => text.slice(-4) },
    }),
  ];
  const options = { ephemeral: false, dataDir, intake };
  const { node, client, stop } = await start(options);
  const aggregate = 'payments';
  await client.append('ana', paid(1), { aggregate });
  await client.appendMany([{ customerId: 'ana', aggregate, events: paid(2) }]);
  const { appends } = await client.write('ana', { appends: [{ aggregate, events: [paid(0), paid(4)] }] });
  expect(appends).toMatchObject([{ lastRevision: 2n, filteredEvents: 1 }]);
  const stdin = [8, 0]
    .map((cents) => JSON.stringify({ customerId: 'ana', aggregate, key: `${cents}`, ...paid(cents) }))
    .join('\n');
  expect((await runAt(node, ['import', '-'], { stdin })).stdout).toContain(
    '1 event imported, 1 event filtered out',
  );
  expect((await runAt(node, ['import', '-'], { stdin })).stdout).toContain(
    '1 event already stored, 1 event filtered out',
  );
  expect(await client.get('ana', { aggregate })).toMatchObject({ state: { cents: 15 } });

  // No stage looks at `activity`: this is the control, and what the consumer reacts to.
  await client.append('control', paid(1, UNMASKED_CARD), { aggregate: 'activity' });
  const errors: string[] = [];
  const consumer = client.consume(
    'copy',
    {
      from: 'beginning',
      aggregates: ['activity'],
      onError: ({ message }) => void errors.push(message),
    },
    (_, { attempt }) => ({
      append: [
        attempt === 1 ? { customerId: 'bo', aggregate, events: paid(1) } : { customerId: 'bo', events: note },
      ],
    }),
  );
  await waitUntil(
    async () => errors.length > 0 && (await client.consumers.retry('copy')) > 0,
    'the refused event is retried',
  );
  await waitUntil(async () => (await client.get('bo')).status === 'found', 'the consumer has appended');
  await consumer.close();
  // The payment is refused, since `enrich` would see the masked number.
  expect(errors).toEqual([expect.stringContaining("stage 'mask-card'")]);
  await stop();

  const digestOf = (aggregateType: string, card: string) => {
    const streams = [anAppend('', [anEvent('paid', paid(1, card).data)], { aggregateType })];
    return requestDigest(aWrite('', [], { streams }), sha256Digest);
  };
  const search = async (ending: string) => {
    expect(await filesWith(dataDir, UNMASKED_CARD)).toContain(ending);
    expect(await filesWith(dataDir, digestOf('activity', UNMASKED_CARD))).toContain(ending);
    expect(await filesWith(dataDir, CARD)).toEqual([]);
    expect(await filesWith(dataDir, digestOf(aggregate, CARD))).toEqual([]);
  };
  await search('log');
  // A start turns LevelDB's log into a compressed table.
  await (await start(options)).stop();
  await search('ldb');
});

it('restores an export without its stages', async () => {
  const from = await start();
  await from.client.append('ana', note);
  await from.client.append('dropped', paid(0), { aggregate: 'payments' });
  const { stdout: stdin } = await runAt(from.node, ['export']);
  const { node } = await start({
    intake: [sanitize({ name: 'notes', of: customer, remove: ['data.text'] })],
  });
  expect(await runAt(node, ['import', '-'], { stdin })).toMatchObject({ exitCode: 0 });
  expect((await runAt(node, ['events', 'ana'])).stdout).toContain(CARD);
});
