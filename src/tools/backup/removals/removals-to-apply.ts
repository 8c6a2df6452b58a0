import { createHash } from 'node:crypto';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import type { Redaction } from '../../../core/redaction.js';
import { counted } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import type { IsRemoved } from '../../../partition/backup/scrub-checkpoints.js';
import { list, parentOf } from '../files/files.js';
import { type Backup, isPartFile, isScrubbed, lastBackupUntil } from '../format/manifest.js';
import { faultOf } from '../repository/check-chain.js';
import { Lineage } from '../repository/cluster-lineage.js';
import { momentOf, repositoryOf } from '../repository/repository.js';
import type { Access } from './access.js';
import { affectedCustomers } from './affected-customers.js';
import type { OptOut } from './opt-outs.js';
import {
  countOf,
  HashLookup,
  historiesOfRemoved,
  historyOf,
  namedCustomer,
  newerThan,
  type RemovedCustomer,
  type RemovedCustomers,
  removedCustomersOf,
  select,
  union,
  without,
} from './removal.js';
import { indexRemovals } from './removal-index.js';
import { openRemovalsFile, type RemovalsFile } from './removal-list-file.js';
import { RemovalLogs } from './removal-logs.js';
import { type Kept, SpillStore, withSpillStore } from './spill-store.js';
import { onlySuppressions, suppressesAnybody, withoutOptOuts } from './suppressions.js';
import { removalsInChain } from './tombstones.js';

export interface RemovalsRequest {
  /** The oldest first. */
  chain: readonly Backup[];
  /** The path given with `--removals`. */
  file?: string | undefined;
  ignoreLedger?: boolean | undefined;
  /** The time of `--until`. It may cut off suppressions and opt-outs in the backup, which must then be added again. */
  untilMs?: number | undefined;
  /** The backup came through a pipe, so it has no repository. */
  isStreamed?: boolean | undefined;
  signal: AbortSignal;
}

export interface RemovalsToApply {
  /** Reads the removals in the order of hashes, from the beginning on each call. Undefined if there are none. */
  readonly read: (() => AsyncIterable<CustomerHistory>) | undefined;
  /** Tests for a removal that the backup does not record. It filters the rows of views and consumers. */
  readonly isRemoved: IsRemoved;
  /** A digest of the removals to apply, which a scrub does not change. Null if there are none. */
  readonly digest: string | null;
  /** The suppressions, their keys and the opt-outs that the restored cluster must have. Undefined: only those of the backup. */
  readonly suppressions: RemovedCustomers | undefined;
  /** The later backups of the same cluster and of its successors, the oldest first. */
  readonly newerBackups: readonly Backup[];
  /** The accounts and write keys in the list of `--removals`. */
  readonly listedAccess: Access | undefined;
  /** Sentences to print before the restore begins. */
  readonly lines: readonly string[];
  close(): Promise<void>;
}

interface Context {
  readonly chain: readonly Backup[];
  readonly spill: SpillStore;
  readonly signal: AbortSignal;
  readonly lines: string[];
  /** Filled when the repository is read. */
  readonly newerBackups?: Backup[];
}

/**
 * Returns what a restore must leave out: the removals of the removal log, of newer backups that the removal log lacks,
 * and of `--removals`. Nothing is written to the repository.
 * @throws STORAGE_DAMAGED for a damaged removal log, INVALID_ARGUMENT for a file that cannot be trusted
 */
export async function removalsToApply(request: RemovalsRequest): Promise<RemovalsToApply> {
  const spill = new SpillStore();
  try {
    const context = { chain: request.chain, spill, signal: request.signal, lines: [], newerBackups: [] };
    const { lines, newerBackups } = context;
    return { ...(await gather(request, context)), lines, newerBackups, close: () => spill.close() };
  } catch (thrown) {
    await spill.close();
    throw thrown;
  }
}

