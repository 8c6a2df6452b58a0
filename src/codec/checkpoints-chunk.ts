/** Views and consumers in a backup ↔ bytes: proto/ringfold/internal/keepers.proto. Decoding throws on other bytes. */
import type { CheckpointsChunk } from '../core/stream/checkpoints-chunk.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import { decodeCursor, encodeCursor } from './checkpoint.js';
import { ringfold } from './generated/messages.js';
import { rangeFromMessage } from './hash-range.js';

const { KeepersChunk: Message } = ringfold.internal;

export function encodeCheckpointsChunk(chunk: CheckpointsChunk): Uint8Array {
  if (chunk.kind === 'list') {
    const keepers = chunk.keepers.map((checkpoint) => ({
      ...checkpoint,
      ...checkpoint.build,
      cursor: encodeCursor(checkpoint.cursor),
    }));
    return Message.encode({ keepers }).finish();
  }
  const { keeperId, customers, totals, totalsBefore, asOfIndex } = chunk;
  return Message.encode({
    keeperId,
    customers: customers.map(({ customerId, keys }) => ({ customerId, keys: [...keys] })),
    totals: totals.map(({ key, value, expiresAtMs }) => ({
      key,
      value,
      expiresAtMs: expiresAtMs || undefined,
    })),
    totalsBefore,
    asOfIndex,
  }).finish();
}

export function decodeCheckpointsChunk(bytes: Uint8Array): CheckpointsChunk {
  const { keepers, keeperId, customers, totals, totalsBefore, asOfIndex } = Message.decode(bytes);
  if (keeperId === '') {
    return {
      kind: 'list',
      keepers: keepers.map((checkpoint) => ({
        id: checkpoint.id ?? '',
        aggregateType: checkpoint.aggregateType ?? '',
        isByCustomer: checkpoint.isByCustomer ?? false,
        fingerprint: checkpoint.fingerprint ?? '',
        cursor: decodeCursor(checkpoint.cursor ?? NO_BYTES),
        hasRows: checkpoint.hasRows ?? false,
        ...(checkpoint.pool && { pool: rangeFromMessage(checkpoint.pool) }),
        ...(checkpoint.number && {
          build: { number: checkpoint.number, ...(checkpoint.isRestored && { isRestored: true }) },
        }),
      })),
    };
  }
  return {
    kind: 'rows',
    keeperId,
    customers: customers.map(({ customerId, keys }) => ({ customerId: customerId ?? '', keys: keys ?? [] })),
    totals: totals.map(({ key, value, expiresAtMs }) => ({
      key: key ?? NO_BYTES,
      value: value ?? NO_BYTES,
      expiresAtMs: expiresAtMs ?? 0,
    })),
    ...(totalsBefore > 0 && { totalsBefore }),
    ...(asOfIndex > 0 && { asOfIndex }),
  };
}
