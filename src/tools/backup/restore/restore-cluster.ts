/**
 * Restores a chain of backups into an empty cluster. Customers who were removed after the backup are left out only if
 * the repository or `--removals` lists them. Format 2 is sent as rows (`restore-rows.ts`), and the cluster stays closed
 * until it has them all. Format 1 is sent as histories (`restore-histories.ts`).
 *
 * The same command continues an interrupted restore. Only `restore-customer.ts` writes to a cluster that is in use.
 */

import type { Client } from '../../../client/types.js';
import type { FinishedRestore } from '../../../core/cluster/cluster-record.js';
import { type ClusterBuilds, isReady } from '../../../core/view-builds.js';
import { counted, printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import type { IsRemoved } from '../../../partition/backup/scrub-checkpoints.js';
import { readinessJson, readinessText } from '../../terminal/builds.js';
import { EXIT, type ExitCode } from '../../terminal/exit-codes.js';
import { startProgress } from '../../terminal/progress.js';
import type { Session } from '../../terminal/session.js';
import { ByteRate } from '../bandwidth-limit.js';
import { type Backup, isScrubbed, ROW_FORMAT } from '../format/manifest.js';
import { checkPart } from '../format/read-part.js';
import { keyNames } from '../removals/access.js';
import { removalsToApply } from '../removals/removals-to-apply.js';
import { SpillStore } from '../removals/spill-store.js';
import { verifyRemainingRows } from '../verify/verify-backup.js';
import { awaitIndexes } from './await-indexes.js';
import { checkNoConsumerAhead, checkUntil, reachOf, untilNotes } from './check-until.js';
import { noTotals, type RestoredTotals } from './history-writer.js';
import { knownPermissions, type Permissions } from './known-permissions.js';
import { takeStep } from './load-rows.js';
import { type RestoreOptions, restoreHistories } from './restore-histories.js';
import { RestoreProgress } from './restore-progress.js';
import { restoreRows } from './restore-rows.js';

export interface ClusterRestoreOptions {
  until?: Date;
  acceptConsumerGaps?: boolean;
  removals?: string;
  ignoreLedger?: boolean;
  /** The backup came through a pipe or as a single file. */
  isStreamed?: boolean;
  rate?: number;
}

interface Selection extends Pick<RestoreOptions, 'chain' | 'untilMs' | 'removals' | 'suppressions' | 'rate'> {
  readonly permissions: Permissions;
  readonly removalsDigest: string | null;
  readonly isRemoved: IsRemoved;
  readonly isVerified: boolean;
}

interface Restored {
  /** Undefined: an earlier run had finished the restore. */
  readonly totals: RestoredTotals | undefined;
  /** Undefined for a backup of format 1. */
  readonly finished?: FinishedRestore;
}

const FORMAT_1_NOTE =
  'This backup is of format 1. It has no accounts, so a cluster without its own serves no other machine until you run ' +
  '`ringfold access grant`. It has no consumers either: they begin anew, without states and timers, and old ' +
  'checkpoints are refused. Indexes and totals are rebuilt without the events that retention or a removal has taken. ' +
  'Retries of earlier value writes are not recognised, and an old append id with other events counts as a repeat.';

const IGNORED_NOTE =
  'With --ignore-ledger, later opt-outs are undone, and revoked tokens and write keys work again.';

/** Restores a whole backup into a new cluster, and reports it. Every check comes before the first write. */
export async function restoreCluster(
  session: Session,
  {
    until,
    acceptConsumerGaps,
    removals: file,
    ignoreLedger = false,
    isStreamed,
    rate = Number.POSITIVE_INFINITY,
  }: ClusterRestoreOptions,
  chain: readonly Backup[],
): Promise<ExitCode> {
  const startMs = performance.now();
  const untilMs = until?.getTime();
  if (untilMs !== undefined) await checkUntil(chain, untilMs);
  for (const backup of chain) for (const part of backup.manifest.parts) await checkPart(backup, part);
  if (untilMs !== undefined && !acceptConsumerGaps) await checkNoConsumerAhead(chain, untilMs);
  const removals = await removalsToApply({
    chain,
    file,
    ignoreLedger,
    isStreamed,
    untilMs,
    signal: session.stopped,
  });
  const spill = new SpillStore();
  try {
    const isVerified = mustVerifyFirst(chain, removals.read !== undefined || untilMs !== undefined);
    const warnings = isVerified
      ? await verifyRemainingRows({ chain, removals: removals.read?.() }, session.stopped)
      : [];
    const permissions = await knownPermissions({
      chain,
      untilMs,
      ignoreLedger,
      removals,
      spill,
      signal: session.stopped,
      onWarning: (message) => warnings.push(message),
    });
    const lines = [
      ...(untilMs === undefined ? [] : untilNotes(chain, untilMs)),
      ...removals.lines,
      ...(ignoreLedger ? [IGNORED_NOTE] : []),
      ...warnings,
    ];
    for (const line of lines) await session.notes.prose(printable(line));
    const { read, isRemoved, digest: removalsDigest } = removals;
    const selection = {
      chain,
      untilMs,
      removals: read,
      suppressions: permissions.suppressions,
      permissions,
      isRemoved,
      removalsDigest,
      isVerified,
      rate: new ByteRate(rate),
    };
    return await session.withClient((client) => restoreWithProgress(session, client, selection, startMs));
  } finally {
    await Promise.all([removals.close(), spill.close()]);
  }
}

/**
 * Whether the digests must be checked before the restore, instead of while the rows are sent. They must if rows are
 * left out, or if a base was scrubbed and may no longer fit its chain.
 */
function mustVerifyFirst(chain: readonly Backup[], leavesRowsOut: boolean): boolean {
  return (
    chain.at(-1)!.manifest.format === ROW_FORMAT && (leavesRowsOut || chain.slice(0, -1).some(isScrubbed))
  );
}

async function restoreWithProgress(
  session: Session,
  client: Client,
  what: Selection,
  startMs: number,
): Promise<ExitCode> {
  const { callOptions, notes } = session;
  const { directory, manifest } = what.chain.at(-1)!;
  // Start the progress bar at the first update, so that it does not mix with the notes printed before.
  let progress: ReturnType<typeof startProgress> | undefined;
  const onProgress = (share: number, events: number) => {
    progress ??= startProgress(session, 'restore', 100);
    progress.update(100 * share, counted(events, 'event'));
  };
  const onNote = (note: string) => notes.prose(printable(note));
  let exitCode: ExitCode = EXIT.ok;
  let unstored = 0;
  const onUnstored = (count: number) => {
    unstored += count;
  };
  const conclude = async (restored: Restored) => {
    progress?.stop();
    if (unstored > 0)
      await onNote(
        `Warning: the restore could not store ${counted(unstored, 'opt-out')} of customers that the newest backup ` +
          'lacks, because their ids are unknown. Report your opt-outs again before you import consents.',
      );
    const builds = await report(session, what, restored, startMs, () =>
      awaitIndexes(session, () => buildsAfter(restored, client, session)),
    );
    if (!isReady(builds)) exitCode = EXIT.degraded;
  };
  try {
    const options = { ...what, callOptions, onProgress, onUnstored };
    if (manifest.format === ROW_FORMAT) {
      await conclude(await restoreRows({ ...options, client, onNote }));
      return exitCode;
    }
    const selection = { untilMs: what.untilMs ?? null, removalsDigest: what.removalsDigest };
    await restoreHistories({
      ...options,
      client,
      progress: new RestoreProgress(directory, await client.clusterId(callOptions), selection),
      onResume: () => onNote('continuing the restore that broke off'),
      onNoProgressFile: ({ message }) => onNote(`If this restore breaks off, it cannot continue: ${message}`),
      onRestored: (totals) => conclude({ totals }),
    });
    return exitCode;
  } finally {
    progress?.stop();
  }
}

async function buildsAfter(
  { finished }: Restored,
  client: Client,
  { callOptions }: Session,
): Promise<ClusterBuilds> {
  if (finished !== undefined) {
    // The backup's accounts may be in force now. Only the steps of this restore need no token.
    const step = { kind: 'check', restoreId: finished.restoreId, cutVersions: [] } as const;
    return (await takeStep({ client, callOptions }, step)).builds!;
  }
  return (await client.readableModel({ ...callOptions, withBuilds: true })).builds!;
}

/** Reports the restored data before the wait, so that an interruption loses no note. */
async function report(
  { settings, out, notes }: Session,
  { chain, permissions }: Selection,
  { totals, finished }: Restored,
  startMs: number,
  awaitBuilds: () => Promise<ClusterBuilds>,
): Promise<ClusterBuilds> {
  const durationMs = performance.now() - startMs;
  const address = printable(settings.address);
  if (!settings.json && totals === undefined) {
    const time = momentText(finished!.atMs);
    await out.line(
      `the restore of this backup to ${address} was already complete (${time}); nothing was changed`,
    );
  } else if (!settings.json && totals !== undefined) {
    const events = counted(totals.events + totals.repeatedEvents, 'event');
    const values = counted(totals.values + totals.repeatedValues, 'value');
    await out.line(`${events} and ${values} restored to ${address} (${(durationMs / 1000).toFixed(1)} s)`);
  }
  if (finished === undefined) await notes.prose(FORMAT_1_NOTE);
  // The run that has finished the restore may not have seen the newest accounts.
  const knownUntilMs = Math.min(permissions.knownUntilMs, totals ? Number.POSITIVE_INFINITY : reachOf(chain));
  const { opened, lines } = openedBy(finished, { ...permissions, knownUntilMs });
  for (const line of lines) await notes.prose(printable(line));
  if (!settings.json) await out.prose(`Repeat the opt-outs and revocations after ${opened.knownUntil}.`);
  const builds = await awaitBuilds();
  const { directory } = chain.at(-1)!;
  const result = { directory, ...(totals ?? noTotals()), ...opened, wasComplete: totals === undefined };
  const wholeMs = Math.round(performance.now() - startMs);
  if (settings.json)
    await out.line(JSON.stringify({ ...result, durationMs: wholeMs, ...readinessJson(builds) }));
  else await out.prose(readinessText(builds));
  return builds;
}

/** Says which accounts and write keys a restore has opened, as fields of `--json` and as sentences. */
function openedBy(finished: FinishedRestore | undefined, { accounts, keyEvents, knownUntilMs }: Permissions) {
  const offered = finished === undefined ? [] : accounts.map(({ name }) => name);
  const openedAccounts = finished?.hasTakenAccounts ? offered : (finished?.addedAccounts ?? []);
  const openedWriteKeys = finished === undefined ? [] : keyNames(keyEvents);
  const leftOut = offered.filter((name) => !openedAccounts.includes(name));
  const knownUntil = momentText(knownUntilMs);
  const lines = [
    openedAccounts.length > 0 &&
      `Opened these accounts, so the old cluster's tokens now apply: ${openedAccounts.join(', ')}.`,
    finished?.hasTakenAccounts === true && 'Set RINGFOLD_TOKEN to one of those tokens.',
    leftOut.length > 0 &&
      `Left out these accounts, because the cluster keeps its own: ${leftOut.join(', ')}.`,
    openedWriteKeys.length > 0 && `Opened these write keys: ${openedWriteKeys.join(', ')}.`,
  ].filter((line) => line !== false);
  const summary = offered.length === 0 ? 'none' : openedAccounts.length > 0 ? 'restored' : 'kept';
  return { opened: { accounts: summary, openedAccounts, openedWriteKeys, knownUntil }, lines };
}
