/**
 * Keeps the segments' lists of members current. src/features/segments evaluates a person, and this folder decides when
 * and where. A job on each partition's leader (partition-segments.ts) evaluates persons after events, at due times and
 * for new definitions. Its checkpoint passes an event only once that event is evaluated, so a new leader may repeat
 * work, but skips none. home-router.ts chooses the node for each evaluation.
 */

import { decodeSum } from '../../../codec/derived-rows.js';
import { segmentProgressCoding, segmentQuestionCoding } from '../../../codec/shop/segments.js';
import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { selectKeys } from '../../../core/model/ordered-key.js';
import type { PartProgress, SegmentProgress } from '../../../core/shop/segments.js';
import type { NodePeople } from '../../../features/people/node-people.js';
import {
  DEFINITIONS_ID,
  failureKey,
  memberKey,
  membersIndex,
  segmentDefinitions,
} from '../../../features/segments/aggregates.js';
import { DefinitionStore } from '../../../features/segments/definitions.js';
import { NodeSegments } from '../../../features/segments/node-segments.js';
import type { FactSources } from '../../../features/segments/person-facts.js';
import { Semaphore } from '../../../lib/async/semaphore.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import type { LocalPartitions } from '../../../partition/local-partitions.js';
import type { Partition } from '../../../partition/partition.js';
import { addressOf } from '../../../partition/rows/keys.js';
import { withRows } from '../../../partition/rows/prefetch-rows.js';
import { sleep } from '../../../ports/clock.js';
import type { Engine } from '../../../ports/engine.js';
import { damagedCopyError } from '../../damaged-copy.js';
import { whyCutOff } from '../../routing/cut-off.js';
import { contextOfPeer } from '../../routing/peer-context.js';
import { HomeRouter } from './home-router.js';
import type { PartitionSegments } from './partition-segments.js';
import { hasCheckpoint } from './segments-checkpoint.js';
import { SegmentsJob } from './segments-job.js';

/** The methods of calls between nodes. */
const METHODS = { progress: 'SegmentProgress', announce: 'AnnounceSegments' } as const;
/** A report waits this long for the latest events, so that a list mostly has what its caller has just appended. */
const SETTLE_MS_MAX = 1000;
const RETRY_MS = 50;
const RETRY_FOR_MS = 5000;
const PAGES_AT_ONCE_MAX = 2;
const DEFINITIONS = addressOf(DEFINITIONS_ID);

type Parts = Pick<Engine, 'nodeId' | 'catalog' | 'ownership' | 'peers' | 'health'>;

/** Puts a node's share of the segments together: the calls, the job, and the reports between nodes. */
export class SegmentService {
  readonly calls: NodeSegments;
  private readonly engine: Parts;
  private readonly partitions: LocalPartitions;
  private readonly sources: FactSources;
  private readonly definitions: DefinitionStore;
  readonly #router: HomeRouter;
  /** The current run of the segments job on each partition. */
  private readonly running = new Map<number, PartitionSegments>();
  /** The applied index at which the definitions' partition last had no segments. */
  private emptyAtIndex: number | undefined;
  private isAnnouncing = false;

  /** Create it before the engine opens. */
  constructor(
    engine: Parts,
    partitions: LocalPartitions,
    { services, histories, profiles }: Pick<NodePeople, 'services' | 'histories' | 'profiles'>,
    { confirmEveryRead }: { confirmEveryRead?: boolean },
  ) {
    const { catalog, peers } = engine;
    const definitions = new DefinitionStore(services, catalog);
    this.engine = engine;
    this.partitions = partitions;
    this.sources = { services, histories, definitions };
    this.definitions = definitions;
    const shared = { services, histories, definitions, catalog };
    const router = new HomeRouter(engine, shared, this.running);
    this.#router = router;
    const pages = new Semaphore(PAGES_AT_ONCE_MAX);
    partitions.addJob(new SegmentsJob({ ...shared, router, pages }, partitions, this.running));
    this.calls = new NodeSegments({
      ...shared,
      confirmEveryRead,
      reconciler: profiles.reconciler,
      progress: (names, context) => this.progress(names, context),
    });
    peers.handle(METHODS.progress, async (bytes, principal, peer) =>
      segmentProgressCoding.encode(
        await this.progressHere(segmentQuestionCoding.decode(bytes), contextOfPeer(peer, principal)),
      ),
    );
    peers.handle(METHODS.announce, () => definitions.current().then(() => NO_BYTES));
  }

