import { decodeRestoration } from '../../../codec/restoration.js';
import type { FinishedRestore } from '../../../core/cluster/cluster-record.js';
import { NEVER_RESTORED, type RestorationRecord } from '../../../core/stream/restore-state.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { FoundReplica, StoreLayout } from './store-layout.js';
import type { Recovery } from './store-under-recovery.js';

export async function restorationOf(recovery: Recovery, { slot }: FoundReplica): Promise<RestorationRecord> {
  const { value } = await recovery.read(new SlotKeys(slot).restoration(), decodeRestoration);
  return value ?? NEVER_RESTORED;
}

/**
 * Returns the restore that filled the cluster. An open partition proves that its restore has finished, even if the
 * cluster record is lost or outdated. A node serves a restored partition only if the record names the restore.
 */
export async function finishedRestoreOf(
  recovery: Recovery,
  { record, replicas }: StoreLayout,
): Promise<FinishedRestore | undefined> {
  for (const replica of replicas) {
    const { restoreId, phase } = await restorationOf(recovery, replica);
    if (phase === 'open' && restoreId !== '' && restoreId !== record?.restore?.restoreId)
      return { restoreId, atMs: Math.floor(recovery.parts.clock.nowMs()), hasTakenAccounts: false };
  }
  return record?.restore;
}
