import type { Account } from '../../src/core/access/account.js';
import type { RestoreAnswer, RestoreStep } from '../../src/core/backup-restore.js';
import {
  BACKUP_ROW_KINDS,
  type BackupRow,
  backupRow,
  compareRows,
  packRows,
} from '../../src/partition/backup/backup-rows.js';
import { RowCursor } from '../../src/partition/rows/row-cursor.js';
import type { RingfoldNode } from '../../src/service/node.js';
import type { MemoryNode } from './memory-cluster.js';
import { anyCall } from './open-node.js';
import { patiently } from './wait-until.js';

/** The customers' rows of a node that has removed nothing, as a backup would hold them. */
export async function backupRowsOf({ node, storage }: MemoryNode): Promise<BackupRow[]> {
  const rows: BackupRow[] = [];
  for (const { keys } of node.partitions) {
    for (const kind of BACKUP_ROW_KINDS) {
      const cursor = new RowCursor(storage, keys.all(kind));
      for (let row = await cursor.next(); row !== undefined; row = await cursor.next())
        rows.push(backupRow(kind, keys.afterSlot(row.key), row.value));
    }
  }
  return rows.sort(compareRows);
}

/** Takes the steps of a restore at a node, and repeats them as the command does. */
export class RestoreSteps {
  private readonly node: Pick<RingfoldNode, 'restores'>;
  private readonly patiently: typeof patiently;
  readonly restoreId: string;

  constructor(target: Pick<RingfoldNode, 'restores'> | MemoryNode, restoreId = 'monday') {
    this.node = 'cluster' in target ? target.node : target;
    this.patiently = 'cluster' in target ? target.cluster.patiently : patiently;
    this.restoreId = restoreId;
  }

  begin(): Promise<RestoreAnswer> {
    return this.take({ kind: 'begin', restoreId: this.restoreId, indexBase: 1000, versionsUntil: 1000 });
  }

  /** One step for each hash. */
  async send(rows: readonly BackupRow[]): Promise<void> {
    const byHash = Map.groupBy(rows, ({ hash }) => hash);
    await Promise.all([...byHash].map(([hash, own]) => this.sendPacked(hash, packRows(own))));
  }

  sendPacked(hash: number, rows: Uint8Array): Promise<RestoreAnswer> {
    return this.take({ kind: 'rows', restoreId: this.restoreId, hash, rows, sourceIndexBase: 0 });
  }

  finish(accounts: readonly Account[] = []): Promise<RestoreAnswer> {
    return this.take({ kind: 'finish', restoreId: this.restoreId, accounts, origins: [] });
  }

  async all(rows: readonly BackupRow[], accounts: readonly Account[] = []): Promise<RestoreAnswer> {
    await this.begin();
    await this.send(rows);
    return await this.finish(accounts);
  }

  private take(step: RestoreStep): Promise<RestoreAnswer> {
    return this.patiently(() => this.node.restores.restoreBackup(step, anyCall));
  }
}