async function gather(
  { file: path, ignoreLedger = false, isStreamed = false, untilMs }: RemovalsRequest,
  context: Context,
): Promise<Pick<RemovalsToApply, 'read' | 'isRemoved' | 'digest' | 'suppressions' | 'listedAccess'>> {
  const { chain, spill, signal, lines } = context;
  const file = path === undefined ? undefined : await openRemovalsFile(path, spill);
  if (file !== undefined) checkCluster(path!, file, chain.at(-1)!);
  const listed = await spill.keep(file === undefined ? [] : removedCustomersOf(file.read(), 0));
  const none = await spill.keep<RemovedCustomer>([]);
  const recorded = isStreamed ? none : await recordedFor(context, ignoreLedger);
  const later = await spill.keep(newerThan(chain.at(-1)!, recorded));
  const ofChain = untilMs === undefined ? undefined : await removalsInChain(chain, spill, signal);
  const ofRepository = ignoreLedger ? withoutOptOuts(ofChain ?? none) : union(ofChain ?? none, recorded);
  // The removals are left out last, because a redaction on either side applies to the opt-outs of both.
  const takenAtMs = chain.at(-1)!.manifest.parts.map(({ takenAt }) => Date.parse(takenAt));
  const ofList = union(listed, file?.suppressions(Math.min(untilMs ?? Infinity, ...takenAtMs)) ?? none);
  const wanted = await spill.keep(onlySuppressions(union(ofRepository, ofList)));
  const suppressions = (await suppressesAnybody(wanted)) ? wanted : undefined;
  if (ignoreLedger)
    lines.push(await broughtBackText(chain, await spill.keep(without(later, listed)), signal));
  const applied = ignoreLedger ? none : later;
  // With `--until`, the keys of indexes come from an earlier backup, which lacks the chain's later redactions.
  const ofViews = ofChain && lastBackupUntil(chain, untilMs);
  const redacted = ofViews ? select(newerThan(ofViews, ofChain), (one) => 'replacements' in one) : none;
  if (file === undefined && applied.isEmpty) {
    const isRemoved = await indexRemovals(redacted, spill);
    return { read: undefined, isRemoved, digest: null, suppressions, listedAccess: undefined };
  }

  const known = ofChain ?? (await removalsInChain(chain, spill, signal));
  if (file !== undefined && file.clusterId === undefined)
    lines.push(await checkUnmarked(path!, listed, known));
  else if (file !== undefined && file.access === undefined)
    lines.push(
      `Warning: ${path} comes from an earlier release, so it lacks opt-outs, accounts and write keys, and may lack ` +
        'suppressions. Their changes after the last backup are lost.',
    );
  if (!applied.isEmpty)
    lines.push(
      `The repository knows later removals of ${counted(await countOf(applied), 'customer')}. That data stays ` +
        (isScrubbed(chain.at(-1)!)
          ? 'removed. --ignore-ledger brings back only what no scrub has erased.'
          : 'removed, unless you restore with --ignore-ledger.'),
    );
  const digest = createHash('sha256').update(file?.checksum ?? '');
  for await (const customer of applied) digest.update(JSON.stringify(historyOf(customer)));
  return {
    read: () =>
      file === undefined ? historiesOfRemoved(applied) : byHash(file.read(), historiesOfRemoved(applied)),
    isRemoved: await indexRemovals(union(redacted, without(union(applied, listed), known)), spill),
    digest: digest.digest('hex'),
    suppressions,
    listedAccess: file?.access,
  };
}

/**
 * Says what `restore --customer` undoes. Returns undefined if the repository knows no removal after the backup.
 * `isScrubbed`: the backup no longer has the removed data.
 */
