import type { SetChanges } from '../core/stream/log-entry.js';
import { NO_BYTES } from '../lib/bytes.js';
import type { ringfold } from './generated/messages.js';

const CHANGE_OVERHEAD_BYTES = 16;

export function setToMessage(entry: SetChanges): ringfold.internal.ISetCommand {
  return {
    cursor: entry.cursor,
    derivedAtIndex: entry.derivedAtIndex,
    dropped: entry.dropped as string[],
    keepers: entry.keepers.map((keeper) => ({
      id: keeper.id,
      counter: keeper.counter,
      customers: keeper.customers.map(({ customerId, keys, areAdded }) => ({
        customerId,
        keys: keys as Uint8Array[],
        areAdded: areAdded || undefined,
      })),
      totals: keeper.totals.map(({ key, value, expiresAtMs }) => ({
        key,
        value,
        expiresAtMs: expiresAtMs || undefined,
      })),
      aggregateType: keeper.aggregateType || undefined,
      isByCustomer: keeper.isByCustomer || undefined,
      fingerprint: keeper.fingerprint,
    })),
  };
}

export function setFromMessage(message: ringfold.internal.ISetCommand): SetChanges {
  return {
    kind: 'set',
    cursor: message.cursor ?? NO_BYTES,
    derivedAtIndex: message.derivedAtIndex ?? 0,
    dropped: message.dropped ?? [],
    keepers: (message.keepers ?? []).map((keeper) => ({
      id: keeper.id ?? '',
      counter: keeper.counter ?? 0,
      customers: (keeper.customers ?? []).map(({ customerId, keys, areAdded }) => ({
        customerId: customerId ?? '',
        keys: keys ?? [],
        areAdded: areAdded ?? false,
      })),
      totals: (keeper.totals ?? []).map(({ key, value, expiresAtMs }) => ({
        key: key ?? NO_BYTES,
        value: value ?? undefined,
        expiresAtMs: expiresAtMs ?? 0,
      })),
      aggregateType: keeper.aggregateType ?? '',
      isByCustomer: keeper.isByCustomer ?? false,
      fingerprint: keeper.fingerprint ?? '',
    })),
  };
}

/** About what it takes, without encoding it. */
export function setSizeBytes({ keepers }: SetChanges): number {
  let sizeBytes = 0;
  for (const { customers, totals } of keepers) {
    for (const { customerId, keys } of customers) {
      sizeBytes += CHANGE_OVERHEAD_BYTES + customerId.length;
      for (const key of keys) sizeBytes += key.length;
    }
    for (const { key, value } of totals)
      sizeBytes += CHANGE_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
  }
  return sizeBytes;
}
