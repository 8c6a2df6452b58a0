import { rm } from 'node:fs/promises';
import { type Command, Option } from 'commander';
import type { Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { Backup } from '../../tools/backup/format/manifest.js';
import type { RestoredTotals } from '../../tools/backup/restore/history-writer.js';
import type { ClusterRestoreOptions } from '../../tools/backup/restore/restore-cluster.js';
import { parseTime } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode, exitCodeOf } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { undoneRemovalNotes, WITHDRAWALS_KEPT, WITHDRAWALS_UNKNOWN } from '../output/undone-removal.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { parseRate, stopsRequestsWhenInterrupted } from './backup.js';

interface RestoreCommandOptions extends ClusterRestoreOptions {
  customer?: string;
}

export function addRestoreCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('restore')
    .description('Restore a backup into a new cluster, or restore one customer.')
    .argument('<directory>', 'directory, file, s3://bucket/prefix, or - for stdin')
    .option('--until <time>', 'leave out events that were recorded later', parseTime)
    .option('--accept-consumer-gaps', "with --until: accept the loss of consumers' later writes")
    .option('--customer <customerId>', 'restore only this customer; the cluster need not be empty')
    .addOption(
      new Option(
        '--removals <file>',
        'leave out the data listed in this file from `ringfold removals`',
      ).conflicts('customer'),
    )
    .option('--ignore-ledger', 'undo later removals, opt-outs and revocations too')
    .option('--rate <size>', 'write at most this much per second, like 20MiB', parseRate)
    .addHelpText('after', EXAMPLES);
  stopsRequestsWhenInterrupted(command, parts);
  setAction<RestoreCommandOptions, [string]>(command, parts, restore);
}

const EXAMPLES = `
Examples:
  $ ringfold restore monday --address new-node:7400
  $ ringfold restore monday --until 2026-12-18T10:00Z
  $ ringfold restore monday --customer ana
  $ ringfold restore monday --removals removals.jsonl
  $ ssh storage 'cat ringfold.backup' | ringfold restore -

The backup goes to the cluster at --address, which may have any number of nodes
and partitions. That cluster refuses requests until the restore is complete. If
a restore is interrupted, run the same command again. The exit code is 7 if the
store is not ready at the end.

Removals, opt-outs and revocations stand, if a later backup in the same
directory has recorded them. --customer brings a removed customer back anyway.
In --json, knownUntil is the time of the newest backup, accounts is restored,
kept or none, and wasComplete means that an earlier run had finished.
See docs/guides/back-up-and-restore.md.`;

async function restore(
  session: Session,
  options: RestoreCommandOptions,
  directory: string,
): Promise<ExitCode> {
  const { openChain } = await import('../../tools/backup/repository/repository.js');
  const { isStreamed, spoolBackup } = await import('../../tools/backup/files/spool.js');
  if (!(await isStreamed(directory))) return await restoreChain(session, options, await openChain(directory));
  const spool = await spoolBackup(directory, session);
  try {
    const exitCode = await restoreChain(session, { ...options, isStreamed: true }, await openChain(spool));
    await rm(spool, { recursive: true });
    return exitCode;
  } catch (thrown) {
    await session.notes.prose(
      `The backup from ${directory === '-' ? 'stdin' : directory} is in ${spool}: restore that directory to continue, then delete it.`,
    );
    throw thrown;
  }
}

async function restoreChain(
  session: Session,
  options: RestoreCommandOptions,
  chain: readonly Backup[],
): Promise<ExitCode> {
  if (options.customer !== undefined) return await restoreOne(session, options, chain, options.customer);
  const { restoreCluster } = await import('../../tools/backup/restore/restore-cluster.js');
  return await restoreCluster(session, options, chain);
}

