import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { customerDigest } from '../../../src/client/customer-digest.js';
import { encodeCommit } from '../../../src/codec/rows.js';
import { customerHash } from '../../../src/core/hash.js';
import { HIDDEN_ID_PREFIX } from '../../../src/core/reserved-names.js';
import type { Suppression } from '../../../src/core/shop/suppression.js';
import { backupRow, customerRowKeys } from '../../../src/partition/backup/backup-rows.js';
import { type RemovedCustomer, union } from '../../../src/tools/backup/removals/removal.js';
import { indexRemovals } from '../../../src/tools/backup/removals/removal-index.js';
import { openRemovalsFile, removalLines } from '../../../src/tools/backup/removals/removal-list-file.js';
import {
  readRemovalLog,
  removalLogFile,
  writeRemovalLog,
} from '../../../src/tools/backup/removals/removal-log-file.js';
import { SpillStore } from '../../../src/tools/backup/removals/spill-store.js';
import { suppressionOfRow } from '../../../src/tools/backup/removals/suppressions.js';
import { collect } from '../../support/collect.js';
import { anEvent, appendIdOf } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { STOPPED, smallRepository } from './small-repository.js';

afterEach(() => void vi.unstubAllEnvs());

function removed(id: string, lastRevision: number, seenAtMs: number): RemovedCustomer {
  const streams = [{ aggregate: 'cart', lastRevision, lastRecordedAtMs: 1, removedAtMs: seenAtMs, seenAtMs }];
  return { hash: customerHash('', id), digest: customerDigest(id), streams, values: [] };
}

function aScratch(memoryBytesMax?: number): SpillStore {
  const spill = new SpillStore(memoryBytesMax);
  onTestFinished(() => spill.close());
  return spill;
}

it('a removal log that outgrows memory is read, written and searched through a file without a name', async () => {
  const [repository, temporary] = [await temporaryDirectory(), await temporaryDirectory()];
  vi.stubEnv('TMPDIR', temporary);
  const spill = aScratch(20_000);
  const all = Array.from({ length: 3000 }, (_, at) => removed(`c${2 * at}`, at, 5));
  const customers = await spill.keep(all.sort((one, other) => one.hash - other.hash));
  const header = { clusterId: 'shop', origins: [], backedUpAtMs: 5, backupIds: ['one'], scrubbed: [] };
  await writeRemovalLog(repository, { ...header, customers }, async () => undefined);
  const removalLog = (await readRemovalLog(repository, 'shop', spill))!;
  expect({ ...removalLog, customers: await collect(removalLog.customers) }).toEqual({
    ...header,
    customers: all,
  });
  const isRemoved = await indexRemovals(removalLog.customers, spill);
  for (let number = 0; number < 400; number++)
    expect(await isRemoved(`c${number}`, 'cart')).toBe(number % 2 === 0);
  expect([await isRemoved('c0', 'orders'), await isRemoved('c0', undefined)]).toEqual([false, false]);
  expect(await readdir(temporary)).toEqual([]);

  vi.stubEnv('TMPDIR', `${temporary}/missing`);
  await expect(aScratch(20_000).keep(all)).rejects.toThrow('missing');
  await expect(aScratch().keep(all)).resolves.toBeDefined();
});

it('a removal keeps the time at which it was first seen, and values take the time of their streams', async () => {
  const spill = aScratch();
  const first = removed('ana', 3, 100);
  const again = removed('ana', 8, 900);
  const audited = { ...again.streams[0]!, removedAtMs: 700 };
  const values = [{ lastVersion: 40, removedAtMs: 900, seenAtMs: 900 }];
  const found = { ...again, streams: [removed('ana', 3, 900).streams[0]!, audited], values };
  expect(await collect(union(await spill.keep([first]), await spill.keep([found])))).toEqual([
    { ...first, streams: [first.streams[0], audited], values: [{ ...values[0], removedAtMs: 700 }] },
  ]);
});