  /**
   * Call it at intervals. While there are segments, the owner of their definitions reminds the other nodes. So no node
   * has to ask, and a cluster without segments sends nothing.
   */
  poll(): void {
    // Read the definitions again while a segment has failed. Nobody announces that the last segment is deleted, and a
    // failed one would be reported for ever.
    if (this.failedSegments.length > 0) this.definitions.current().catch(() => undefined);
    const partition = this.partitions.ofCustomer(DEFINITIONS_ID);
    if (partition === undefined || this.isAnnouncing) return;
    if (!this.engine.ownership.owns(partition.number)) return;
    this.isAnnouncing = true;
    // Ignore a failure, because the next poll tries again.
    this.announce(partition)
      .catch(() => undefined)
      .finally(() => {
        this.isAnnouncing = false;
      });
  }

  get evaluationCount(): number {
    return this.#router.evaluationCount;
  }

  /** The segments that do not fit this node's model, as of its last read of the definitions. */
  get failedSegments(): readonly { name: string; reason: string }[] {
    return this.definitions.latest.segments.flatMap(({ name, predicate }) =>
      predicate instanceof RingfoldError ? { name, reason: String(predicate.details.reason) } : [],
    );
  }

  /** The hashes that builds must still cover in this node's partitions. A job that has yet to start counts as a build. */
  get unbuiltHashes(): number {
    const { segments } = this.definitions.latest;
    const revision = Math.max(0, ...segments.map((segment) => segment.revision));
    return this.partitions.owned().reduce((sum, partition) => {
      if (segments.length === 0 && !mayHaveSegments(partition)) return sum;
      const { start, end } = partition.range;
      const { builtRevision = -1, nextHash = start } = this.running.get(partition.number)?.report ?? {};
      return builtRevision < revision ? sum + Math.max(1, end - nextHash) : sum;
    }, 0);
  }

  private async announce(partition: Partition): Promise<void> {
    const { peers } = this.engine;
    const scope = partition.scope();
    const index = scope.appliedIndex;
    if (index === this.emptyAtIndex) return;
    const head = await withRows(scope, () => scope.head(DEFINITIONS, segmentDefinitions.type));
    const isEmpty = head === undefined || (await this.definitions.current()).segments.length === 0;
    this.emptyAtIndex = isEmpty ? index : undefined;
    if (isEmpty) return;
    const options = { principal: '', deadlineMs: scope.clock.monotonicMs() + SETTLE_MS_MAX };
    await Promise.allSettled(
      peers.otherNodeIds().map((id) => peers.call(id, METHODS.announce, NO_BYTES, options)),
    );
  }

  /** Asks the owners until their answers cover every hash once. @throws UNAVAILABLE */
  private async progress(names: readonly string[], context: CallContext): Promise<SegmentProgress> {
    const { clock } = this.sources.services;
    const { ownership } = this.engine;
    const untilMs = Math.min(context.deadlineMs, clock.monotonicMs() + RETRY_FOR_MS);
    for (;;) {
      const refusal = whyCutOff(this.engine, ownership.map.inOrder);
      if (refusal !== undefined) throw refusal;
      const ownerIds = new Set(ownership.map.inOrder.flatMap((number) => ownership.ownerOf(number) ?? []));
      const answers = (
        await Promise.all([...ownerIds].map((id) => this.ask(id, names, untilMs, context)))
      ).flat();
      const parts = answers.flatMap((answer) => answer.parts).sort((one, other) => one.start - other.start);
      if (
        parts.at(-1)?.end === HASH_SPACE_SIZE &&
        parts.every(({ start }, at) => start === (parts[at - 1]?.end ?? 0))
      )
        return { parts, counts: sumsOf(names, answers) };
      if (clock.monotonicMs() + RETRY_MS >= untilMs || context.signal?.aborted)
        throw new RingfoldError(
          'UNAVAILABLE',
          'a partition does not answer, so the segments cannot be counted; try again',
        );
      await sleep(clock, RETRY_MS);
    }
  }

