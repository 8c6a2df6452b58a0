/**
 * The list that `ringfold removals` writes: lines of an export, suppressions and opt-outs, in the order of their hashes. The first
 * line also has a field `begin` and the last one a field `end`, so that a program that reads removals line by line meets no
 * other line unless the list is empty. `end` also has the accounts and write keys. Lists from before format 7 have neither field.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { z } from 'zod';
import type { AdminClient } from '../../../client/admin-types.js';
import { decodeHistories } from '../../../client/calls/encoded-histories.js';
import { refuseOldCluster } from '../../../client/old-cluster.js';
import type { CallOptions } from '../../../client/types.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { IDENTITY_AGGREGATE } from '../../../core/reserved-names.js';
import { WRITE_KEYS_STREAM } from '../../../core/shop/write-keys.js';
import { linesOf, parseHistoryLine } from '../../histories/history-lines.js';
import { LineReader, type Line as TextLine } from '../../input/line-reader.js';
import { fileError } from '../../input/text-file.js';
import { beforeNextAttempt } from '../pause.js';
import { ClusterSnapshot } from '../take/cluster-snapshot.js';
import { ACCESS, type Access, LiveKeys } from './access.js';
import { inheritedOptOuts, type Links, linksAfter } from './inherited-opt-outs.js';
import {
  lineOf,
  parseSuppressionLine,
  suppressionLines,
  suppressionsInLines,
} from './listed-suppressions.js';
import { LINE_BYTES_MAX, type RemovedCustomers } from './removal.js';
import { SpillStore } from './spill-store.js';

/** Attempts to read one partition's removals. A read can fail because the partition is split or loses its node. */
const ATTEMPTS_MAX = 5;

const LINE = z.strictObject({
  removed: z.unknown().optional(),
  begin: z.object({ clusterId: z.string() }).optional(),
  end: z.object({ count: z.int().min(0), checksum: z.string(), access: z.unknown().optional() }).optional(),
});

type Line = z.infer<typeof LINE>;

/** The list of a cluster's removals. It gets its end mark only if all of it was read from the same cluster. */
export async function* removalLines(admin: AdminClient, callOptions: CallOptions): AsyncGenerator<string> {
  const { clusterId, featureLevel } = await admin.listMembers(callOptions);
  refuseOldCluster(featureLevel);
  const checksum = createHash('sha256');
  let count = 0;
  let line: Line = { begin: { clusterId } };
  const seen: Seen = { keys: new LiveKeys(), knownUntilMs: Number.POSITIVE_INFINITY };
  for await (const text of linesWithHeirs(listedHistories(admin, clusterId, seen, callOptions))) {
    if (count++ > 0) {
      yield JSON.stringify(line);
      line = {};
    }
    line = { ...JSON.parse(text), ...line };
    checksum.update(JSON.stringify(line.removed));
  }
  const access = await accessOf(admin, clusterId, seen, callOptions);
  checksum.update(JSON.stringify(access));
  yield JSON.stringify({ ...line, end: { count, checksum: checksum.digest('hex'), access } });
}

/** What the partitions' answers have held apart from the lines. */
interface Seen {
  readonly keys: LiveKeys;
  knownUntilMs: number;
}

async function accessOf(
  admin: AdminClient,
  clusterId: string,
  { keys, knownUntilMs }: Seen,
  callOptions: CallOptions,
): Promise<Access> {
  // Only the beginning of a backup returns the hashes of the tokens. This one opens the last partition, and reads nothing.
  const request = { clusterId, fromHash: HASH_SPACE_SIZE - 1, digestsOnly: true };
  const snapshot = await ClusterSnapshot.open(admin.backups, request, callOptions);
  await snapshot.close();
  return { knownUntilMs, accounts: snapshot.description.accounts, keyEvents: keys.events };
}

/** One line of the list, or one customer's links. */
type Listed = { hash: number; line: string } | Links;

