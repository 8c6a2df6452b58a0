/** proto/ringfold/internal/backup.proto */
import type { OpenPart } from '../core/backup-admin.js';
import { RingfoldError } from '../core/errors.js';
import { ringfold } from './generated/messages.js';
import { v1 } from './plain.js';

const { BackupStepRequest } = ringfold.internal;
const { BeginBackupResponse } = ringfold.v1;

/** The steps, in the order of their numbers on the wire, which start at 1. */
const STEPS = ['hold', 'open', 'release', 'keep', 'end'] as const;

export interface BackupStep {
  readonly step: (typeof STEPS)[number];
  readonly momentId: string;
  /** `partitions` and `digestsOnly` are set only for the step `hold`. */
  readonly partitions?: readonly number[];
  readonly digestsOnly?: boolean;
}

export function encodeBackupStep({ step, partitions = [], ...others }: BackupStep): Uint8Array {
  const message = { ...others, step: STEPS.indexOf(step) + 1, partitions: [...partitions] };
  return BackupStepRequest.encode(message).finish();
}

export function decodeBackupStep(bytes: Uint8Array): BackupStep {
  const { step: number, momentId, partitions, digestsOnly } = BackupStepRequest.decode(bytes);
  const step = STEPS[number - 1];
  if (step === undefined) throw new RingfoldError('INVALID_ARGUMENT', `a backup has no step ${number}`);
  return { step, momentId, partitions, digestsOnly };
}

export function encodeOpenParts(parts: readonly OpenPart[]): Uint8Array {
  return BeginBackupResponse.encode({ parts: [...parts] }).finish();
}

export function decodeOpenParts(bytes: Uint8Array): OpenPart[] {
  return BeginBackupResponse.decode(bytes).parts.map(v1.BeginBackupResponse.Part.toPlain);
}
