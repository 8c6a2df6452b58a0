import { withManualPaths } from '../../lib/system/manual-paths.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { BadLines } from '../../tools/import/bad-lines.js';
import {
  FileImport,
  type ImportOptions,
  type ImportReport,
  keepsGoing,
} from '../../tools/import/import-file.js';
import { failureError, foreseenStopError, stopError } from '../../tools/import/report/import-errors.js';
import {
  previewJson,
  previewLines,
  progressNote,
  summaryJson,
  summaryText,
} from '../../tools/import/report/import-summary.js';
import {
  hasMissedRecords,
  reconciliationJson,
  reconciliationLines,
} from '../../tools/import/report/reconciliation.js';
import { type InputSource, openInput } from '../../tools/input/input-source.js';
import { readinessJson, readinessText } from '../../tools/terminal/builds.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';

const PROGRESS_INTERVAL_MS = 200;

/** Imports a file, and prints the progress and the report. */
export async function importAndPrint(
  session: Session,
  options: ImportOptions,
  file: string,
): Promise<ExitCode> {
  const source = await openInput(file, session.terminal.stdin, session.stopped);
  const report = await runWithProgress(session, source, new FileImport(session, file, source, options));
  await (session.settings.json ? printJson : printText)(session, source.name, report);
  const { totals, badLines, failure } = report;
  if (failure !== undefined) throw failureError(failure, source.name, totals, session.stopped);
  if (totals.stoppedAt !== undefined) throw stopError(totals.stoppedAt, source.name, totals);
  if (!keepsGoing(options) && badLines.first !== undefined)
    throw foreseenStopError(badLines.first, source.name);
  const unexpected = { skip: 0, restore: totals.suppressedEvents, none: totals.removedEvents };
  const isIncomplete =
    totals.failed > 0 ||
    hasMissedRecords(report.reconciliation) ||
    unexpected[options.onRemoved ?? 'none'] > 0;
  return isIncomplete ? EXIT.failed : EXIT.ok;
}

async function runWithProgress(
  session: Session,
  source: InputSource,
  fileImport: FileImport,
): Promise<ImportReport> {
  const progress = startProgress(session, 'import', source.sizeBytes);
  const timer = setInterval(() => {
    const share = fileImport.importedShare;
    const note =
      share === undefined
        ? `reading, ${(source.bytesRead() / 2 ** 20).toFixed(1)} MiB so far`
        : progressNote(fileImport.totals);
    // The bar has room for one text, and a build is the likely reason why it stands still.
    progress.update(source.bytesRead() * (share ?? 0), fileImport.building || note);
  }, PROGRESS_INTERVAL_MS);
  try {
    return await fileImport.run((text) => session.notes.prose(printable(text)));
  } finally {
    clearInterval(timer);
    progress.stop();
  }
}

async function printJson(session: Session, file: string, report: ImportReport): Promise<void> {
  const { totals, warnings, preview, consumers, reconciliation, badLines } = report;
  await session.out.line(
    JSON.stringify({
      ...summaryJson(file, totals, warnings.map(withManualPaths)),
      ...(preview && previewJson(preview)),
      ...(consumers.length > 0 && { consumers }),
      reconciliation: reconciliationJson(reconciliation),
      ...readinessJson(report.builds),
    }),
  );
  for (const { lineNumber, error, text } of badLines.reports) {
    const badLine = {
      file,
      line: lineNumber,
      code: error.code,
      message: withManualPaths(error.message),
      text,
    };
    await session.notes.line(JSON.stringify({ badLine }));
  }
}

async function printText(session: Session, file: string, report: ImportReport): Promise<void> {
  const { totals, warnings, preview, reconciliation, badLines, failure } = report;
  // If the whole file was refused, there is nothing to summarise.
  const isRefused = failure !== undefined && totals.lines === 0 && !session.stopped.aborted;
  if (!isRefused) {
    const summary = preview ? previewLines(preview, totals) : [summaryText(totals, 'line', session.colours)];
    for (const line of [...summary, ...reconciliationLines(reconciliation)]) await session.out.line(line);
  }
  await printBadLines(session, file, badLines);
  for (const warning of warnings) await session.notes.prose(printable(warning));
  if (report.builds !== undefined) await session.out.prose(readinessText(report.builds));
}

/** Prints the reason and the beginning of each bad line. */
async function printBadLines({ notes }: Session, file: string, { reports, count }: BadLines): Promise<void> {
  for (const { lineNumber, error, text } of reports)
    await notes.prose(
      `${file} line ${lineNumber}: ${printable(error.message)} (${error.code})\n  ${printable(text)}`,
    );
  // A line has one report for each of its refused events.
  const more = count - new Set(reports.map(({ lineNumber }) => lineNumber)).size;
  if (reports.length > 0 && more > 0) await notes.line(`… and ${counted(more, 'more bad line')}`);
}