/**
 * Yields the list's lines without `begin` and `end`. A withdrawal is listed for the linked customers too, because the
 * backup may lack the link, or the customer who has withdrawn.
 */
async function* linesWithHeirs(histories: AsyncIterable<CustomerHistory>): AsyncGenerator<string> {
  const spill = new SpillStore();
  try {
    const listed = await spill.keep(listedIn(histories));
    const lines = async function* () {
      for await (const one of listed) if ('line' in one) yield one.line;
    };
    const links = async function* () {
      for await (const one of listed) if ('links' in one) yield one;
    };
    const heirs = await inheritedOptOuts({ [Symbol.asyncIterator]: links }, suppressionsInLines(lines(), 0));
    let at = 0;
    for await (const one of listed) {
      while (at < heirs.length && heirs[at]!.hash < one.hash) yield lineOf(heirs[at++]!);
      if ('line' in one) yield one.line;
    }
    yield* heirs.slice(at).map(lineOf);
  } finally {
    await spill.close();
  }
}

async function* listedIn(histories: AsyncIterable<CustomerHistory>): AsyncGenerator<Listed> {
  const ofHash = new Map<string, Links>();
  const linked = function* () {
    yield* ofHash.values().filter(({ links }) => links.length > 0);
    ofHash.clear();
  };
  let lastHash = 0;
  for await (const history of histories) {
    const { customerId, customerHash: hash, events } = history;
    if (hash !== lastHash) yield* linked();
    lastHash = hash;
    for (const line of events.length === 0 ? linesOf(history) : suppressionLines(history))
      yield { hash, line };
    for (const event of events.filter(({ aggregateType }) => aggregateType === IDENTITY_AGGREGATE)) {
      const known = ofHash.get(customerId);
      const links = linksAfter(known?.links ?? [], event);
      // A device's link passes nothing on, so its time does not count.
      const linkedAtMs = links.length > (known?.links.length ?? 0) ? event.recordedAtMs : known?.linkedAtMs;
      ofHash.set(customerId, { customerId, hash, links, linkedAtMs });
    }
  }
  yield* linked();
}

/** After an interrupted answer, some histories may be repeated. */
async function* listedHistories(
  admin: AdminClient,
  clusterId: string,
  seen: Seen,
  callOptions: CallOptions,
): AsyncGenerator<CustomerHistory> {
  let reached = 0;
  for (let [start, attempt] = [0, 1]; ;) {
    try {
      const { partitions, clusterId: now } = await admin.listPartitions(callOptions);
      if (now !== clusterId)
        throw new RingfoldError(
          'INVALID_ARGUMENT',
          'another cluster answers at this address now, so the list is incomplete. Check the address',
        );
      if (start === HASH_SPACE_SIZE) return;
      const { partition } = partitions.find((row) => row.start <= start && start < row.end)!;
      let end = start;
      for await (const { moment, histories } of admin.snapshot({
        ...callOptions,
        partition,
        removalsOnly: true,
        withSuppressions: true,
      })) {
        if (moment !== undefined) {
          // Take the end of the range from the snapshot, because the partition may have been split since it was listed.
          end = moment.end;
          seen.knownUntilMs = Math.min(seen.knownUntilMs, moment.takenAtMs);
        }
        for (const history of decodeHistories(histories)) {
          if (history.customerHash < reached) continue;
          reached = history.customerHash;
          if (history.customerId === WRITE_KEYS_STREAM.customerId) seen.keys.read(history.events);
          else yield history;
        }
      }
      [start, attempt] = [end, 1];
    } catch (error) {
      if (!RingfoldError.from(error).retryable || attempt++ === ATTEMPTS_MAX) throw error;
      await beforeNextAttempt(callOptions);
    }
  }
}

