import type { Colors } from 'picocolors/types.js';
import { moneyText } from '../../../lib/money.js';
import { counted, printable } from '../../../lib/printable.js';
import type { Session } from '../../terminal/session.js';
import type { ImportPreview } from './import-preview.js';
import type { ImportTally } from './import-tally.js';

/** The text beside the progress bar. */
export function progressNote(tally: ImportTally): string {
  const events = counted(tally.doneEvents, 'event');
  const failed = tally.failed > 0 ? `  ${tally.failed} failed` : '';
  return `${events}  ${rate(tally)}${failed}`;
}

/** @param unit the word for what `tally.lines` counts */
export function summaryText(tally: ImportTally, unit: string, colours: Colors): string {
  const { lines, events, repeatedEvents, correctedEvents, changedEvents, removedEvents, failed, seconds } =
    tally;
  const parts = [
    counted(lines, unit),
    colours.green(`${counted(events, 'event')} imported`),
    tally.identityEvents > 0 &&
      `${counted(tally.identityEvents, 'event')} of identifiers, links and segments`,
    repeatedEvents > 0 && `${counted(repeatedEvents, 'event')} already stored`,
    tally.repeatsInFile > 0 && `${counted(tally.repeatsInFile, 'repeat')} in the file`,
    tally.skippedEvents > 0 && `${counted(tally.skippedEvents, 'event')} skipped`,
    tally.filteredEvents > 0 && `${counted(tally.filteredEvents, 'event')} filtered out`,
    correctedEvents > 0 && `${counted(correctedEvents, 'event')} corrected`,
    changedEvents > 0 && `${counted(changedEvents, 'event')} changed, but kept as stored`,
    removedEvents > 0 && colours.red(`${counted(removedEvents, 'event')} of removed customers skipped`),
    failed > 0 && colours.red(counted(failed, `bad ${unit}`)),
    colours.dim(`${seconds.toFixed(1)} s, ${rate(tally)}`),
  ];
  return parts.filter(Boolean).join(', ');
}

export function summaryJson(fileName: string, tally: ImportTally, warnings: readonly string[] = []): object {
  const { lines, events, repeatedEvents, failed, seconds, eventsPerSecond, stoppedAt } = tally;
  const { correctedEvents, changedEvents, removedEvents, filteredEvents } = tally;
  return {
    file: fileName,
    lines,
    events,
    repeatedEvents,
    ...(tally.identityEvents > 0 && { identityEvents: tally.identityEvents }),
    ...(tally.repeatsInFile > 0 && { repeatsInFile: tally.repeatsInFile }),
    ...(tally.skippedEvents > 0 && { skippedEvents: tally.skippedEvents }),
    ...(filteredEvents > 0 && { filteredEvents }),
    ...(correctedEvents > 0 && { correctedEvents }),
    ...(changedEvents > 0 && { changedEvents }),
    ...(removedEvents > 0 && { removedEvents }),
    failed,
    seconds: Number(seconds.toFixed(3)),
    eventsPerSecond: Math.round(eventsPerSecond),
    ...(warnings.length > 0 && { warnings }),
    ...(stoppedAt && { stoppedAtLine: stoppedAt.lineNumber }),
  };
}

/** Prints the reason and the beginning of each bad line. */
export async function writeReports(session: Session, fileName: string, tally: ImportTally): Promise<void> {
  const { reports, failed } = tally;
  const { notes, settings } = session;
  for (const { lineNumber, error, text } of reports) {
    const { code, message } = error;
    if (settings.json)
      await notes.line(
        JSON.stringify({ badLine: { file: fileName, line: lineNumber, code, message, text } }),
      );
    else
      await notes.prose(
        `${fileName} line ${lineNumber}: ${printable(message)} (${code})\n  ${printable(text)}`,
      );
  }
  // A line has one report for each of its refused events.
  const more = failed - new Set(reports.map(({ lineNumber }) => lineNumber)).size;
  if (reports.length > 0 && more > 0 && !settings.json) {
    await notes.line(`… and ${counted(more, 'more bad line')}`);
  }
}

function rate(tally: ImportTally): string {
  return `${counted(Math.round(tally.eventsPerSecond), 'event')}/s`;
}

/** The fields that a dry run adds to the summary of an import. */
export function previewJson({ customers, counts, sums, firstEvents }: ImportPreview): object {
  return { dryRun: true, customers, counts, sums, firstEvents };
}

/** Shows what an import would do. */
export function previewLines(
  { firstEvents, customers, counts, sums }: ImportPreview,
  tally: ImportTally,
): string[] {
  const { lines, events, failed } = tally;
  const shown = firstEvents.map(
    ({ customerId, type, occurredAt, data }) =>
      `${customerId}  ${occurredAt ?? 'now'}  ${type}  ${JSON.stringify(data)}`,
  );
  if (events > firstEvents.length) shown.push(`… and ${counted(events - firstEvents.length, 'more event')}`);
  if (shown.length > 0) shown.push('');
  for (const [type, count] of Object.entries(counts)) {
    const amounts = Object.entries(sums)
      .filter(([name]) => name.startsWith(`${type} `))
      .map(([name, sum]) => moneyText(sum, name.slice(type.length + 1)));
    shown.push([type, counted(count, 'event'), ...amounts].join('  '));
  }
  const others: [number, string][] = [
    [tally.identityEvents, 'of identifiers, links and segments'],
    [tally.repeatedEvents, 'already stored'],
    [tally.skippedEvents, 'to skip'],
    [tally.correctedEvents, 'to correct'],
    [tally.changedEvents, 'changed, but kept as stored'],
    [tally.removedEvents, 'of removed customers'],
  ];
  const parts = [
    counted(lines, 'line'),
    `${counted(events, 'event')} of ${counted(customers, 'customer')}`,
    ...others.filter(([count]) => count > 0).map(([count, what]) => `${counted(count, 'event')} ${what}`),
    ...(failed === 0 ? [] : [counted(failed, 'bad line')]),
  ];
  return [...shown.map(printable), `${parts.join(', ')}; nothing was changed`];
}
