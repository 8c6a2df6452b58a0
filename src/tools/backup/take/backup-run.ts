/** What the two formats share while a backup is taken. */
import type { AdminClient } from '../../../client/admin-types.js';
import type { CallOptions } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { ByteRate } from '../bandwidth-limit.js';
import type { Backup, BackupPart } from '../format/manifest.js';
import { beforeNextAttempt } from '../pause.js';
import type { BackupTarget } from './backup-target.js';

export interface BackupRun {
  readonly id: string;
  /** The id of the cluster that answered when the backup began. */
  readonly clusterId: string;
  /** Only what is new since this backup is taken. */
  readonly base: Backup | undefined;
  readonly admin: AdminClient;
  readonly target: BackupTarget;
  readonly rate: ByteRate;
  readonly callOptions: CallOptions;
  /** @param share the fraction of the customers that are done, from 0 to 1 */
  readonly onProgress: (share: number, events: number) => void;
  readonly onNote: (text: string) => Promise<void>;
}

/**
 * @limit backup Attempts to back up a partition. The backup fails. If the cluster has consumers, each attempt repeats
 * the whole backup.
 */
const ATTEMPTS_MAX = 5;

/** Drops the part that broke off and waits. @throws the error, unless another attempt may succeed */
export async function prepareNextAttempt(run: BackupRun, thrown: unknown, failures: number): Promise<void> {
  const error = RingfoldError.from(thrown);
  if (run.base !== undefined && error.details.unknownPosition !== undefined)
    throw ofAnotherHistory(run.base, error);
  // Do not retry STORAGE_FULL. Either the backup's own disk is full, or the client has already waited for the node.
  if (!error.retryable || error.code === 'STORAGE_FULL' || failures >= ATTEMPTS_MAX) throw error;
  await run.target.forget();
  await beforeNextAttempt(run.callOptions);
}

/** Returns the part of the base that had these customers. Partitions are split, but never merged. */
export function earlierPart({ base }: BackupRun, { start, end }: KeyRange): BackupPart | undefined {
  if (base === undefined) return undefined;
  const part = base.manifest.parts.find((one) => one.start <= start && end <= one.end);
  if (part === undefined) throw ofAnotherHistory(base);
  return part;
}

export function eventsIn(parts: readonly BackupPart[]): number {
  return parts.reduce((sum, { events }) => sum + events, 0);
}

function ofAnotherHistory({ directory }: Backup, cause?: RingfoldError): RingfoldError {
  const message =
    `${directory} cannot be continued: the data was restored from a copy since then, or recovered, so its history is ` +
    'another one. Make a full backup, without --since';
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { cannotContinue: true }, cause });
}
