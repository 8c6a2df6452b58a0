import type { Colors } from 'picocolors/types.js';
import { moneyText } from '../../../lib/numbers/money.js';
import { counted, printable } from '../../../lib/text/printable.js';
import type { ImportPreview } from './dry-run-preview.js';
import type { ImportTotals } from './import-totals.js';

/** The text beside the progress bar. */
export function progressNote(
  totals: Pick<ImportTotals, 'doneEvents' | 'failed' | 'eventsPerSecond'>,
): string {
  const events = counted(totals.doneEvents, 'event');
  const failed = totals.failed > 0 ? `  ${totals.failed} failed` : '';
  return `${events}  ${rate(totals)}${failed}`;
}

/** @param unit the word for what `totals.lines` counts */
export function summaryText(totals: ImportTotals, unit: string, colours: Colors): string {
  const { lines, events, repeatedEvents, correctedEvents, changedEvents, removedEvents, failed, seconds } =
    totals;
  const parts = [
    counted(lines, unit),
    colours.green(`${counted(events, 'event')} imported`),
    totals.identityEvents > 0 &&
      `${counted(totals.identityEvents, 'event')} of identifiers, links and segments`,
    repeatedEvents > 0 && `${counted(repeatedEvents, 'event')} already stored`,
    totals.repeatsInFile > 0 && `${counted(totals.repeatsInFile, 'repeat')} in the file`,
    totals.skippedEvents > 0 && `${counted(totals.skippedEvents, 'event')} skipped`,
    totals.filteredEvents > 0 && `${counted(totals.filteredEvents, 'event')} filtered out`,
    correctedEvents > 0 && `${counted(correctedEvents, 'event')} corrected`,
    changedEvents > 0 && `${counted(changedEvents, 'event')} changed, but kept as stored`,
    removedEvents > 0 && colours.red(`${counted(removedEvents, 'event')} of removed customers skipped`),
    failed > 0 && colours.red(counted(failed, `bad ${unit}`)),
    colours.dim(`${seconds.toFixed(1)} s, ${rate(totals)}`),
  ];
  return parts.filter(Boolean).join(', ');
}

export function summaryJson(
  fileName: string,
  totals: ImportTotals,
  warnings: readonly string[] = [],
): object {
  const { lines, events, repeatedEvents, failed, seconds, eventsPerSecond, stoppedAt } = totals;
  const { correctedEvents, changedEvents, removedEvents, filteredEvents } = totals;
  return {
    file: fileName,
    lines,
    events,
    repeatedEvents,
    ...(totals.identityEvents > 0 && { identityEvents: totals.identityEvents }),
    ...(totals.repeatsInFile > 0 && { repeatsInFile: totals.repeatsInFile }),
    ...(totals.skippedEvents > 0 && { skippedEvents: totals.skippedEvents }),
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

function rate(totals: Pick<ImportTotals, 'eventsPerSecond'>): string {
  return `${counted(Math.round(totals.eventsPerSecond), 'event')}/s`;
}

/** The fields that a dry run adds to the summary of an import. */
export function previewJson({ customers, counts, sums, firstEvents }: ImportPreview): object {
  return { dryRun: true, customers, counts, sums, firstEvents };
}

/** Shows what an import would do. */
export function previewLines(
  { firstEvents, customers, counts, sums }: ImportPreview,
  totals: ImportTotals,
): string[] {
  const { lines, events, failed } = totals;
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
    [totals.identityEvents, 'of identifiers, links and segments'],
    [totals.repeatedEvents, 'already stored'],
    [totals.skippedEvents, 'to skip'],
    [totals.correctedEvents, 'to correct'],
    [totals.changedEvents, 'changed, but kept as stored'],
    [totals.removedEvents, 'of removed customers'],
  ];
  const parts = [
    counted(lines, 'line'),
    `${counted(events, 'event')} of ${counted(customers, 'customer')}`,
    ...others.filter(([count]) => count > 0).map(([count, what]) => `${counted(count, 'event')} ${what}`),
    ...(failed === 0 ? [] : [counted(failed, 'bad line')]),
  ];
  return [...shown.map(printable), `${parts.join(', ')}; nothing was changed`];
}
