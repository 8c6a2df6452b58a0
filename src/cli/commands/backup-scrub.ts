import { type Command, InvalidArgumentError } from 'commander';
import { successionAdvice } from '../../core/backup-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { parseDurationMs } from '../../lib/time/duration.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addScrubCommand(backup: Command, parts: ProgramParts): void {
  const command = backup
    .command('scrub')
    .description('Erase removed customers from the backups in a directory.')
    .argument('<repository>', 'directory or s3://bucket/prefix that holds backups')
    .requiredOption('--removed-before <duration>', 'erase what was removed at least this long ago', parseAge)
    .addHelpText('after', EXAMPLES);
  setAction<{ removedBefore: number }, [string]>(command, parts, async (session, options, location) => {
    const { successorOf } = backup.opts<{ successorOf?: string }>();
    if (successorOf !== undefined)
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `a scrub contacts no cluster, so it cannot declare the successor of ${successorOf}. ${successionAdvice(location, successorOf)}`,
      );
    parts.lowerPriority();
    const { scrubAndReport } = await import('../../tools/backup/scrub/scrub-and-report.js');
    return await scrubAndReport({ session, location, ageMs: options.removedBefore });
  });
}

const EXAMPLES = `
Examples:
  $ ringfold backup scrub /backups --removed-before 7d
  $ ringfold backup scrub s3://backups/shop --removed-before 0s

An erased customer cannot be restored. The command does not contact the cluster:
it only knows the removals that a backup has recorded, so back up first. If it
is interrupted, the backups stay valid; run it again.

A cluster's removals are erased from another cluster's backups only after
\`ringfold backup --once --successor-of\`. Until then, the exit code is 7.`;

/** A bare number is refused: it means milliseconds, so 7 typed for seven days would erase everything. */
export function parseAge(text: string): number {
  const durationMs = /^\s*0+\s*$|[a-z]\s*$/.test(text) ? parseDurationMs(text) : undefined;
  if (durationMs !== undefined && durationMs <= Date.now()) return durationMs;
  throw new InvalidArgumentError('It must be a duration with a unit, like 7d or 0s.');
}