export async function removalNote(
  chain: readonly Backup[],
  customerId: string,
  signal: AbortSignal,
): Promise<{ text: string; isScrubbed: boolean } | undefined> {
  const ownOf = (customers: RemovedCustomers) => customerIn(customers, customerId);
  const found = await withSpillStore(async (spill) => {
    const later = await removalsAfter({ chain, spill, signal, lines: [] });
    const own = await ownOf(later);
    if (own === undefined || own.streams.length + own.values.length === 0) return undefined;
    // Only a scrub puts a later removal into a backup.
    const left = await ownOf(without(later, await removalsInChain(chain, spill, signal)));
    return { ...own, isScrubbed: left === undefined || left.streams.length + left.values.length === 0 };
  });
  if (found === undefined) return undefined;
  const { streams, values, isScrubbed } = found;
  const aggregates = [...new Set(streams.map(({ aggregate }) => aggregate))];
  const what = values.length > 0 ? customerId : `The ${aggregates.join(' and ')} events of ${customerId}`;
  const last = streams.toSorted((one, other) => one.removedAtMs - other.removedAtMs).at(-1);
  const when =
    last?.audit === undefined
      ? `before ${momentText((last ?? values.at(-1)!).removedAtMs)}`
      : `by ${last.audit.actor} at ${momentText(last.audit.atMs)}`;
  return {
    text: `${what} ${values.length > 0 ? 'was' : 'were'} removed after this backup, ${when}.`,
    isScrubbed,
  };
}

/** Returns the redactions and opt-outs of a customer that the repository knows. `restore --customer` keeps them. */
export function laterChanges(
  { chain, ignoreLedger, untilMs, isStreamed, signal }: RemovalsRequest,
  customerId: string,
): Promise<{ redactions: readonly Redaction[]; optOuts: readonly OptOut[] }> {
  return withSpillStore(async (spill) => {
    const none = await spill.keep<RemovedCustomer>([]);
    const recorded = isStreamed ? none : await recordedFor({ chain, spill, signal, lines: [] }, true);
    const { redactions = [] } = (await customerIn(newerThan(chain.at(-1)!, recorded), customerId)) ?? {};
    if (ignoreLedger) return { redactions, optOuts: [] };
    const ofChain = untilMs === undefined ? none : await removalsInChain(chain, spill, signal);
    const { optOuts = [] } = (await customerIn(union(ofChain, recorded), customerId)) ?? {};
    return { redactions, optOuts };
  });
}

async function customerIn(customers: RemovedCustomers, customerId: string) {
  const { hash, digest } = namedCustomer(customerId);
  return (await new HashLookup(customers).at(hash)).find((one) => one.digest === digest);
}

async function removalsAfter(context: Context): Promise<Kept<RemovedCustomer>> {
  return await context.spill.keep(newerThan(context.chain.at(-1)!, await recordedFor(context, true)));
}

/**
 * Returns what the repository has recorded for the backup's cluster and its successors.
 * @param isForInformation a damaged removal log is then reported, and not refused
 */
async function recordedFor(context: Context, isForInformation: boolean): Promise<Kept<RemovedCustomer>> {
  const { chain, spill, signal, lines } = context;
  const backup = chain.at(-1)!;
  const { clusterId } = backup.manifest;
  const repository = parentOf(backup.directory);
  const backups = await backupsBeside(backup, lines);
  if (backups === undefined) return await spill.keep([]);
  const removalLogs = new RemovalLogs({
    repository,
    backups,
    spill,
    signal,
    onWarning: (message) => lines.push(message),
  });
  const tolerated = (thrown: unknown) => {
    if (!isForInformation) throw thrown;
    lines.push(`Not counted: ${faultOf(thrown)}.`);
  };
  const stored = (await removalLogs.read(clusterId).catch(tolerated)) ?? (await removalLogs.empty(clusterId));
  const newer = removalLogs
    .backupsOf(clusterId)
    .filter((one) => momentOf(one) > momentOf(backup) && !stored.backupIds.includes(one.manifest.id));
  // The chain comes first, so that a removal that it knows does not count as a later one.
  const removalLog = await removalLogs.completed(stored, newer.length === 0 ? [] : [...chain, ...newer]);
  const lineage = await Lineage.read({ location: repository, backups }, (message) => lines.push(message));
  const successorIds = lineage.successorsOf(clusterId);
  context.newerBackups?.push(
    ...[clusterId, ...successorIds]
      .flatMap((id) => removalLogs.backupsOf(id))
      .filter((one) => momentOf(one) > momentOf(backup))
      .sort((one, other) => momentOf(one) - momentOf(other)),
  );
  const all = (await removalLogs.reaching(removalLog, successorIds).catch(tolerated)) ?? removalLog.customers;
  if (!isForInformation && successorIds.length > 0 && (await countOf(without(all, removalLog.customers))) > 0)
    lines.push(...successorIds.map((id) => successorText(id, lineage.owns(id, clusterId))));
  return all;
}

