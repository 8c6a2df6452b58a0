import { rm } from 'node:fs/promises';
import type { Command } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { sizeText } from '../../lib/numbers/byte-size.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { Backup } from '../../tools/backup/format/manifest.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface VerifyOptions {
  restore?: boolean;
}

export function addVerifyCommand(backup: Command, parts: ProgramParts): void {
  const command = backup
    .command('verify')
    .description('Read a backup, and check that it is complete.')
    .argument('<directory>', 'directory, file, s3://bucket/prefix, or - for stdin')
    .option('--restore', 'also restore it into a scratch node, and check the result')
    .addHelpText('after', EXAMPLES);
  setAction<VerifyOptions, [string]>(command, parts, (session, options, directory) =>
    verify(session, parts, options, directory),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold backup verify tuesday
  $ ringfold backup verify tuesday --restore
  $ ssh storage 'cat ringfold.backup' | ringfold backup verify -

If the backup continues earlier ones, these are checked too. The scratch node
needs room for all data in the temporary directory (TMPDIR), and is deleted.`;

async function verify(
  session: Session,
  parts: ProgramParts,
  { restore }: VerifyOptions,
  location: string,
): Promise<ExitCode> {
  const { openChain } = await import('../../tools/backup/repository/repository.js');
  const { isStreamed, spoolBackup } = await import('../../tools/backup/files/spool.js');
  const { verifyChainDigests } = await import('../../tools/backup/verify/verify-backup.js');
  const { isScrubbed, ROW_FORMAT } = await import('../../tools/backup/format/manifest.js');
  const spool = (await isStreamed(location)) ? await spoolBackup(location, session) : undefined;
  const nameOf = ({ directory }: Backup) => (spool === undefined ? directory : location);
  try {
    const chain = await openChain(spool ?? location);
    const newest = chain.at(-1)!;
    const hasDigests = newest.manifest.format === ROW_FORMAT;
    await readAll(session, chain, nameOf);
    if (hasDigests) await verifyChainDigests(chain, session.stopped);
    if (restore) {
      const { withTemporaryNode } = await import('../temporary-node.js');
      const { verifyRestore } = await import('../../tools/backup/verify/verify-restore.js');
      const { foundedPartitionCount = 1 } = newest.manifest;
      await withTemporaryNode(parts, foundedPartitionCount, (node) => verifyRestore(session, node, chain));
    }
    for (const backup of chain)
      await report(session, backup, nameOf(backup), restore === true && backup === newest);
    const restored = isScrubbed(newest) ? RESTORED_AFTER_SCRUB : RESTORED;
    if (restore && !session.settings.json)
      await session.out.prose(hasDigests ? restored : RESTORED_WITHOUT_DIGESTS);
    return EXIT.ok;
  } finally {
    if (spool !== undefined) await rm(spool, { recursive: true });
  }
}

const RESTORED = 'Restored into a scratch node: the result equals the cluster at the time of the backup.';
const RESTORED_AFTER_SCRUB =
  'Restored into a scratch node: the result has all data of the backup, except what a scrub has erased.';
const RESTORED_WITHOUT_DIGESTS =
  'Restored into a scratch node. The backup is of format 1, which has no digests to compare the result with.';

async function readAll(
  session: Session,
  chain: readonly Backup[],
  nameOf: (backup: Backup) => string,
): Promise<void> {
  const { verifyBackup } = await import('../../tools/backup/verify/verify-backup.js');
  const progress = startProgress(session, 'verify', 100 * chain.length);
  try {
    for (const [at, backup] of chain.entries()) {
      await verifyBackup(backup, (done, count) => {
        if (session.stopped.aborted) throw new RingfoldError('CANCELLED', 'stopped while reading');
        progress.update(100 * (at + done / count), nameOf(backup));
      });
    }
  } finally {
    progress.stop();
  }
}

async function report(
  { settings, out }: Session,
  backup: Backup,
  directory: string,
  isRestored: boolean,
): Promise<void> {
  const { contentsOf } = await import('../../tools/backup/verify/verify-backup.js');
  const contents = contentsOf(backup);
  const { startedAt, since } = backup.manifest;
  const incremental = since !== undefined;
  if (settings.json)
    return await out.line(
      JSON.stringify({
        directory,
        startedAt,
        ...contents,
        incremental,
        ...(isRestored && { restored: true }),
      }),
    );
  const what = `${counted(contents.events, 'event')}, ${counted(contents.values, 'value')}, ${sizeText(contents.sizeBytes)}`;
  const state = incremental ? 'complete, continues the one before' : 'complete';
  await out.line(`${directory === '-' ? 'stdin' : printable(directory)}: ${state} (${startedAt}, ${what})`);
}
