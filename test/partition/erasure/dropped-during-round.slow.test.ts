// A removal misses the rows of a consumer that was forgotten just before it, so its erasure must clear those too.
import { expect, it, onTestFinished } from 'vitest';
import { customerHash } from '../../../src/core/hash.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { JobObserver } from '../../../src/partition/jobs.js';
import type { ScopeOperation } from '../../../src/partition/partition-scope.js';
import { ROW_KINDS } from '../../../src/partition/rows/row-kinds.js';
import type { RowScan } from '../../../src/ports/storage.js';
import { ConsumedNode, done } from '../../support/consumed-node.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { anyCall } from '../../support/open-node.js';
import { ALL_KEYS } from '../../support/rows.js';
import { aRemove } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { storageOn, storeInDirectory } from '../../support/test-storage.js';
import { waitUntil } from '../../support/wait-until.js';

const SECRET = 'Zq8Xw3Kv7Bn2Lr5Tj';
const PATIENCE_MS = 10_000;
/** The long scan stays open until there is a receipt, or for this time. */
const SCAN_MS = 1500;

/** Forgets a consumer and removes Ada, while a round of erasure waits to read its work. */
async function removeDuringRound({ isSplitPending = false } = {}) {
  const directory = await temporaryDirectory();
  const store = storeInDirectory(directory);
  let hold: ((operation: ScopeOperation) => Promise<void> | undefined) | undefined;
  const jobObserver: JobObserver = {
    observe: (job, _partition, operation) => (job === 'erasure' ? hold?.(operation) : undefined),
  };
  const consumed = await ConsumedNode.open({ store, parts: { jobObserver } });
  const { node } = consumed;
  // At hash 1, the rows of all customers go to the copy too.
  if (isSplitPending) node.partitions[0]!.splitting.begin({ child: 1, atHash: 1, slot: 99 });
  const remove = (customerId: string) => node.store.remove(aRemove(customerId), anyCall);
  const hasReceipt = async (customerId: string, waitMs: number) => {
    const request = { customerHashes: [customerHash('', customerId)], waitMs };
    return (await node.store.awaitErasure(request, anyCall)).isComplete;
  };
  for (const customerId of ['bob', 'cyd']) await consumed.handle(customerId, done());
  await consumed.handle('ada', done({ state: utf8Bytes(SECRET) }));
  consumed.loseProcess();
  // The first round after a start always looks for dropped rows.
  await remove('bob');
  expect(await hasReceipt('bob', PATIENCE_MS)).toBe(true);

  await remove('cyd');
  const resumeScan = await new Promise<() => void>((onHeld) => {
    hold = (operation) => (operation === 'scan' ? new Promise((resume) => onHeld(resume)) : undefined);
    void hasReceipt('cyd', 0);
  });
  // Hold the next round, which would hide what this one has left.
  const testEnd = new Promise<void>((resolve) => onTestFinished(() => resolve()));
  const { erasure } = node.partitions[0]!;
  hold = (operation) => (operation === 'sleep' && !erasure.isUnfinished ? testEnd : undefined);
  await consumed.change('forget');
  await remove('ada');
  // The round leaves a customer to the next one while that customer has key rows.
  const { keyRows } = node.partitions[0]!.copy.checkpoints;
  await waitUntil(() => !keyRows.mayHaveRemoved, "the deletion of Ada's keys");
  const holders = () => filesHolding(directory, [SECRET]);
  expect(await holders()).not.toEqual([]);
  return { storage: storageOn(store), resumeScan, hasReceipt, holders };
}

it('a receipt covers the state of a consumer that was forgotten during the round', async () => {
  const { resumeScan, hasReceipt, holders } = await removeDuringRound();
  resumeScan();
  expect(await hasReceipt('ada', PATIENCE_MS)).toBe(true);
  expect(await holders()).toEqual([]);
});

it('that state also leaves the copy of a split that is still pending', async () => {
  const { resumeScan, hasReceipt, holders } = await removeDuringRound({ isSplitPending: true });
  resumeScan();
  expect(await hasReceipt('ada', PATIENCE_MS)).toBe(true);
  expect(await holders()).toEqual([]);
});

it('that state leaves the files although a scan was open when it was deleted', async () => {
  const { storage, resumeScan, hasReceipt, holders } = await removeDuringRound();
  // A scan holds on to files only for rows that have left the write-ahead log.
  await storage.compact(ALL_KEYS);
  const scan = storage.scan.bind(storage);
  let longScan: RowScan | undefined;
  storage.scan = (range, options) => {
    if (range.start[1] === ROW_KINDS.total) longScan ??= scan(ALL_KEYS);
    return scan(range, options);
  };
  resumeScan();
  await waitUntil(() => longScan !== undefined, 'the scan is open');
  await hasReceipt('ada', SCAN_MS);
  await longScan!.close();
  expect(await hasReceipt('ada', PATIENCE_MS)).toBe(true);
  expect(await holders()).toEqual([]);
});
