import { resolve } from 'node:path';
import type { Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/printable.js';
import { type InputSource, openInput } from '../input/input-source.js';
import { EXIT, type ExitCode } from '../terminal/exit-codes.js';
import { startProgress } from '../terminal/progress.js';
import type { Session } from '../terminal/session.js';
import { BATCH_DEADLINE_MS } from './batch-deadline.js';
import type { ImportFormat, MappingOptions, OnChange, OnOverlap, OnRemoved } from './choices.js';
import { LeftOutOrders } from './compare/sales/left-out-orders.js';
import { FileNotes } from './read/file-notes.js';
import { TimeOrder } from './read/time-order.js';
import { ImportAudience } from './report/import-audience.js';
import { failureError, foreseenStopError, stopError } from './report/import-errors.js';
import {
  previewJson,
  previewLines,
  progressNote,
  summaryJson,
  summaryText,
  writeReports,
} from './report/import-summary.js';
import { ImportTally } from './report/import-tally.js';
import { warningsOf } from './report/import-warnings.js';
import { reconciliationJson, reconciliationLines } from './report/reconciliation.js';
import { RefusedFile, refusedPathFor } from './report/refused-file.js';
import { peopleChecks, peopleTarget } from './resolve/people-target.js';
import { type ImportParts, runImport } from './run-import.js';
import { AppendSender } from './write/append-sender.js';
import { AppendWriter } from './write/append-writer.js';

const PROGRESS_INTERVAL_MS = 200;

/** The options of `ringfold import`. */
export interface ImportCommandOptions extends MappingOptions {
  format?: ImportFormat;
  encoding?: string;
  sheet?: string;
  source: string;
  dryRun?: boolean;
  identify?: boolean;
  refused?: string;
  onChange: OnChange;
  onRemoved?: OnRemoved;
  onOverlap?: OnOverlap;
}

type Target = Pick<ImportParts, 'target' | 'leftOutOrders'>;

/** Runs `ringfold import`. */
export async function importFile(
  session: Session,
  options: ImportCommandOptions,
  file: string,
): Promise<ExitCode> {
  const source = await openInput(file, session.terminal.stdin, session.stopped);
  const notes = new FileNotes();
  const refused = refusedFile(options, file, notes);
  const keepGoing = options.keepGoing === true || options.refused !== undefined;
  const tally = new ImportTally(keepGoing || options.dryRun === true, refused);
  const times = new TimeOrder(Date.now());
  const fileOptions = {
    ...options,
    input: source.input,
    fileName: source.name,
    stopped: session.stopped,
    keepGoing: keepGoing || options.dryRun === true,
  };
  const run = (target: Target) => runImport(fileOptions, { ...target, tally, notes, times });
  const preview = options.dryRun === true ? await openPreview(tally) : undefined;
  const stopProgress = showImportProgress(session, source, notes, tally);
  const audience = new ImportAudience((text) => session.notes.prose(printable(text)));
  let failure: unknown;
  try {
    const work = async (client: Client | undefined) =>
      run(await targetOf(client, session, options, tally, audience, preview));
    const outcome = await (preview?.dryRun.withClient(session, work) ?? session.withClient(work));
    failure = outcome.failure;
  } finally {
    stopProgress();
  }
  const refusedFailure = await refused?.end().then(() => undefined, RingfoldError.from);
  const isWhole = failure === undefined && tally.stoppedAt === undefined;
  const remarks = [...notes.remarks.all, ...tally.remarks.all];
  const reconciliation = { notes, account: isWhole ? tally.account : undefined, remarks };
  const warnings = warningsOf({
    reconciliation,
    tally,
    notes,
    times,
    refused,
    refusedFailure,
    isRemovalExpected: options.onRemoved !== undefined,
  });
  warnings.push(...audience.warnings, ...(preview?.dryRun.warnings ?? []));
  // If the whole file was refused, there is nothing to summarise.
  const isRefused = failure !== undefined && tally.lines === 0 && !session.stopped.aborted;
  if (session.settings.json) {
    const summary = { ...summaryJson(source.name, tally, warnings), ...preview?.json() };
    await session.out.line(
      JSON.stringify({
        ...summary,
        ...(audience.consumers.length > 0 && { consumers: audience.consumers }),
        reconciliation: reconciliationJson(reconciliation),
      }),
    );
  } else if (!isRefused) {
    const summary = preview?.lines() ?? [summaryText(tally, 'line', session.colours)];
    for (const line of [...summary, ...reconciliationLines(reconciliation)]) await session.out.line(line);
  }
  await writeReports(session, source.name, tally);
  if (!session.settings.json) for (const warning of warnings) await session.notes.prose(printable(warning));
  if (failure !== undefined) throw failureError(failure, source.name, tally, session.stopped);
  if (tally.stoppedAt !== undefined) throw stopError(tally.stoppedAt, source.name, tally);
  if (!keepGoing && tally.firstFailure !== undefined)
    throw foreseenStopError(tally.firstFailure, source.name);
  const unexpected = { skip: 0, restore: tally.suppressedEvents, none: tally.removedEvents };
  const isIncomplete = tally.failed > 0 || unexpected[options.onRemoved ?? 'none'] > 0;
  return isIncomplete ? EXIT.failed : EXIT.ok;
}

/** Loads the code for a dry run only when it is needed. */
async function openPreview(tally: ImportTally) {
  const [{ DryRun }, { ImportPreview }] = await Promise.all([
    import('./write/dry-run.js'),
    import('./report/import-preview.js'),
  ]);
  const events = new ImportPreview();
  return {
    dryRun: new DryRun(),
    events,
    json: () => previewJson(events),
    lines: () => previewLines(events, tally),
  };
}

/** Bad lines are saved beside the file, unless the user names another path. */
function refusedFile(options: ImportCommandOptions, file: string, notes: FileNotes): RefusedFile | undefined {
  if (options.dryRun === true) return undefined;
  const beside = options.keepGoing === true && file !== '-' ? refusedPathFor(file) : undefined;
  const path = options.refused ?? beside;
  if (path !== undefined && resolve(path) === resolve(file)) {
    const message = `${path}: refused lines cannot go into the file that is imported; name another one with --refused`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  return path === undefined ? undefined : new RefusedFile(path, notes);
}

async function targetOf(
  /** Undefined in a dry run that reaches no node. */
  client: Client | undefined,
  session: Session,
  options: ImportCommandOptions,
  tally: ImportTally,
  audience: ImportAudience,
  preview: Awaited<ReturnType<typeof openPreview>> | undefined,
): Promise<Target> {
  const { onChange, onRemoved, onOverlap } = options;
  const callOptions = { deadlineMs: BATCH_DEADLINE_MS, ...session.callOptions };
  const store = preview?.dryRun.storeFor(client, callOptions) ?? client!;
  const announced = client ? audience.around(store, client, callOptions) : store;
  const people = client && peopleChecks(client, callOptions, tally, options);
  const writer = new AppendWriter(announced, callOptions, { onChange, onRemoved, onOverlap }, tally, people);
  const sender = new AppendSender(writer, tally, (append) => preview?.events.add(append));
  const target = peopleTarget(
    sender,
    { client, people, callOptions, streams: writer.streams, tally },
    options,
  );
  return { target, leftOutOrders: new LeftOutOrders(store, callOptions, writer.streams, tally.remarks) };
}

/**
 * Shows the progress of an import. The bytes read would overstate it: tables are read far ahead, and thousands of
 * events wait for the node.
 * @returns a function that stops the display
 */
function showImportProgress(
  session: Session,
  source: InputSource,
  notes: FileNotes,
  tally: ImportTally,
): () => void {
  const progress = startProgress(session, 'import', source.sizeBytes);
  const timer = setInterval(() => {
    if (tally.account.rowsRead === 0) {
      progress.update(0, `reading, ${(source.bytesRead() / 2 ** 20).toFixed(1)} MiB so far`);
      return;
    }
    const share = Math.min(tally.lines / Math.max(notes.linesRead, 1), 1);
    progress.update(source.bytesRead() * share * answeredShare(tally), progressNote(tally));
  }, PROGRESS_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    progress.stop();
  };
}

function answeredShare(tally: ImportTally): number {
  const { doneEvents, filteredEvents, correctedEvents, changedEvents, removedEvents, skippedEvents, failed } =
    tally;
  const answered =
    doneEvents + filteredEvents + correctedEvents + changedEvents + removedEvents + skippedEvents + failed;
  return Math.min((answered + 1) / (tally.account.eventsRead + 1), 1);
}