it.each<[string, (text: string) => string]>([
  ['has lines after its end mark', (text) => `${text}${JSON.stringify(removed('ana', 0, 1))}\n`],
  ['was written by a later version', (text) => text.replace('"format":1', '"format":2')],
  ['belongs to another cluster', (text) => text.replace('shop', 'test')],
])('a removal log is refused if it %s', async (message, change) => {
  const [repository, spill] = [await temporaryDirectory(), aScratch()];
  const header = { clusterId: 'shop', origins: [], backedUpAtMs: 5, backupIds: [], scrubbed: [] };
  await writeRemovalLog(repository, { ...header, customers: await spill.keep([]) }, async () => undefined);
  const file = removalLogFile(repository, 'shop');
  await writeFile(file, change(await readFile(file, 'utf8')));
  await expect(readRemovalLog(repository, 'shop', spill)).rejects.toThrow(message);
});

it.each<[string, (lines: string[]) => string[], string]>([
  ['other text', (lines) => ['ana', ...lines], 'line 1: it is no removal'],
  ['an empty object', (lines) => ['{}', ...lines], 'line 1: it is no removal'],
  ['a malformed removal', (lines) => ['{"removed":"ana"}', ...lines], 'line 1: it is no removal'],
  ['another order', (lines) => lines.toReversed(), 'it is not in order'],
])('a list of removals without marks is refused if it has %s', async (_, change, message) => {
  const { location, admin, order, remove } = await smallRepository();
  for (const id of ['ana', 'ben']) await order(id).then(() => remove(id));
  const lines = (await collect(removalLines(admin, {}))).map((line) =>
    JSON.stringify({ removed: JSON.parse(line).removed }),
  );
  const file = join(location, 'removals');
  await writeFile(file, change(lines).join('\n'));
  await expect(openRemovalsFile(file, aScratch())).rejects.toThrow(message);
});

/** Writes a list without marks, in which each line claims to be about `namedId`. */
async function listOfSuppressions(namedId: string, suppressions: readonly Suppression[]): Promise<string> {
  const file = join(await temporaryDirectory(), 'removals');
  const line = { hash: customerHash('', namedId), digest: customerDigest(namedId), streams: [], appends: [] };
  const lines = suppressions.map((suppression) => JSON.stringify({ removed: { ...line, suppression } }));
  await writeFile(file, lines.join('\n'));
  return file;
}

it('the lines of one suppression are joined, and remove nothing', async () => {
  const customerId = `${HIDDEN_ID_PREFIX}id/1`;
  const suppressions = [5, 9, 5].map((atMs) => ({ customerId, atMs }));
  const list = await openRemovalsFile(await listOfSuppressions(customerId, suppressions), aScratch());
  expect(await collect(list.suppressions(0))).toMatchObject([{ suppression: { customerId, atMs: 9 } }]);
  expect(await collect(list.read())).toEqual([]);
});

it.each([
  ['an ordinary customer', 'ana', 'ana'],
  ['another customer than its line', `${HIDDEN_ID_PREFIX}id/1`, `${HIDDEN_ID_PREFIX}id/2`],
])('a suppression is refused if it names %s', async (_, namedId, customerId) => {
  const file = await listOfSuppressions(namedId, [{ customerId, atMs: 5 }]);
  await expect(openRemovalsFile(file, aScratch())).rejects.toThrow('line 1: it is no removal');
});

it('a list of removals fails at once if another cluster answers meanwhile', async () => {
  const { admin } = await smallRepository();
  const list = await admin.listMembers();
  vi.spyOn(admin, 'listMembers').mockResolvedValueOnce({ ...list, clusterId: 'earlier' });
  await expect(collect(removalLines(admin, { signal: STOPPED }))).rejects.toThrow('another cluster answers');
});

it.each([
  ['$rule', `${HIDDEN_ID_PREFIX}id/1`, 5],
  ['activity', `ana${HIDDEN_ID_PREFIX}`, undefined],
])("an event 'suppressed' in %s of %s suppresses at %s", (aggregateType, customerId, atMs) => {
  const events = [{ ...anEvent('suppressed', { atMs: 5 }), version: 1, occurredAtMs: 1, isTimeGiven: false }];
  const key = customerRowKeys(customerId, customerHash('', customerId)).commit(aggregateType, 0);
  const commit = encodeCommit({ index: 1, recordedAtMs: 1, appendId: appendIdOf(1), events, actor: '' });
  expect(suppressionOfRow(backupRow('commit', key, commit))?.atMs).toBe(atMs);
});
