import { decodeReplicaState, encodeEntryRow, encodeReplicaState } from '../../../codec/replica-rows.js';
import { decodeApplied } from '../../../codec/rows.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { SalvagedLog } from '../../../ports/recoverable-storage.js';
import type { Recovery } from './recovery.js';

/** Turns the unapplied entries of the write-ahead log into rows, where they are checked like those of any store. */
export async function storeLoggedEntries(recovery: Recovery, { entries }: SalvagedLog): Promise<void> {
  for (const [slot, logged] of entries) {
    const keys = new SlotKeys(slot);
    const applied = await recovery.read(keys.applied(), decodeApplied);
    const { index, term } = applied.value ?? { index: logged[0]!.index - 1, term: 0 };
    const unapplied = logged.filter((entry) => entry.index > index);
    if (unapplied.length === 0) continue;
    for (const entry of unapplied) recovery.put(keys.entry(entry.index), encodeEntryRow(entry));
    const state = await recovery.read(keys.replicaState(), decodeReplicaState);
    if (state.value !== undefined && applied.value !== undefined)
      recovery.put(keys.replicaState(), encodeReplicaState({ ...state.value, logStart: { index, term } }));
  }
  await recovery.flush();
}
