import type { RingfoldError } from '../../../core/errors.js';
import { counted } from '../../../lib/text/printable.js';
import { shorten } from '../../../lib/text/shorten.js';
import { READY_MAPPING_NAMES } from '../../../sources/ready/index.js';
import { NO_CUSTOMER } from '../../../sources/record-events.js';
import type { RefusedFile } from './bad-lines-file.js';
import type { FileTally } from './file-tally.js';
import type { StageResults } from './import-totals.js';
import { type Reconciliation, remarkText } from './reconciliation.js';

interface Imported {
  reconciliation: Reconciliation;
  results: StageResults;
  refused: RefusedFile | undefined;
  /** Why the refused lines could not be saved. */
  refusedFailure: RingfoldError | undefined;
  /** The user has said what to do with events of removed customers. */
  isRemovalExpected: boolean;
}

/** Returns the warnings of an import. Each says what was done and how to change it. */
export function warningsOf({
  reconciliation: { tally, remarks },
  results: { read, compared, written },
  refused,
  refusedFailure,
  isRemovalExpected,
}: Imported): string[] {
  const { notes, times } = read;
  const { otherSheets, assumedZone, unread } = notes;
  const { backwards, backwardsCount, future, futureCount } = times;
  const { fates, removedCustomers, revivedCustomers } = written;
  const mended = compared.unsent.firstMended ?? fates.firstMended;
  const mendedEvents = compared.unsent.mendedCount + fates.mendedCount;
  const removedEvents = fates.of('removed');
  const warnings: (string | false | undefined)[] = [
    ...(tally?.sumWarnings() ?? []),
    tally?.rowsUsed === 0 && tally.leftOut.size > 0 && nothingUsed(tally, notes.mapping),
    tally?.rowsRead === 0 && 'The file has no records.',
    unread &&
      `${counted(unread.count, 'record')} ${unread.place}, first in line ${unread.firstLine}, not imported. Import such records as a file of their own.`,
    ...remarks.map(remarkText),
    otherSheets.length > 0 &&
      `The workbook has ${counted(otherSheets.length, 'other sheet')}, not imported: ${shorten(`"${otherSheets.join('", "')}"`, 200)}.`,
    notes.nextPageMark &&
      `The file says ${notes.nextPageMark}, so it is only a part of the list. Import the next pages too.`,
    assumedZone !== undefined &&
      `Times without a time zone were read as ${assumedZone}. To change that, set --time-zone.`,
    mended &&
      `${counted(mendedEvents, 'event')} had values that were converted to fit the model, first in line ${mended.lineNumber}: ${mended.repair}.`,
    backwards &&
      `${counted(backwardsCount, 'event')} happened earlier than the previous one of the same customer, first in line ${backwards.lineNumber} (${backwards.customerId}). ` +
        'The built-in model uses the time, not the order. For your own model, see docs/reference/models.md.' +
        (notes.mapping !== undefined && notes.sortedBy === undefined
          ? ' If a column numbers the events, name it as "revision" in the mapping.'
          : ''),
    future &&
      `${counted(futureCount, 'event')} have a time in the future, first in line ${future.lineNumber} (${future.customerId}). They count as of now. If that is wrong, check --time-zone.`,
    removedEvents > 0 &&
      !isRemovalExpected &&
      `${counted(removedEvents, 'event')} skipped, because these customers were removed: ${removedCustomers}. ` +
        'To add them again, import the file with --on-removed restore.',
    !revivedCustomers.isEmpty &&
      `These removed customers are stored again, because the file has new events of them: ${revivedCustomers}. ` +
        'If you do not want that, remove them again.',
    refusedFailure &&
      `The bad lines could not be saved: ${refusedFailure.message}. Set another file with --refused.`,
    refused !== undefined &&
      refusedFailure === undefined &&
      refused.lineCount > 0 &&
      `${counted(refused.lineCount, 'bad line')} saved in ${refused.path}.${notes.sortedBy === undefined ? ' Correct that file and import it.' : ''}`,
  ];
  return warnings.filter((warning) => typeof warning === 'string');
}

/** Explains why no row was used. It gives advice only if the file may have been misread. */
function nothingUsed({ leftOut, rowsBad }: FileTally, mapping = ''): string {
  const reasons = [...leftOut.keys()];
  const isReady = READY_MAPPING_NAMES.includes(mapping);
  const records = `${rowsBad > 0 ? 'readable ' : ''}${isReady ? mapping.split('-')[1] : 'rows'}`;
  const statuses = reasons.map((reason) => /^with status "(.+)"$/.exec(reason)?.[1]?.toLowerCase());
  const cause = statuses.includes(undefined)
    ? `the file has only ${rowsBad > 0 ? 'bad rows, and ' : ''}rows ${reasons.join(', or ')}`
    : `all ${records} are ${[...new Set(statuses)].join(' or ')}`;
  const doubts = [
    ...(isReady ? [] : ['the mapping']),
    ...(leftOut.has(NO_CUSTOMER) ? ['--customer-id'] : []),
  ];
  return `No row was used, because ${cause}.${doubts.length === 0 ? '' : ` Check ${doubts.join(', and ')}.`}`;
}