function successorText(successorId: string, isDeclared: boolean): string {
  const reason = isDeclared
    ? "it is the declared successor of this backup's cluster"
    : "it was restored from this backup's cluster, which has made no backup since";
  return `The removals of cluster ${successorId} apply too, because ${reason}.`;
}

async function backupsBeside(backup: Backup, lines: string[]): Promise<readonly Backup[] | undefined> {
  const repository = await repositoryOf(backup);
  if (repository instanceof RingfoldError) {
    lines.push(
      'Warning: customers that were removed after this backup come back unless --removals lists them, because the ' +
        `directory above it cannot be read: ${repository.message}`,
    );
    return undefined;
  }
  const { backups, unreadable } = repository;
  for (const { directory, error } of unreadable) {
    const entries = await list(directory).catch(() => []);
    if (entries.some(({ name }) => isPartFile(name)))
      lines.push(`${faultOf(error)}. Removals that only ${directory} knows are missing.`);
  }
  return backups;
}

async function broughtBackText(
  chain: readonly Backup[],
  ignored: Kept<RemovedCustomer>,
  signal: AbortSignal,
): Promise<string> {
  const count = await countOf(affectedCustomers(chain, ignored, signal));
  if (count === 0)
    return '--ignore-ledger brings back no removed customer: this backup has no data that the ledger removes.';
  return `--ignore-ledger brings back the data of ${counted(count, 'removed customer')}.`;
}

function checkCluster(path: string, { clusterId }: RemovalsFile, { manifest }: Backup): void {
  if (clusterId === undefined || clusterId === manifest.clusterId) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${path} lists the removals of another cluster (${clusterId}) than the backup's (${manifest.clusterId}). Use ` +
      "a list of the backup's cluster. If the other cluster was restored from it, put the backup's cluster id into the " +
      'first line of the file',
  );
}

/**
 * A list from an earlier release has no end mark, so truncation at a line's end may go unnoticed. Returns the warning.
 */
async function checkUnmarked(
  path: string,
  listed: RemovedCustomers,
  known: RemovedCustomers,
): Promise<string> {
  const missing = await countOf(without(known, listed));
  if (missing > 0)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${path} has no end mark, and lacks ${counted(missing, 'removed customer')} that the backup knows: it was cut ` +
        'short, or is older than the backup. Use a complete list, or leave out --removals to apply only the removals ' +
        'that the backups know',
    );
  return (
    `Warning: ${path} has no end mark, since an earlier release wrote it. Check that it is complete: if it was cut ` +
    `short, removed customers come back. It lists ${counted(await countOf(listed), 'customer')}.`
  );
}

/** Merges two sequences in the order of hashes. Within a hash, the histories of `first` come first. */
async function* byHash(
  first: AsyncIterable<CustomerHistory>,
  second: AsyncIterator<CustomerHistory>,
): AsyncGenerator<CustomerHistory> {
  let next = await second.next();
  for await (const history of first) {
    for (; !next.done && next.value.customerHash < history.customerHash; next = await second.next())
      yield next.value;
    yield history;
  }
  for (; !next.done; next = await second.next()) yield next.value;
}
