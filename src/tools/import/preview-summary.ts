import { moneyText } from '../../lib/money.js';
import { counted, printable } from '../../lib/printable.js';
import type { ImportPreview } from './import-preview.js';
import type { ImportTally } from './import-tally.js';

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
