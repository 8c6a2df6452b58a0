import { successionAdvice } from '../../../core/backup-admin.js';
import { counted } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import { EXIT, type ExitCode, exitCodeOf } from '../../terminal/exit-codes.js';
import type { Session } from '../../terminal/session.js';
import { keepsOldVersions } from '../files/files.js';
import type { Erased } from './rewrite-backup.js';
import { noRepository, type ScrubOptions, type ScrubReport, scrubRepository } from './scrub-repository.js';

export interface ScrubRequest {
  session: Session;
  location: string;
  /** The age from which a removal is erased. */
  ageMs: number;
  /** Set when `--every` or `--once` runs the scrub. No summary is then printed if there was nothing to do. */
  round?: ScrubOptions['round'];
}

/** Scrubs a repository, and prints what was erased, what is not due yet, and what may still hold removed customers. */
export async function scrubAndReport({ session, location, ageMs, round }: ScrubRequest): Promise<ExitCode> {
  const { out, notes, settings, stopped: signal } = session;
  const rewritten: ({ directory: string } & Erased)[] = [];
  const report = await scrubRepository({
    location,
    removedUntilMs: Date.now() - ageMs,
    round,
    signal,
    onWarning: (message) => notes.line(message),
    onRewritten: async (directory, erased) => {
      rewritten.push({ directory, ...erased });
      if (!settings.json) await out.line(`${directory}: ${erasedText(erased)}`);
    },
  });
  const { backups, deleted, notDue, failures, left } = report;
  for (const one of left) await notes.line(leftText(report.repository, one));
  const exitCode = left.some(({ removedBy }) => removedBy.length > 0) ? EXIT.degraded : EXIT.ok;
  if (round !== undefined && rewritten.length + deleted.length + failures.length === 0) return exitCode;
  if (backups + deleted.length + failures.length === 0) throw noRepository(location);
  for (const { directory, error } of failures)
    await notes.line(`${directory} was not scrubbed, and may hold removed customers: ${error.message}`);
  const keepsVersions = await keepsOldVersions(location);
  if (keepsVersions !== false) await notes.prose(versionsText(keepsVersions));
  const nextDueAt = notDue.oldestAtMs === undefined ? null : momentText(notDue.oldestAtMs + ageMs);
  if (settings.json) {
    const failed = failures.map(({ directory }) => directory);
    const rest = { notDue: notDue.customers, nextDueAt, keepsOldVersions: keepsVersions ?? null };
    await out.line(
      JSON.stringify({ repository: location, backups, rewritten, deleted, failed, left, ...rest }),
    );
  } else for (const line of summaryLines(report, rewritten.length, nextDueAt)) await out.line(line);
  return failures.length === 0 ? exitCode : exitCodeOf(failures[0]!.error.code);
}

function leftText(
  repository: string,
  { clusterId, backups, removedBy, successorId }: ScrubReport['left'][number],
): string {
  const which = `${counted(backups, 'backup')} of cluster ${clusterId}`;
  const finding =
    removedBy.length === 0
      ? `--scrub-after has skipped ${which}`
      : `What cluster ${removedBy.join(' or ')} has removed was left in ${which}`;
  if (successorId !== undefined) return `${finding}, because they belong to its successor ${successorId}.`;
  return `${finding}. ${successionAdvice(repository, clusterId)}.`;
}

function erasedText({ customers, events, values }: Erased): string {
  if (customers === 0) return 'erased what consumers had for removed customers';
  const whom = counted(customers, 'removed customer');
  return events + values === 0
    ? `marked ${whom}, with no events or values of their own in this backup`
    : `erased ${counted(events, 'event')} and ${counted(values, 'value')} of ${whom}`;
}

function summaryLines(
  { backups, deleted, notDue, failures, left }: ScrubReport,
  rewritten: number,
  nextDueAt: string | null,
): string[] {
  const failed = failures.length === 0 ? '' : `, ${failures.length} failed`;
  const leftCount = left.reduce((sum, one) => sum + (one.successorId === undefined ? one.backups : 0), 0);
  const waiting = leftCount === 0 ? '' : `, ${leftCount} left without a declared successor`;
  const outcome =
    rewritten + failures.length + leftCount === 0
      ? 'nothing to erase'
      : `${rewritten} rewritten${failed}${waiting}`;
  return [
    ...deleted.map((directory) => `${directory}: deleted a backup that was never finished`),
    `${counted(backups, 'backup')} checked: ${outcome}`,
    ...(nextDueAt === null
      ? []
      : [`not due yet: ${counted(notDue.customers, 'removed customer')}, the first at ${nextDueAt}`]),
  ];
}

function versionsText(isCertain: true | undefined): string {
  const finding = isCertain
    ? 'Warning: the bucket keeps old versions of objects, and these still hold the erased data.'
    : 'The store does not say whether the bucket keeps old versions of objects, which would still hold the erased data. ' +
      'Asking needs s3:GetBucketVersioning.';
  return `${finding} Let a lifecycle rule expire noncurrent versions.`;
}
