import { createHash } from 'node:crypto';
import { decodeFoldedState } from '../../../codec/rows.js';
import { type Account, isExpired } from '../../../core/access/account.js';
import type { RestoreStep, TruncationVersion } from '../../../core/backup-restore.js';
import type { FinishedRestore } from '../../../core/cluster/cluster-record.js';
import { originsAfterRestore } from '../../../core/cluster/restore-origins.js';
import { RingfoldError } from '../../../core/errors.js';
import { gapsText, type ModelSummary, modelGaps } from '../../../core/model/model-summary.js';
import { streamOf } from '../../../partition/backup/backup-rows.js';
import type { IsRemoved } from '../../../partition/backup/scrub-checkpoints.js';
import { mergedRows } from '../merge/merged-rows.js';
import { checkModel } from './check-model.js';
import type { RestoredTotals } from './history-writer.js';
import type { Permissions } from './known-permissions.js';
import { type LoadOptions, loadRows, originOf, takeStep } from './load-rows.js';
import { CheckpointsRestore } from './restore-checkpoints.js';

export interface RowRestoreOptions extends Omit<LoadOptions, 'restoreId' | 'checkpoints'> {
  permissions: Permissions;
  isRemoved?: IsRemoved | undefined;
  /** A digest of the removals to apply, or null if there are none. */
  removalsDigest: string | null;
  /** Prints a sentence that the user should read before anything is written. */
  onNote: (note: string) => Promise<void>;
}

export interface RowRestore {
  /** Undefined: an earlier run had finished the restore. */
  readonly totals: RestoredTotals | undefined;
  readonly finished: FinishedRestore;
}

const RESTORE_ID_LENGTH = 32;
const BROKE_OFF_NOTE =
  'The restore broke off, and the cluster stays closed until it is complete. Run the same command again.';

/**
 * Restores a backup of format 2 into a cluster that is empty, or that the same restore has begun to fill.
 * @throws INVALID_ARGUMENT when the cluster refuses the backup; then nothing was written
 */
export async function restoreRows(options: RowRestoreOptions): Promise<RowRestore> {
  const { client, callOptions, chain, untilMs, removalsDigest, permissions, onNote } = options;
  const { manifest } = chain.at(-1)!;
  const { model = [] } = manifest;
  const { accounts } = permissions;
  const restoreId = createHash('sha256')
    .update(JSON.stringify([manifest.id, untilMs ?? null, removalsDigest, permissions.digest]))
    .digest('hex')
    .slice(0, RESTORE_ID_LENGTH);
  const cutVersions = await truncationVersionsOf(options);
  const target = await client.restoreBackup({ kind: 'check', restoreId, cutVersions }, callOptions);
  if (target.finished !== undefined) return { totals: undefined, finished: target.finished };
  if (target.partitions.some(({ restoredAtIndex }) => restoredAtIndex > 0))
    await onNote('continuing the restore that broke off');
  const { restored, changedViewIds } = checkModel(manifest.recordedModel, target.declaration, cutVersions);
  const checkpoints = await CheckpointsRestore.prepare({
    ...options,
    views: target.views,
    restored,
    changedViewIds,
  });
  for (const note of [modelNote(target.model, model), ...checkpoints.lines, lockOutNote(accounts)])
    if (note !== undefined) await onNote(note);

  try {
    const totals = await loadRows({ ...options, restoreId, checkpoints });
    const origins = originsAfterRestore(originOf(manifest, untilMs), manifest.origins);
    return {
      totals,
      finished: await finish(options, { kind: 'finish', restoreId, accounts, origins, model: restored }),
    };
  } catch (thrown) {
    // Advise running the command again, except after a refusal or damage, whose messages give other advice. Printing
    // may fail, because the output may be closed after an interruption.
    if (!['INVALID_ARGUMENT', 'STORAGE_DAMAGED'].includes(RingfoldError.from(thrown).code))
      await onNote(BROKE_OFF_NOTE).catch(() => undefined);
    throw thrown;
  }
}

async function finish(options: RowRestoreOptions, step: RestoreStep): Promise<FinishedRestore> {
  const { finished } = await takeStep(options, step).catch((thrown: unknown) => {
    if (RingfoldError.from(thrown).code !== 'UNAUTHENTICATED') throw thrown;
    // An earlier attempt may have finished and restored the accounts. Ask with a `check` step, because a node then
    // reads only short requests from a caller without a token.
    return takeStep(options, { kind: 'check', restoreId: step.restoreId, cutVersions: [] });
  });
  if (finished !== undefined) return finished;
  throw new RingfoldError('UNAVAILABLE', "the nodes do not agree yet on the cluster's accounts");
}

/** Returns the state versions of the truncated streams. Reads the whole chain, but only if it has such streams. */
async function truncationVersionsOf({
  chain,
  removals,
  untilMs,
}: RowRestoreOptions): Promise<TruncationVersion[]> {
  if (!chain.some(({ manifest }) => manifest.parts.some(({ digests }) => digests?.cut !== undefined)))
    return [];
  const versions = new Map<string, TruncationVersion>();
  for await (const rows of mergedRows({ chain, removals: removals?.(), untilMs })) {
    for (const row of rows) {
      if (row.kind !== 'cut') continue;
      const [{ aggregateType }, { stateVersion }] = [streamOf(row), decodeFoldedState(row.value)];
      versions.set(`${stateVersion} ${aggregateType}`, { aggregateType, stateVersion });
    }
  }
  return [...versions.values()];
}

/**
 * Returns a warning if the target's model lacks parts of the backup's. Events are restored as they are, whatever the
 * model. Views have notes of their own.
 */
function modelNote(target: ModelSummary, source: ModelSummary): string | undefined {
  const gaps = modelGaps(target, source).filter(
    ({ index, projection }) => (index ?? projection) === undefined,
  );
  if (gaps.length === 0) return undefined;
  return (
    `Warning: the cluster that was backed up had ${gapsText(gaps)}, which this cluster's model lacks. All events are ` +
    'restored, but calls that need those parts fail. If you forgot --model, restore into a new cluster that has it.'
  );
}

function lockOutNote(accounts: readonly Account[]): string | undefined {
  const canOperate = ({ rights, tokens, commonName }: Account) =>
    rights.operate && (commonName !== '' || tokens.some((token) => !isExpired(token, Date.now())));
  if (accounts.length === 0 || accounts.some(canOperate)) return undefined;
  return (
    'Warning: the tokens of all operators in the backup have expired. If the cluster has no account of its own, ' +
    'restart a node with --unlock, and run `ringfold access rotate` there.'
  );
}
