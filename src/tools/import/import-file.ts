/**
 * An import streams a file through five stages, each in its own directory: `read` turns lines into appends, `resolve` chooses
 * their customers, `compare` finds what the store lacks, `write` sends that, and `report` sums up. It runs in the command and
 * uses only the public client. A dry run is the same code on a store that writes nothing.
 *
 * Invariants:
 * - Importing a file again changes nothing, because each append id is derived from its line (append-ids.ts). These ids are a
 *   stored format.
 * - A customer's appends are written in the order of the file, or of a dump's revisions. Only corrections, the statements of list rows, and
 *   repeated names and email addresses may be written later.
 * - A dump's stream is stored in order, or held back from its first refused event on (write/dump-writer.ts).
 * - A removed customer comes back only with a new record, or with `--on-removed restore`. If the whole person was
 *   removed, its older records stay out even with that option.
 * - A retry after a lost answer changes no count (write/retried-writes.ts).
 * - A stage changes only its own result. Any stage can refuse a line, through `BadLines`.
 */

import { resolve } from 'node:path';
import type { Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import type { ClusterBuilds } from '../../core/view-builds.js';
import type { InputSource } from '../input/input-source.js';
import { askBuilds, watchingBuilds } from '../terminal/builds.js';
import { BadLines } from './bad-lines.js';
import type { WritePolicy } from './compare/comparison.js';
import { LeftOutOrders } from './compare/sales/left-out-orders.js';
import { BATCH_DEADLINE_MS, type Connection, type ImportStore, importStoreOf } from './import-store.js';
import type { ImportFormat, MappingOptions, OnChange, OnOverlap, OnRemoved } from './option-values.js';
import type { FileNotes } from './read/file-notes.js';
import { RefusedFile, refusedPathFor } from './report/bad-lines-file.js';
import { ConsumerNotices } from './report/consumer-notices.js';
import { ImportPreview } from './report/dry-run-preview.js';
import { emptyResults, type ImportTotals, totalsOf } from './report/import-totals.js';
import { warningsOf } from './report/import-warnings.js';
import type { Reconciliation } from './report/reconciliation.js';
import { Remarks } from './report/remarks.js';
import { customerCheck } from './resolve/customer-check.js';
import { peopleChecks, ResolveStage } from './resolve/resolve-stage.js';
import { type ImportParts, runImport } from './run-import.js';
import { AppendSender } from './write/append-sender.js';
import { AppendWriter } from './write/append-writer.js';
import type { DryRun } from './write/dry-run.js';
import { DumpWriter } from './write/dump-writer.js';
import { FormerBuyers } from './write/former-buyers.js';
import { RetriedWrites } from './write/retried-writes.js';
import { checkMaySkipRules, skippingRules } from './write/skip-rules.js';

/** The options of `ringfold import`. */
export interface ImportOptions extends MappingOptions {
  format?: ImportFormat;
  encoding?: string;
  sheet?: string;
  source: string;
  asOf?: Date;
  dryRun?: boolean;
  identify?: boolean;
  skipRules?: boolean;
  refused?: string;
  onChange: OnChange;
  onRemoved?: OnRemoved;
  onOverlap?: OnOverlap;
}

/** How an import ended. */
export interface ImportReport {
  readonly totals: ImportTotals;
  readonly reconciliation: Reconciliation;
  readonly warnings: readonly string[];
  readonly badLines: BadLines;
  /** The consumers that receive the imported events. */
  readonly consumers: ConsumerNotices['consumers'];
  /** What a dry run would have written. */
  readonly preview: ImportPreview | undefined;
  /** What ended the import early, other than a bad line. */
  readonly failure: unknown;
  /** What the cluster still builds. Undefined after a dry run or an early end, and if the cluster cannot tell. */
  readonly builds: ClusterBuilds | undefined;
}

/** Connects the stages for one file: read, resolve, compare, write and report. */
export class FileImport {
  /** What the cluster is building while the import runs. Empty if nothing. */
  building = '';
  #builds: ClusterBuilds | undefined;
  readonly #connection: Connection;
  readonly #source: InputSource;
  readonly #options: ImportOptions;
  readonly #results = emptyResults();
  readonly #badLines: BadLines;
  readonly #refused: RefusedFile | undefined;
  readonly #preview: ImportPreview | undefined;
  readonly #startedAtMs = performance.now();

  /** @param file the path of the source, or `-` */
  constructor(connection: Connection, file: string, source: InputSource, options: ImportOptions) {
    const { notes, tally } = this.#results.read;
    const isDryRun = options.dryRun === true;
    this.#connection = connection;
    this.#source = source;
    this.#options = options;
    this.#preview = isDryRun ? new ImportPreview() : undefined;
    this.#refused = refusedFile(options, file, notes);
    this.#badLines = new BadLines(keepsGoing(options) || isDryRun, ({ record, text, isPartial }) => {
      tally.refuse(record);
      if (isPartial !== true) this.#refused?.add(text);
    });
  }

  get totals(): ImportTotals {
    return totalsOf(this.#results, this.#badLines, performance.now() - this.#startedAtMs);
  }

  /**
   * The share of the bytes read that is imported, or undefined before the first record. Tables are read far ahead,
   * and thousands of events wait for the node.
   */
  get importedShare(): number | undefined {
    const { lines, notes, tally } = this.#results.read;
    if (tally.rowsRead === 0) return undefined;
    const {
      doneEvents,
      filteredEvents,
      correctedEvents,
      changedEvents,
      removedEvents,
      skippedEvents,
      failed,
    } = this.totals;
    const answered =
      doneEvents + filteredEvents + correctedEvents + changedEvents + removedEvents + skippedEvents + failed;
    return (
      Math.min(lines / Math.max(notes.linesRead, 1), 1) * Math.min((answered + 1) / (tally.eventsRead + 1), 1)
    );
  }

  /** @param announce receives what the user should know before events are written */
  async run(announce: (text: string) => Promise<void>): Promise<ImportReport> {
    const audience = new ConsumerNotices(announce);
    // The code of a dry run is loaded only when it is needed.
    const dryRun =
      this.#options.dryRun === true ? new (await import('./write/dry-run.js')).DryRun() : undefined;
    const fileOptions = {
      ...this.#options,
      input: this.#source.input,
      fileName: this.#source.name,
      stopped: this.#connection.stopped,
      keepGoing: this.#badLines.keepsGoing,
    };
    const work = async (client?: Client) => {
      if (client && this.#options.skipRules) await checkMaySkipRules(client, this.#connection.callOptions);
      return await runImport(
        { ...fileOptions, hasCustomer: client && customerCheck(client, this.#connection.callOptions) },
        this.#stages(client, audience, dryRun),
      );
    };
    const { failure } = await (dryRun?.withClient(this.#connection, work) ??
      this.#connection.withClient((client) => this.#followingBuilds(client, work)));
    const reconciliation = this.#reconciliation(
      failure === undefined && this.#badLines.stoppedAt === undefined,
    );
    const warnings = warningsOf({
      reconciliation,
      results: this.#results,
      refused: this.#refused,
      refusedFailure: await this.#refused?.end().then(() => undefined, RingfoldError.from),
      isRemovalExpected: this.#options.onRemoved !== undefined,
    });
    return {
      totals: this.totals,
      reconciliation,
      warnings: [...warnings, ...(dryRun?.warnings ?? [])],
      badLines: this.#badLines,
      consumers: audience.consumers,
      preview: this.#preview,
      failure,
      builds: this.#builds,
    };
  }

  async #followingBuilds(client: Client, work: (client: Client) => ReturnType<typeof runImport>) {
    const show = (text: string) => {
      this.building = text;
    };
    const result = await watchingBuilds(client, show, () => work(client));
    if (result.failure === undefined && this.#badLines.stoppedAt === undefined)
      this.#builds = await askBuilds(client, this.#connection.callOptions);
    return result;
  }

  /** @param client undefined in a dry run that reaches no node */
  #stages(client: Client | undefined, audience: ConsumerNotices, dryRun: DryRun | undefined): ImportParts {
    const options = this.#options;
    const badLines = this.#badLines;
    const { read, resolved, compared, written } = this.#results;
    const callOptions = { deadlineMs: BATCH_DEADLINE_MS, ...this.#connection.callOptions };
    const writes = dryRun === undefined ? new RetriedWrites(client!) : undefined;
    const asAsked = (cluster: ImportStore) => (options.skipRules ? skippingRules(cluster) : cluster);
    const planned = dryRun?.storeFor(client && asAsked(importStoreOf(client)), callOptions);
    const store = planned ?? asAsked(writes!.store);
    const announced = client ? audience.around(store, client, callOptions) : store;
    const people = peopleChecks(dryRun?.peopleFor(client) ?? client!, callOptions, options);
    const dumps = new DumpWriter({ store, planned, callOptions, badLines, remarks: written.remarks });
    const writer = new AppendWriter(announced, callOptions, policyOf(options), compared, people, dumps);
    const sender = new AppendSender(writer, written, badLines, (append) => this.#preview?.add(append));
    const { streams, optOuts } = writer;
    const formerBuyers = new FormerBuyers({
      store,
      callOptions,
      policy: policyOf(options),
      suppressions: people.suppressions,
      sender,
    });
    return {
      read,
      badLines,
      target: new ResolveStage(
        sender,
        { client, store, people, formerBuyers, optOuts, callOptions, streams, result: resolved, badLines },
        options,
      ),
      leftOutOrders: new LeftOutOrders({
        store,
        reports: writes,
        callOptions,
        streams,
        remarks: compared.remarks,
        policy: policyOf(options),
      }),
    };
  }

  #reconciliation(isWhole: boolean): Reconciliation {
    const { read, resolved, compared, written } = this.#results;
    const { notes, tally } = read;
    return {
      notes,
      tally: isWhole ? tally : undefined,
      remarks: Remarks.merged([notes.remarks, resolved.remarks, compared.remarks, written.remarks]),
    };
  }
}

/** Whether the user has asked to continue after bad lines. */
export function keepsGoing({ keepGoing, refused }: ImportOptions): boolean {
  return keepGoing === true || refused !== undefined;
}

function policyOf({ source, asOf, onChange, onRemoved, onOverlap }: ImportOptions): WritePolicy {
  return { shop: source, asOfMs: asOf?.getTime(), onChange, onRemoved, onOverlap };
}

/** Bad lines are saved beside the file, unless the user names another path. */
function refusedFile(options: ImportOptions, file: string, notes: FileNotes): RefusedFile | undefined {
  if (options.dryRun === true) return undefined;
  const beside = options.keepGoing === true && file !== '-' ? refusedPathFor(file) : undefined;
  const path = options.refused ?? beside;
  if (path !== undefined && resolve(path) === resolve(file)) {
    const message = `${path}: refused lines cannot go into the file that is imported; name another one with --refused`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  return path === undefined ? undefined : new RefusedFile(path, notes);
}
