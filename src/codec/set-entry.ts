import type { SetChanges } from '../core/stream/log-entry.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import type { ringfold } from './generated/messages.js';
import { rangeFromMessage } from './hash-range.js';

const CHANGE_OVERHEAD_BYTES = 16;

export function setToMessage(entry: SetChanges): ringfold.internal.ISetCommand {
  return {
    cursor: entry.cursor,
    derivedAtIndex: entry.derivedAtIndex,
    dropped: entry.dropped as string[],
    removedKeys: entry.removedKeys?.map((removed) => ({ ...removed, keys: removed.keys as Uint8Array[] })),
    keepers: entry.keepers.map((checkpoint) => ({
      id: checkpoint.id,
      counter: checkpoint.counter,
      customers: checkpoint.customers.map(({ customerId, keys, areAdded }) => ({
        customerId,
        keys: keys as Uint8Array[],
        areAdded: areAdded || undefined,
      })),
      totals: checkpoint.totals.map(({ key, value, expiresAtMs }) => ({
        key,
        value,
        expiresAtMs: expiresAtMs || undefined,
      })),
      aggregateType: checkpoint.aggregateType || undefined,
      isByCustomer: checkpoint.isByCustomer || undefined,
      fingerprint: checkpoint.fingerprint,
      isRestored: checkpoint.isRestored || undefined,
      firstRange: checkpoint.firstRange,
    })),
  };
}

export function setFromMessage(message: ringfold.internal.ISetCommand): SetChanges {
  const removedKeys = (message.removedKeys ?? []).map(({ checkpoint, customerId, removedAtIndex, keys }) => ({
    checkpoint: checkpoint ?? 0,
    customerId: customerId ?? '',
    removedAtIndex: removedAtIndex ?? 0,
    keys: keys ?? [],
  }));
  return {
    kind: 'set',
    cursor: message.cursor ?? NO_BYTES,
    derivedAtIndex: message.derivedAtIndex ?? 0,
    dropped: message.dropped ?? [],
    keepers: (message.keepers ?? []).map((checkpoint) => ({
      id: checkpoint.id ?? '',
      counter: checkpoint.counter ?? 0,
      customers: (checkpoint.customers ?? []).map(({ customerId, keys, areAdded }) => ({
        customerId: customerId ?? '',
        keys: keys ?? [],
        areAdded: areAdded ?? false,
      })),
      totals: (checkpoint.totals ?? []).map(({ key, value, expiresAtMs }) => ({
        key: key ?? NO_BYTES,
        value: value ?? undefined,
        expiresAtMs: expiresAtMs ?? 0,
      })),
      aggregateType: checkpoint.aggregateType ?? '',
      isByCustomer: checkpoint.isByCustomer ?? false,
      fingerprint: checkpoint.fingerprint ?? '',
      ...(checkpoint.isRestored && { isRestored: true }),
      ...(checkpoint.firstRange && { firstRange: rangeFromMessage(checkpoint.firstRange) }),
    })),
    ...(removedKeys.length > 0 && { removedKeys }),
  };
}

/** Estimates the entry's size without encoding it. */
export function setSizeBytes({ keepers, removedKeys = [] }: SetChanges): number {
  let sizeBytes = 0;
  for (const { customers, totals } of [...keepers, { customers: removedKeys, totals: [] }]) {
    for (const { customerId, keys } of customers) {
      sizeBytes += CHANGE_OVERHEAD_BYTES + customerId.length;
      for (const key of keys) sizeBytes += key.length;
    }
    for (const { key, value } of totals)
      sizeBytes += CHANGE_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
  }
  return sizeBytes;
}