async function restoreOne(
  session: Session,
  { until, isStreamed, ignoreLedger }: RestoreCommandOptions,
  chain: readonly Backup[],
  customerId: string,
): Promise<ExitCode> {
  const { restoreCustomer } = await import('../../tools/backup/restore/restore-customer.js');
  const { checkReaches } = await import('../../tools/backup/restore/check-until.js');
  const { callOptions, settings, notes, out } = session;
  if (until !== undefined) checkReaches(chain, until.getTime());
  const { laterChanges, removalNote } = await import('../../tools/backup/removals/removals-to-apply.js');
  const removal = isStreamed ? undefined : await removalNote(chain, customerId, session.stopped);
  const request = { chain, isStreamed, ignoreLedger, untilMs: until?.getTime(), signal: session.stopped };
  const changes = await laterChanges(request, customerId);
  let exitCode: ExitCode = EXIT.ok;
  const totals = await session.withClient(async (client) => {
    const restored = await restoreCustomer({
      client,
      chain,
      customerId,
      ...changes,
      untilMs: until?.getTime(),
      callOptions,
    });
    if (restored !== undefined && restored.undoneRemoval === undefined)
      exitCode = await reclaimIdentifiers(session, client, customerId);
    return restored;
  });
  const name = printable(customerId);
  if (removal?.isScrubbed)
    await notes.prose(`${printable(removal.text)} A scrub has erased that data from the backup.`);
  if (totals === undefined) {
    const message = `${chain.at(-1)!.directory} does not have ${name}${until === undefined ? '' : ' at that time'}. Ids are case-sensitive. If the customer was removed, use an earlier backup that was not scrubbed.`;
    if (settings.json) await out.line('null');
    else if (!removal?.isScrubbed) await notes.prose(message);
    return EXIT.notFound;
  }
  if (removal?.isScrubbed === false && totals.events + totals.values > 0)
    await notes.prose(`${printable(removal.text)} This restore has brought that data back.`);
  await out.line(settings.json ? JSON.stringify({ customerId, ...totals }) : customerText(name, totals));
  const { undoneRemoval } = totals;
  for (const note of undoneRemoval ? undoneRemovalNotes(customerId, undoneRemoval) : [])
    await notes.prose(note);
  if (undoneRemoval ? !undoneRemoval.isRecorded : totals.movedEvents > 0)
    await notes.prose(WITHDRAWALS_UNKNOWN);
  else if (totals.movedEvents > 0) await notes.prose(WITHDRAWALS_KEPT);
  if (totals.doubtfulSales !== undefined)
    await notes.prose(
      `Check ${counted(totals.doubtfulSales, 'sale')} of ${name} against the shop. A person's removal keeps later ` +
        'records out, or the model refuses the move to a later buyer.',
    );
  if (totals.doubtfulProjections !== undefined)
    await notes.prose(
      `These projections may now count ${name}'s events twice, because the removal has not recorded what they had ` +
        `counted: ${totals.doubtfulProjections.join(', ')}. To count again, raise their versions.`,
    );
  return exitCode;
}

/**
 * Calls `identify`, so that a restored customer's identifiers find it again. The customer's stream lists its
 * identifiers, but their claims belong to other streams, which were not restored.
 */
async function reclaimIdentifiers(
  { callOptions, notes }: Session,
  client: Client,
  customerId: string,
): Promise<ExitCode> {
  let hasIdentity = false;
  for await (const { events } of client.histories({ ...callOptions, customerId }))
    hasIdentity ||= events.some(({ aggregateType }) => aggregateType === IDENTITY_AGGREGATE);
  if (!hasIdentity) return EXIT.ok;
  try {
    // The time makes the call work even if another removal still suppresses the id.
    await client.identify({ customerId }, { ...callOptions, occurredAt: new Date() });
    return EXIT.ok;
  } catch (thrown) {
    const { code, message } = RingfoldError.from(thrown);
    const command = `ringfold identify customerId=${customerId}`;
    await notes.prose(printable(`Its identifiers do not find it yet: ${message}. Run \`${command}\`.`));
    return exitCodeOf(code);
  }
}

function customerText(name: string, totals: RestoredTotals): string {
  const { events, repeatedEvents, movedEvents, values, repeatedValues } = totals;
  const moved = movedEvents === 0 ? '' : ', under new revisions';
  return (
    `${name}: ${counted(events, 'event')} restored${moved}, ${repeatedEvents} already there; ` +
    `${counted(values, 'value')} restored, ${repeatedValues} already there`
  );
}
