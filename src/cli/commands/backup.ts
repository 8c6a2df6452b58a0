import { type Command, InvalidArgumentError } from 'commander';
import type { AdminClient } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import { parseSizeBytes } from '../../lib/numbers/byte-size.js';
import { parseDurationMs } from '../../lib/time/duration.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { addListCommand } from './backup-list.js';
import { addScrubCommand, parseAge } from './backup-scrub.js';
import { addVerifyCommand } from './backup-verify.js';

interface BackupCommandOptions extends ControlOptions {
  since?: string;
  every?: number;
  once?: boolean;
  keep?: number;
  scrubAfter?: number;
  successorOf?: string;
  rate?: number;
}

/** Adds `backup` and its subcommands. */
export function addBackupCommand(program: Command, parts: ProgramParts): void {
  const backup = program
    .command('backup')
    .description('Back up a running cluster, or list, check and scrub backups.')
    .argument('<directory>', 'new directory, s3://bucket/prefix, or - for stdout');
  stopsRequestsWhenInterrupted(backup, parts);
  addControlOption(backup)
    .option('--since <directory>', 'back up only what is new since this backup')
    .option(
      '--every <duration>',
      'keep running, and add a backup to the directory at this interval',
      parseEvery,
    )
    .option('--once', 'do one round of --every and exit, for cron jobs')
    .option('--keep <duration>', 'with --every or --once: delete backups older than this', parseInterval)
    .option(
      '--scrub-after <duration>',
      'with --every or --once: erase customers from the backups this long after their removal',
      parseAge,
    )
    .option(
      '--successor-of <cluster>',
      'with --every or --once: take over the backups of a cluster that this one has replaced',
    )
    .option('--rate <size>', 'read at most this much per second, like 20MiB', parseRate)
    .addHelpText('after', EXAMPLES);
  setAction<BackupCommandOptions, [string]>(backup, parts, (session, options, directory) =>
    withAdmin(session, parts, options, (admin) => backUp(session, options, admin, directory)),
  );

  addListCommand(backup, parts);
  addScrubCommand(backup, parts);
  addVerifyCommand(backup, parts);
}

/** Makes Ctrl-C abort the S3 requests of a command and its subcommands. */
export function stopsRequestsWhenInterrupted(command: Command, { terminal }: ProgramParts): void {
  command.hook('preAction', async () => {
    const { stopRequestsOn } = await import('../../tools/backup/files/files.js');
    stopRequestsOn(terminal.interrupted);
  });
}

const EXAMPLES = `
Examples:
  $ ringfold backup monday
  $ ringfold backup tuesday --since monday
  $ ringfold backup /backups --every 1h --keep 7d
  $ ringfold backup s3://backups/shop --every 1h --keep 30d --scrub-after 7d
  $ ringfold backup /backups --once --keep 7d
  $ ringfold backup - | ssh storage 'cat > ringfold.backup'
  $ ringfold backup list /backups
  $ ringfold backup verify tuesday

For S3, set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, or
AWS_PROFILE. AWS_ENDPOINT_URL names a server other than AWS.
HTTPS_PROXY, HTTP_PROXY and NO_PROXY choose a proxy.

If a directory is named like a command, write ./list.

The cluster keeps serving requests. Restoring an incremental backup also needs
the earlier ones. See docs/guides/back-up-and-restore.md.`;

function parseInterval(text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs !== undefined && durationMs >= 1000) return durationMs;
  throw new InvalidArgumentError('It must be a duration of at least a second, like 1h or 7d.');
}

/** The longest delay of a JavaScript timer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

function parseEvery(text: string): number {
  const durationMs = parseInterval(text);
  if (durationMs <= TIMER_MS_MAX) return durationMs;
  throw new InvalidArgumentError('It must be a duration of at most 24 days.');
}

export function parseRate(text: string): number {
  const sizeBytes = parseSizeBytes(text);
  if (sizeBytes !== undefined && sizeBytes > 0) return sizeBytes;
  throw new InvalidArgumentError('It must be a size per second, like 20MiB.');
}

async function backUp(
  session: Session,
  options: BackupCommandOptions,
  admin: AdminClient,
  directory: string,
): Promise<ExitCode> {
  const {
    since,
    every,
    once,
    keep,
    scrubAfter,
    successorOf,
    rate: bytesPerSecond = Number.POSITIVE_INFINITY,
  } = options;
  const isPipe = directory === '-';
  if (once && every !== undefined)
    throw new RingfoldError('INVALID_ARGUMENT', '--once exits and --every keeps running: use one of them');
  const isScheduled = once || every !== undefined;
  const regularFlag = once ? '--once' : '--every';
  if (isPipe && (isScheduled || since !== undefined))
    throw new RingfoldError('INVALID_ARGUMENT', `--since and ${regularFlag} need a directory to write to`);
  if (isScheduled && since !== undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${regularFlag} finds the earlier backups itself: leave out --since`,
    );
  if (keep !== undefined && !isScheduled)
    throw new RingfoldError('INVALID_ARGUMENT', '--keep needs --every or --once');
  if (successorOf !== undefined && !isScheduled)
    throw new RingfoldError('INVALID_ARGUMENT', '--successor-of needs --every or --once');
  if (scrubAfter !== undefined && !isScheduled)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      '--scrub-after needs --every or --once. To scrub without a backup, run `ringfold backup scrub`',
    );
  if (isPipe && session.terminal.stdout.isTTY)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'a backup is no text for a terminal: redirect it, or name a directory',
    );
  // Loaded lazily, because other commands do not need the backup code.
  const { ByteRate } = await import('../../tools/backup/bandwidth-limit.js');
  const rate = new ByteRate(bytesPerSecond);
  if (isScheduled) {
    const { backUpOnSchedule } = await import('../../tools/backup/take/scheduled-backups.js');
    return await backUpOnSchedule({
      session,
      admin,
      directory,
      everyMs: every ?? 0,
      keepMs: keep,
      scrubAfterMs: scrubAfter,
      successorOf,
      rate,
    });
  }
  const { openBackup } = await import('../../tools/backup/repository/repository.js');
  const { backUpOnce } = await import('../../tools/backup/take/back-up-once.js');
  const base = since === undefined ? undefined : await openBackup(since);
  await backUpOnce({ session, admin, directory, base, rate });
  return EXIT.ok;
}
