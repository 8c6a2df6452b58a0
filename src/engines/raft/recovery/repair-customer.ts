import {
  decodeCommit,
  encodeAppendRecord,
  encodeCustomerRecord,
  encodeErasure,
  encodeTombstone,
} from '../../../codec/rows.js';
import type { RecordedEvent } from '../../../core/customer-store.js';
import { metadataOf } from '../../../core/model/stored-json.js';
import { assert } from '../../../lib/assert.js';
import { NO_BYTES, parseJsonBytes } from '../../../lib/binary/bytes.js';
import { uuidText } from '../../../lib/uuid/uuid.js';
import { recordedEvent } from '../../../partition/read/recorded-event.js';
import { type CustomerAddress, customerAddress, type SlotKeys } from '../../../partition/rows/keys.js';
import type { CustomerDiagnosis } from './diagnose-customer.js';
import type { Recovery } from './store-under-recovery.js';

/** Rewrites a customer's rows to match the diagnosis. Readable events that cannot stay are salvaged first. */
export async function repairCustomer(
  recovery: Recovery,
  diagnosis: CustomerDiagnosis,
  keys: SlotKeys,
): Promise<void> {
  const { evidence, tombstone, tombstoneWas } = diagnosis;
  const { hash, digest, name } = evidence;
  if (name !== undefined)
    await repairNamed(recovery, diagnosis, keys, customerAddress(name.space, name.customerId, hash));
  if (tombstoneWas !== 'right' && tombstone !== undefined)
    recovery.put(keys.tombstone(hash, digest), encodeTombstone(tombstone));
  const appendKey = (appendIdHex: string) => keys.appendId(hash, digest, Buffer.from(appendIdHex, 'hex'));
  for (const { appendIdHex } of diagnosis.appendsToForget) recovery.delete(appendKey(appendIdHex));
  for (const { appendIdHex, firstRevision, lastRevision, index } of diagnosis.appendsToRebuild) {
    // The commit does not hold the original request. Without a digest, any retry counts as the same request.
    const record = { firstRevision, lastRevision, index, requestDigest: NO_BYTES };
    recovery.put(appendKey(appendIdHex), encodeAppendRecord(record));
  }
}

async function repairNamed(
  recovery: Recovery,
  { evidence, streams, record, recordWasRight, valuesToDelete }: CustomerDiagnosis,
  keys: SlotKeys,
  address: CustomerAddress,
): Promise<void> {
  for (const { aggregateType, stranded, resurfaced } of streams) {
    for (const { firstRevision } of stranded) {
      const key = keys.commit(address, aggregateType, firstRevision);
      const { value: commit } = await recovery.read(key, decodeCommit);
      assert(commit !== undefined, 'a commit that was read can be read once more');
      const placed = { customerId: address.customerId, aggregateType, firstRevision, commit };
      for (const at of commit.events.keys())
        await recovery.parts.salvage.line(salvagedLine(recordedEvent(placed, at)));
      recovery.delete(key);
    }
    // Delete the commits now, and schedule an erasure to clear them from the files.
    for (const { firstRevision } of resurfaced)
      recovery.delete(keys.commit(address, aggregateType, firstRevision));
    const lastGone = resurfaced.at(-1);
    if (lastGone !== undefined)
      recovery.put(
        keys.erasure(address.hash, evidence.digest, aggregateType),
        encodeErasure(lastGone.lastRevision),
      );
  }
  for (const name of valuesToDelete) recovery.delete(keys.value(address, name));
  if (recordWasRight) return;
  if (record === undefined) recovery.delete(keys.customer(address));
  else recovery.put(keys.customer(address), encodeCustomerRecord(record));
}

/** Returns an event as one line of JSON, in the format of `ringfold export` and `ringfold import`. */
function salvagedLine(event: RecordedEvent): string {
  return JSON.stringify({
    customerId: event.customerId,
    aggregate: event.aggregateType,
    revision: event.revision,
    type: event.type,
    version: event.version,
    data: parseJsonBytes(event.data),
    metadata: metadataOf(event),
    occurredAt: new Date(event.occurredAtMs).toISOString(),
    recordedAt: new Date(event.recordedAtMs).toISOString(),
    appendId: uuidText(event.appendId),
  });
}