export interface RemovalsFile {
  /** Undefined for a list of an earlier release, which has no marks. */
  readonly clusterId: string | undefined;
  readonly checksum: string;
  /** Undefined if a command or a node of an earlier release has taken part in writing it. Then it lacks opt-outs too. */
  readonly access: Access | undefined;
  /** Yields the removals from a copy that was made on opening, so later changes to the file have no effect. */
  read(): AsyncGenerator<CustomerHistory>;
  /** @param lostFromMs the restore lacks what was recorded from this time on */
  suppressions(lostFromMs: number): RemovedCustomers;
}

/** @throws INVALID_ARGUMENT if the file is empty, truncated, changed, or not a list of removals */
export async function openRemovalsFile(path: string, spill: SpillStore): Promise<RemovalsFile> {
  const check = new ListCheck(path);
  const checked = async function* () {
    for await (const lines of new LineReader(createReadStream(path), LINE_BYTES_MAX))
      yield* lines.flatMap((line) => check.add(line) ?? []);
  };
  const lines = await spill.keep(checked()).catch((thrown: unknown) => {
    throw fileError(path, thrown);
  });
  return {
    ...check.finish(),
    async *read() {
      for await (const line of lines) {
        const removal = parseHistoryLine(line);
        if (removal !== undefined) yield removal;
      }
    },
    suppressions: (lostFromMs) => suppressionsInLines(lines, lostFromMs),
  };
}

class ListCheck {
  readonly #path: string;
  readonly #checksum = createHash('sha256');
  #count = 0;
  #lastHash = 0;
  #begin: Line['begin'];
  #end: Line['end'];

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns the line's removal without the marks, if it has one. */
  add({ text, number, terminated }: TextLine): string | undefined {
    if (text.trim() === '') return undefined;
    const invalid = (reason = 'it is no removal as `ringfold removals` writes them') =>
      new RingfoldError('INVALID_ARGUMENT', `${this.#path}, line ${number}: ${reason}`);
    const disorder = () => invalid('it is not in order; use the file as `ringfold removals` wrote it');
    const line = parseLine(text);
    if (line === undefined && !terminated && text.startsWith('{'))
      throw this.#incomplete(`was cut short in line ${number}`);
    if (line === undefined || Object.keys(line).length === 0) throw invalid();
    const hasBegun = this.#begin !== undefined || this.#count > 0;
    if (this.#end !== undefined || (line.begin !== undefined && hasBegun)) throw disorder();
    this.#begin ??= line.begin;
    this.#end = line.end;
    if (line.removed === undefined) return undefined;
    const unmarked = JSON.stringify({ removed: line.removed });
    const hash = parseSuppressionLine(unmarked)?.hash ?? parseHistoryLine(unmarked)?.customerHash;
    if (hash === undefined) throw invalid();
    if (hash < this.#lastHash) throw disorder();
    this.#lastHash = hash;
    this.#checksum.update(JSON.stringify(line.removed));
    this.#count++;
    return unmarked;
  }

  finish(): Omit<RemovalsFile, 'read' | 'suppressions'> {
    const [begin, end] = [this.#begin, this.#end];
    const checksum = this.#checksum.update(JSON.stringify(end?.access) ?? '').digest('hex');
    if (begin === undefined && this.#count === 0)
      throw this.#incomplete('is empty, as it is after `ringfold removals` has failed');
    if (begin !== undefined && end === undefined) throw this.#incomplete('was cut short: it has no end mark');
    if (end !== undefined && (begin === undefined || end.count !== this.#count || end.checksum !== checksum))
      throw this.#incomplete('was changed: its lines do not match its end mark');
    return { clusterId: begin?.clusterId, checksum, access: ACCESS.safeParse(end?.access).data };
  }

  #incomplete(what: string): RingfoldError {
    return new RingfoldError(
      'INVALID_ARGUMENT',
      `${this.#path} ${what}. Removed customers would come back. Use a complete list, or leave out --removals to apply ` +
        'only the removals that the backups know',
    );
  }
}

function parseLine(text: string): Line | undefined {
  try {
    return LINE.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}