  /** Empty if the node does not answer now. */
  private async ask(
    nodeId: string,
    names: readonly string[],
    deadlineMs: number,
    { principal, signal }: CallContext,
  ) {
    const { peers } = this.engine;
    const context = { principal, signal, deadlineMs };
    try {
      if (nodeId === this.engine.nodeId) return [await this.progressHere(names, context)];
      const answer = await peers.call(nodeId, METHODS.progress, segmentQuestionCoding.encode(names), context);
      return [segmentProgressCoding.decode(answer)];
    } catch (thrown) {
      const { retryable, code } = RingfoldError.from(thrown);
      if (retryable || code === 'DEADLINE_EXCEEDED') return [];
      throw thrown;
    }
  }

  private async progressHere(names: readonly string[], context: CallContext): Promise<SegmentProgress> {
    const { clock } = this.sources.services;
    const { running } = this;
    const untilMs = clock.monotonicMs() + SETTLE_MS_MAX;
    const { segments } = await this.definitions.current();
    const owned = this.partitions.owned();
    // Wait for the partitions' jobs, which start only now if these are the first segments.
    while (owned.some(({ number }) => !running.has(number)) && clock.monotonicMs() < untilMs)
      await sleep(clock, RETRY_MS / 5);
    const settled = Promise.all(owned.map(({ number }) => running.get(number)?.settle(untilMs)));
    await clock.scheduler.forCall('segments', settled);
    const keys = names.flatMap((name) => [memberKey(name), failureKey(name)]);
    const reports = owned.flatMap((partition) => {
      const part = running.get(partition.number)?.report;
      return part === undefined ? [] : this.countedPart(partition, part, keys, context);
    });
    const answers = await Promise.all(reports);
    const counts = sumsOf(names, answers).map((count, at) => {
      const predicate = segments.find(({ name }) => name === names[at])?.predicate;
      return predicate instanceof RingfoldError ? { ...count, failure: predicate.message } : count;
    });
    return { parts: answers.flatMap(({ parts }) => parts), counts };
  }

  private async countedPart(
    { number, views }: Partition,
    part: PartProgress,
    keys: readonly string[],
    context: CallContext,
  ) {
    try {
      const counts = await Promise.all(
        keys.map(async (key) => {
          const range = selectKeys({ equals: key });
          const { rows } = await views.read({ ...COUNT, range, equals: range.start }, context);
          return decodeSum(rows[0]?.value ?? NO_BYTES).customers;
        }),
      );
      const pairs = Array.from({ length: keys.length / 2 }, (_, at) => ({
        members: counts[2 * at]!,
        failed: counts[2 * at + 1]!,
      }));
      return { parts: [part], counts: pairs };
    } catch (thrown) {
      const error = damagedCopyError(thrown, () => this.engine.ownership.hasOtherCopies(number));
      if (error.details.isBeingBuilt === undefined) throw error;
      return { parts: [{ ...part, builtRevision: -1 }], counts: [] };
    }
  }
}

/** A node that has just started has not read the definitions yet, but its partitions have the job's checkpoint. */
function mayHaveSegments(partition: Partition): boolean {
  try {
    return hasCheckpoint(partition.scope());
  } catch {
    // The copy is closing or damaged, which must not fail `status`.
    return true;
  }
}

const COUNT = {
  definition: membersIndex,
  isTotals: true,
  after: undefined,
  limit: 1,
  isDescending: false,
  patienceMs: 1000,
};

function sumsOf(names: readonly string[], answers: readonly SegmentProgress[]): SegmentProgress['counts'] {
  const sum = (at: number, field: 'members' | 'failed') =>
    answers.reduce((total, { counts }) => total + (counts[at]?.[field] ?? 0), 0);
  return names.map((_, at) => ({
    members: sum(at, 'members'),
    failed: sum(at, 'failed'),
    failure: answers.map(({ counts }) => counts[at]?.failure).find(Boolean),
  }));
}
