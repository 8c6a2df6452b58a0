import { rm } from 'node:fs/promises';
import { type Command, Option } from 'commander';
import { counted, printable } from '../../lib/printable.js';
import type { RestoredTotals } from '../backup/history-writer.js';
import type { Backup } from '../backup/manifest.js';
import { restoreTarget } from '../backup/restore-target.js';
import { EXIT, type ExitCode } from '../exit-codes.js';
import { parseTime } from '../input/arguments.js';
import { startProgress } from '../output/progress.js';
import type { ProgramParts } from '../program-parts.js';
import { type Session, setAction } from '../session.js';
import { parseRate, stopsRequestsWhenInterrupted } from './backup.js';

interface RestoreCommandOptions {
  until?: Date;
  customer?: string;
  removals?: string;
  rate?: number;
}

export function addRestoreCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('restore')
    .description('Restore a backup into a new cluster, or one customer into any.')
    .argument('<directory>', 'directory, file, s3://bucket/prefix, or - for stdin')
    .option('--until <time>', 'leave out events that were recorded later', parseTime)
    .option('--customer <customerId>', 'only this customer; the cluster may have data')
    .addOption(
      new Option('--removals <file>', 'leave out what `ringfold removals` has listed').conflicts('customer'),
    )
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
and partitions. If a restore breaks off, run the same command again.
docs/operations.md describes backups.`;

async function restore(
  session: Session,
  options: RestoreCommandOptions,
  directory: string,
): Promise<ExitCode> {
  const { openChain } = await import('../backup/repository.js');
  const { isStreamed, spoolBackup } = await import('../backup/spool.js');
  if (!(await isStreamed(directory))) return await restoreChain(session, options, await openChain(directory));
  const spool = await spoolBackup(directory, session);
  try {
    const exitCode = await restoreChain(session, options, await openChain(spool));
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
  const { ByteRate } = await import('../backup/byte-rate.js');
  const { RestoreProgress } = await import('../backup/restore-progress.js');
  const { restoreBackup } = await import('../backup/restore-backup.js');
  const { checkRemovals, readRemovals } = await import('../backup/removals-file.js');
  const { callOptions, notes } = session;
  const { directory } = chain.at(-1)!;
  const untilMs = options.until?.getTime();
  const progress = startProgress(session, 'restore', 100);
  const startMs = performance.now();
  try {
    const { removals } = options;
    const removalsDigest = removals === undefined ? null : await checkRemovals(removals);
    const totals = await session.withClient(async (client) => {
      const clusterId = await client.clusterId(callOptions);
      return await restoreBackup({
        ...{ client: restoreTarget(client, session), chain, untilMs, callOptions },
        removals: removals === undefined ? undefined : () => readRemovals(removals),
        progress: new RestoreProgress(directory, clusterId, { untilMs: untilMs ?? null, removalsDigest }),
        rate: new ByteRate(options.rate ?? Number.POSITIVE_INFINITY),
        onProgress: (share, events) => progress.update(100 * share, counted(events, 'event')),
        onResume: () => notes.line('continuing the restore that broke off'),
        onNoProgressFile: ({ message }) =>
          notes.prose(`If this restore breaks off, it cannot continue: ${printable(message)}`),
      });
    });
    progress.stop();
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const { events, repeatedEvents, values, repeatedValues } = totals;
    await session.out.line(
      session.settings.json
        ? JSON.stringify({ directory, ...totals, durationMs: Math.round(performance.now() - startMs) })
        : `${counted(events + repeatedEvents, 'event')} and ${counted(values + repeatedValues, 'value')} restored to ${printable(session.settings.address)} (${seconds} s)`,
    );
    return EXIT.ok;
  } finally {
    progress.stop();
  }
}

async function restoreOne(
  session: Session,
  { until }: RestoreCommandOptions,
  chain: readonly Backup[],
  customerId: string,
): Promise<ExitCode> {
  const { restoreCustomer } = await import('../backup/restore-customer.js');
  const { callOptions, settings, notes, out } = session;
  const totals = await session.withClient((client) =>
    restoreCustomer({
      client: restoreTarget(client, session),
      ...{ chain, customerId, untilMs: until?.getTime(), callOptions },
    }),
  );
  const name = printable(customerId);
  if (totals === undefined) {
    const message = `${chain.at(-1)!.directory} does not have ${name}${until === undefined ? '' : ' at that time'}. Ids are case-sensitive. If the customer was removed, use an earlier backup.`;
    if (settings.json) await out.line('null');
    else await notes.prose(message);
    return EXIT.notFound;
  }
  await out.line(settings.json ? JSON.stringify({ customerId, ...totals }) : customerText(name, totals));
  if (totals.movedEvents > 0 && !settings.json)
    await notes.prose('Consumers, subscribers and projections take these events for new ones.');
  return EXIT.ok;
}

function customerText(name: string, totals: RestoredTotals): string {
  const { events, repeatedEvents, movedEvents, values, repeatedValues } = totals;
  const moved = movedEvents === 0 ? '' : ', under new revisions';
  return (
    `${name}: ${counted(events, 'event')} restored${moved}, ${repeatedEvents} already there; ` +
    `${counted(values, 'value')} restored, ${repeatedValues} already there`
  );
}
