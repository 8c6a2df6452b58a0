import { expect } from 'vitest';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import type { AdminClient } from '../../src/client/admin-types.js';
import type { BackupItem, OpenPart } from '../../src/core/backup-admin.js';
import type { BackupRow } from '../../src/partition/backup/backup-rows.js';
import { RowDigest, sumDigests } from '../../src/partition/backup/row-digest.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { mergedRows } from '../../src/tools/backup/merge/merged-rows.js';
import { openChain } from '../../src/tools/backup/repository/repository.js';
import { verifyBackup } from '../../src/tools/backup/verify/verify-backup.js';
import { type CommandLineResult, run } from './command-line.js';
import { anyCall } from './open-node.js';

export interface BackupHooks {
  /** Runs when a moment is fixed, before the command learns of it. */
  onMoment?: (parts: readonly OpenPart[]) => unknown;
  /** Runs before the command gets an item of a part. */
  onItem?: (item: BackupItem, partition: number) => unknown;
}

/** The calls of a backup without a network. `node` is asked at each call, so another one can take its place. */
export function backupAdminOf(node: () => RingfoldNode, hooks: BackupHooks = {}): AdminClient {
  const { beginBackup, readBackup } = CONTROL_CALLS;
  const admin: Partial<AdminClient> = {
    listMembers: () => node().admin.describeCluster(),
    listPartitions: () => node().admin.describeCluster(),
    async *snapshot(request) {
      yield* node().admin.snapshot(request, anyCall);
    },
    backups: {
      async begin(request) {
        const moment = await node().admin.backups.begin(request, anyCall);
        await hooks.onMoment?.(moment.parts);
        return beginBackup.responseDeserialize(beginBackup.responseSerialize(moment));
      },
      async *read(request) {
        for await (const item of node().admin.backups.read(request, anyCall)) {
          await hooks.onItem?.(item, request.partition);
          yield readBackup.responseDeserialize(readBackup.responseSerialize(item));
        }
      },
      keep: (moment) => node().admin.backups.keep(moment, anyCall),
      end: (moment) => node().admin.backups.end(moment, anyCall),
    },
    recordBackup: ({ clusterId, backup }) => node().admin.recordBackup({ clusterId, backup }),
    close: async () => undefined,
  };
  return admin as AdminClient;
}

/** Runs `ringfold backup` in this process. */
export function runBackup(
  node: RingfoldNode | (() => RingfoldNode),
  words: readonly string[],
  hooks?: BackupHooks,
): Promise<CommandLineResult> {
  const admin = backupAdminOf(typeof node === 'function' ? node : () => node, hooks);
  return run(['backup', ...words], { adminAt: () => admin });
}

/** Returns the rows that a chain stands for, after checking them against the digests of its last backup. */
export async function checkedRowsOf(directory: string): Promise<BackupRow[]> {
  const chain = await openChain(directory);
  for (const backup of chain) await verifyBackup(backup, () => undefined);
  const rows: BackupRow[] = [];
  for await (const page of mergedRows({ chain })) rows.push(...page);
  const digest = new RowDigest();
  for (const row of rows) digest.add(row);
  expect(digest.value).toEqual(sumDigests(chain.at(-1)!.manifest.parts.map(({ digests }) => digests!)));
  return rows;
}
