/** A partition's restoration row and log entries ↔ bytes: proto/ringfold/internal/restore.proto and log.proto. */
import { RingfoldError } from '../core/errors.js';
import type { EntryBase, RestorationEntry } from '../core/stream/log-entry.js';
import type { RestorationRecord } from '../core/stream/restore-state.js';
import { NO_BYTES } from '../lib/binary/bytes.js';
import { ringfold } from './generated/messages.js';
import { setFromMessage, setSizeBytes, setToMessage } from './set-entry.js';

const { RestorationRow } = ringfold.internal;

/** By their numbers in the protos. */
const PHASES = ['open', 'reserved', 'filling'] as const;
const TRANSITIONS = [undefined, 'reserve', 'release', 'open'] as const;

const ROW_OVERHEAD_BYTES = 8;

export function encodeRestoration(record: RestorationRecord): Uint8Array {
  return RestorationRow.encode({ ...record, phase: PHASES.indexOf(record.phase) }).finish();
}

export function decodeRestoration(value: Uint8Array): RestorationRecord {
  const { restoreId, phase, restoredAtIndex, indexBase } = RestorationRow.decode(value);
  return { restoreId, phase: PHASES[phase] ?? unknown(), restoredAtIndex, indexBase };
}

export function restorationToMessage({
  restoreId,
  step,
}: RestorationEntry): ringfold.internal.IRestorationCommand {
  switch (step.kind) {
    case 'begin':
      return { restoreId, begin: { indexBase: step.indexBase, versionsUntil: step.versionsUntil } };
    case 'rows':
      return { restoreId, rows: { rows: [...step.rows] } };
    case 'keepers':
      return { restoreId, keepers: setToMessage(step.set) };
    default:
      return { restoreId, transition: TRANSITIONS.indexOf(step.kind) };
  }
}

export function restorationFromMessage(
  message: ringfold.internal.IRestorationCommand,
): Omit<RestorationEntry, keyof EntryBase> {
  return { kind: 'restoration', restoreId: message.restoreId ?? '', step: stepFromMessage(message) };
}

function stepFromMessage({
  begin,
  rows,
  keepers,
  transition,
}: ringfold.internal.IRestorationCommand): RestorationEntry['step'] {
  if (begin != null)
    return { kind: 'begin', indexBase: begin.indexBase ?? 0, versionsUntil: begin.versionsUntil ?? 0 };
  if (rows != null) return { kind: 'rows', rows: (rows.rows ?? []).map(rowFromMessage) };
  if (keepers == null) return { kind: TRANSITIONS[transition ?? 0] ?? unknown() };
  return { kind: 'keepers', set: setFromMessage(keepers) };
}

function rowFromMessage({ key, value }: ringfold.internal.RestorationCommand.IRow) {
  return { key: key ?? NO_BYTES, value: value ?? NO_BYTES };
}

/** Estimates the entry's size without encoding it. */
export function restorationSizeBytes({ step }: RestorationEntry): number {
  if (step.kind === 'keepers') return setSizeBytes(step.set);
  if (step.kind !== 'rows') return 0;
  return step.rows.reduce((sum, { key, value }) => sum + ROW_OVERHEAD_BYTES + key.length + value.length, 0);
}

function unknown(): never {
  throw new RingfoldError(
    'INTERNAL',
    "a restore has taken a step that this version of Ringfold does not know; upgrade this node's software",
  );
}
