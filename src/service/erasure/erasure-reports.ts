import {
  type ErasureAnswer,
  type ErasureQuestion,
  erasureAnswerCoding,
  erasureQuestionCoding,
} from '../../codec/wire/erasure.js';
import type { CallContext } from '../../core/customer-store.js';
import type { AwaitErasureRequest, ErasureMark, ErasureReport } from '../../core/erasure.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { checkStillWanted, nodeIsJoining } from '../../ports/call-checks.js';
import { type Clock, sleep, within } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import type { LocalMoments } from '../backup/local-moments.js';
import { hasAny, LocalErasure } from './local-erasure.js';

const METHODS = { marks: 'ErasureMarks', check: 'CheckErasure' } as const;
type Question = keyof typeof METHODS;

const POLL_MS = 100;
/** A node that takes longer is reported as silent. */
const ANSWER_MS_MAX = 2000;

interface ErasureReportsOptions {
  engine: Engine<LocalPartitions>;
  partitions: LocalPartitions;
  moments: LocalMoments;
  clock: Clock;
  stopping: AbortSignal;
}

/**
 * Waits until removed data has left the files of all nodes. The leaders say how far their partitions are committed. Then
 * each node confirms that its copies have applied that much, and have nothing of the customers left to clear.
 */
export class ErasureReports {
  private readonly options: ErasureReportsOptions;
  private readonly local: LocalErasure;

  constructor(options: ErasureReportsOptions) {
    this.options = options;
    this.local = new LocalErasure(options.engine, options.partitions, options.moments);
    for (const question of ['marks', 'check'] as const) {
      options.engine.peers.handle(METHODS[question], async (bytes) =>
        erasureAnswerCoding.encode(await this.local[question](erasureQuestionCoding.decode(bytes))),
      );
    }
  }

  async awaitErasure(request: AwaitErasureRequest, context: CallContext): Promise<ErasureReport> {
    const { clock, stopping, partitions } = this.options;
    if (partitions.map.isEmpty) throw nodeIsJoining();
    const isOfAll = request.customerHashes.length === 0;
    // The last round must end before the deadline, because an incomplete report says more than an error.
    const lastRoundAtMs = Math.min(
      clock.monotonicMs() + request.waitMs,
      context.deadlineMs - 2 * ANSWER_MS_MAX - POLL_MS,
    );
    const marks: ErasureMark[] = [];
    for (;;) {
      checkStillWanted(context, clock, stopping);
      const customerHashes = isOfAll
        ? partitions.map.inOrder.map((number) => partitions.map.ranges[number]!.start)
        : request.customerHashes;
      marks.push(...(await this.marksOf(outside(marks, customerHashes), context)));
      const report = await this.round({ customerHashes, marks, isOfAll }, context);
      if (report.isComplete || clock.monotonicMs() >= lastRoundAtMs) return report;
      await sleep(clock, POLL_MS, stopping);
    }
  }

  private async marksOf(customerHashes: readonly number[], context: CallContext): Promise<ErasureMark[]> {
    const answers = await Promise.all(
      this.ownersOf(customerHashes).map((id) =>
        this.ask(id, 'marks', { customerHashes, marks: [], isOfAll: false }, context),
      ),
    );
    return answers.flatMap(({ copies }) => copies);
  }

  /** Every round asks all nodes again, because one that was clear may have received a replica since. */
  private async round(question: ErasureQuestion, context: CallContext): Promise<ErasureReport> {
    const { engine, clock } = this.options;
    const { customerHashes, marks } = question;
    const { database } = engine.admin;
    const members = engine.admin.members();
    // On PostgreSQL, ask only the owners of partitions, because nodes have no files. Otherwise ask every member, because
    // it may keep a replica that it no longer serves.
    const owners = engine.ownership.map.inOrder.map((number) => engine.ownership.ownerOf(number));
    const asked = members.filter(({ nodeId, status }) =>
      database === undefined ? status !== 'removed' : owners.includes(nodeId),
    );
    const answers = await Promise.all(
      asked.map(({ nodeId }) => this.ask(nodeId, 'check', question, context)),
    );
    const unmarked = outside(marks, customerHashes);
    const confirmed = answers.flatMap(({ copies }) => copies);
    const unconfirmedPartitions = this.partitionsOf([...unmarked, ...outside(confirmed, customerHashes)]);
    // Without the leader's committed index, a copy cannot know whether it has all removals.
    const [leaderless] = this.partitionsOf(unmarked);
    const unknown = leaderless === undefined ? '' : `partition ${leaderless} has no leader that answers`;
    const nodes = asked.map(({ nodeId, addresses }, at) => {
      const { copies, obstacle } = answers[at]!;
      return { nodeId, address: addresses.client, copies: copies.length, obstacle: obstacle || unknown };
    });
    const former = database === undefined ? members.filter(({ status }) => status === 'removed') : [];
    return {
      isComplete: unconfirmedPartitions.length === 0 && nodes.every(({ obstacle }) => obstacle === ''),
      clusterId: engine.catalog.clusterId,
      checkedAtMs: clock.nowMs(),
      nodes,
      unconfirmedPartitions,
      formerNodeIds: former.map(({ nodeId }) => nodeId),
      database: database?.location ?? '',
    };
  }

  /** Asks one node. Never rejects: a failure is returned in the answer's `obstacle`. */
  private async ask(
    nodeId: string,
    kind: Question,
    question: ErasureQuestion,
    { principal, signal, deadlineMs }: CallContext,
  ): Promise<ErasureAnswer> {
    const { engine, clock } = this.options;
    const withinMs = Math.min(ANSWER_MS_MAX, (deadlineMs - clock.monotonicMs()) / 3);
    const options = { principal, signal, deadlineMs: clock.monotonicMs() + withinMs };
    try {
      const asking =
        nodeId === engine.nodeId
          ? this.local[kind](question)
          : engine.peers
              .call(nodeId, METHODS[kind], erasureQuestionCoding.encode(question), options)
              .then(erasureAnswerCoding.decode);
      return (await within(clock, withinMs, asking)) ?? { copies: [], obstacle: 'it does not answer' };
    } catch {
      return { copies: [], obstacle: 'it does not answer' };
    }
  }

  private ownersOf(hashes: readonly number[]): string[] {
    const { ownership } = this.options.engine;
    return [...new Set(this.partitionsOf(hashes).flatMap((partition) => ownership.ownerOf(partition) ?? []))];
  }

  private partitionsOf(hashes: readonly number[]): number[] {
    const { map } = this.options.partitions;
    return [...new Set(hashes.map((hash) => map.numberOf(hash)))].sort((a, b) => a - b);
  }
}

function outside(ranges: readonly ErasureMark[], hashes: readonly number[]): number[] {
  return hashes.filter((hash) => !ranges.some((range) => hasAny(range, [hash])));
}
