/**
 * Subscriptions have two layers: subscription.ts follows the partitions of one node, and this file merges such streams
 * from all nodes. The checkpoint holds the subscriber's position in each partition, so nodes store nothing about a
 * subscriber, and any node can resume. Events are ordered within a stream, but not across partitions.
 *
 * A node merges the streams, and not the client. So the guarantees are implemented once for clients in all languages,
 * and a slow subscriber holds back one stream instead of one for each node. The extra hop doubles the traffic. With
 * three nodes on one machine, it costs about 5 % of the rate; separate machines were not measured.
 */

import { DATA_CALLS } from '../../api/data-calls.js';
import { type Checkpoint, decodeCheckpoint, decodeCursor, OFFER_LENGTH_MAX } from '../../codec/checkpoint.js';
import { isBehindTruncation, offering, pastTruncations } from '../../codec/truncated-checkpoint.js';
import { CallEnd } from '../../core/call-end.js';
import type {
  CallContext,
  CustomerStore,
  SubscribeRequest,
  SubscriptionStep,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { ABORTED } from '../../lib/async/cancellation.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import { nodeIsJoining, nodeIsStopping } from '../../ports/call-checks.js';
import { within } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import { Ticker } from '../../ports/ticker.js';
import { TimeSlice } from '../../ports/time-slice.js';
import { hasSteppedAside, whyCutOff } from '../routing/cut-off.js';
import { forwardStream, serveStream } from '../routing/forwarding.js';
import { inheritedCursors } from './inherited-checkpoint.js';
import { LeaderIndexes } from './leader-indexes.js';
import { checkDeadline } from './subscription.js';
import type { SubscriptionRoutes } from './subscription-routes.js';
import { SubscriptionSources } from './subscription-sources.js';
import {
  acceptingTruncations,
  beginningOf,
  type Cursors,
  checkBounds,
  checkSplitsAreKnown,
  dividedCursors,
  wantedPartitions,
  whyAhead,
} from './subscription-start.js';

/** How often the choice of serving nodes is reviewed, besides when an owner changes. */
const REVIEW_INTERVAL_MS = 1000;
/** Time for all owners to answer, when the subscription cannot begin without them. */
const BEGIN_MAX_MS = 10_000;
/** Silence after which a heartbeat is due. The next review sends it, so responses are at most about 5 s apart. */
const HEARTBEAT_DUE_MS = 4_000;

/** Returns the handler of the subscribe call. It also registers the handler that serves other nodes' subscriptions. */
export function routedSubscribe(
  peers: Peers,
  own: Omit<SubscriptionRoutes, 'remote'>,
): CustomerStore['subscribe'] {
  const { subscribe } = DATA_CALLS;
  serveStream(peers, subscribe, (request, context) => own.local.subscribe(request, context));
  const routes: SubscriptionRoutes = {
    ...own,
    remote: {
      subscribe: (nodeId, request, context) => forwardStream(peers, nodeId, subscribe, request, context),
    },
  };
  return (request, context) => new RoutedSubscription(request, context, routes).steps();
}

/**
 * One subscription over all partitions. Each node, this one included, serves the partitions of which it has the best
 * copy. When an owner changes, a copy moves or a node fails, another node continues exactly at the subscriber's position.
 */
export class RoutedSubscription {
  private readonly request: SubscribeRequest;
  private readonly context: CallContext;
  private readonly routes: SubscriptionRoutes;
  private readonly wakeUp = new WakeUp();
  private readonly ending = new AbortController();
  private readonly sources: SubscriptionSources;
  /** The index of each partition that must have been sent before the subscription has caught up. */
  private goals: ReadonlyMap<number, number> | undefined;
  /** The partitions at the start of the subscription. Only the sources know of later splits. */
  private wanted: readonly number[] = [];
  private hasCaughtUp = false;
  private failure: RingfoldError | undefined;
  #sentAtMs = Number.POSITIVE_INFINITY;

  constructor(request: SubscribeRequest, context: CallContext, routes: SubscriptionRoutes) {
    this.request = request;
    this.context = context;
    this.routes = routes;
    this.sources = new SubscriptionSources(request, context, routes, this.wakeUp);
  }

  /** @throws INVALID_CHECKPOINT, INVALID_ARGUMENT (no such partition), UNAVAILABLE, STORAGE_DAMAGED, DEADLINE_EXCEEDED */
  async *steps(): AsyncGenerator<SubscriptionStep> {
    const { engine, clock, stopping } = this.routes;
    const onEnd = () => {
      this.ending.abort(ABORTED);
      this.wakeUp.ring();
    };
    const end = new CallEnd(this.context, clock, onEnd, stopping);
    const review = () => {
      this.failure ??= this.whyCutOff();
      if (this.failure !== undefined) this.ending.abort(ABORTED);
      this.sources.reviewSoon();
    };
    const stopFollowing = engine.ownership.follow(review);
    const stopFollowingHealth = engine.health.follow(review);
    const reviews = new Ticker(clock, REVIEW_INTERVAL_MS, review);
    reviews.start();
    try {
      await this.begin();
      for await (const step of this.merged(end)) {
        yield step;
        this.#sentAtMs = clock.monotonicMs();
      }
    } catch (thrown) {
      if (!isBehindTruncation(thrown)) throw thrown;
      // Ringfold's clients and the HTTP feed make their own offer, which may be longer.
      const offer = pastTruncations(this.sources.checkpoint());
      throw offering(thrown, offer.length <= OFFER_LENGTH_MAX ? offer : undefined);
    } finally {
      this.ending.abort(ABORTED);
      this.sources.close();
      end.close();
      stopFollowing();
      stopFollowingHealth();
      reviews.stop();
    }
  }

  private async begin(): Promise<void> {
    const { start } = this.request;
    const { catalog, ownership } = this.routes.engine;
    // The whole start uses one map. The sources divide the cursors after a later split.
    const { map } = ownership;
    if (map.isEmpty) throw nodeIsJoining();
    const { clusterId } = catalog;
    const checkpoint: Checkpoint =
      start.kind === 'checkpoint' ? decodeCheckpoint(start.checkpoint) : { clusterId, cursors: new Map() };
    checkBounds(checkpoint.cursors);
    const isInherited = checkpoint.clusterId !== clusterId;
    const wanted = wantedPartitions(
      this.request.partitions,
      map,
      isInherited ? undefined : checkpoint.cursors,
    );
    this.wanted = wanted;
    const refusal = this.whyCutOff();
    if (refusal !== undefined) throw refusal;
    const { principal } = this.context;
    const leaders = new LeaderIndexes(principal, this.ending.signal, map, this.routes);
    const goals = leaders.of(wanted, (found) => this.sources.learn(found));
    // If the checkpoint is refused below, nothing waits for the leaders, and their failure would end the process.
    goals.catch(() => undefined);
    if (start.kind === 'now') {
      this.goals = await this.inTime(goals, notBegun);
      this.sources.begin(this.goals === undefined ? new Map() : leaders.cursors, false);
      return;
    }
    const origins = () => catalog.record?.origins ?? [];
    const isKnown = !isInherited || origins().some((one) => one.clusterId === checkpoint.clusterId);
    // A restore that is under way may make the checkpoint valid. Its partitions answer once it has finished.
    if (!isKnown && (await this.inTime(goals, notChecked)) === undefined) return;
    const begun: Cursors = isInherited
      ? inheritedCursors(checkpoint, this.request.partitions, { clusterId, map, origins: origins() })
      : checkpoint.cursors;
    checkSplitsAreKnown(begun, map);
    const divided = dividedCursors(begun, map);
    const cursors = new Map(
      wanted.map((number) => [number, divided.get(number) ?? beginningOf(number, map)]),
    );
    const { acceptsTruncations = false } = checkpoint;
    this.sources.begin(
      acceptsTruncations ? acceptingTruncations(cursors) : cursors,
      acceptsTruncations ||
        isInherited ||
        [...begun].some(([number, cursor]) => divided.get(number) !== cursor),
    );
    goals.then(
      (found) => {
        this.goals = found;
        this.failure ??= found && whyAnyIsAhead(cursors, found);
        this.wakeUp.ring();
      },
      (thrown: unknown) => {
        this.failure ??= RingfoldError.from(thrown);
        this.wakeUp.ring();
      },
    );
  }

  /**
   * A node that is cut off from a partition would be silent about events that other nodes have. If it still owns other
   * partitions, it may be the last node, so it sends their events until the sources give up on the rest.
   */
  private whyCutOff(): RingfoldError | undefined {
    if (!hasSteppedAside(this.routes.engine)) return undefined;
    const partitions = [...this.wanted, ...this.sources.cursors.flatMap((cursors) => [...cursors.keys()])];
    return whyCutOff(this.routes.engine, partitions);
  }

  /** Ends the subscription with the error if the owners do not answer in time. Undefined once it has ended. */
  private async inTime<T>(answers: Promise<T>, error: () => RingfoldError): Promise<T | undefined> {
    const answered = await within(this.routes.clock, BEGIN_MAX_MS, answers);
    if (answered !== undefined || this.ending.signal.aborted) return answered;
    this.failure = error();
    this.ending.abort(ABORTED);
    return undefined;
  }

  private async *merged(end: CallEnd): AsyncGenerator<SubscriptionStep> {
    const { clock } = this.routes;
    for (;;) {
      // One change of an owner wakes all subscriptions, so their rounds share a turn's time like new calls.
      if (!clock.scheduler.admitCall()) await new TimeSlice(clock, 'Subscribe').next();
      // Reset first, so that a change during this round prevents the sleep at its end.
      this.wakeUp.reset();
      this.checkNotEnded(end);
      if (this.context.signal?.aborted) return;
      this.sources.update();
      if (this.sources.areDivided) {
        this.sources.areDivided = false;
        yield this.withoutEvents(false);
      }
      let hasTaken = false;
      // One step from each source in turn, so that none starves.
      for (const source of [...this.sources.running]) {
        const step = source.take();
        if (step === undefined) continue;
        hasTaken = true;
        const isWorthSending = step.events.length > 0 || (step.removals?.length ?? 0) > 0 || !step.caughtUp;
        if (isWorthSending) yield { ...step, checkpoint: this.sources.checkpoint(), caughtUp: false };
        this.checkNotEnded(end);
        if (this.context.signal?.aborted) return;
      }
      if (!this.hasCaughtUp && this.isCaughtUp()) {
        this.hasCaughtUp = true;
        yield this.withoutEvents(true);
        continue;
      }
      if (this.#isHeartbeatDue) yield this.withoutEvents(false);
      else if (!hasTaken) await this.wakeUp.rung();
    }
  }

  /** A heartbeat says that nothing has happened, so none is sent while a partition has no node that serves it. */
  get #isHeartbeatDue(): boolean {
    const silentMs = this.routes.clock.monotonicMs() - this.#sentAtMs;
    return this.request.heartbeats === true && silentMs >= HEARTBEAT_DUE_MS && this.sources.areAllServed;
  }

  private withoutEvents(caughtUp: boolean): SubscriptionStep {
    const removals = this.request.removals === true && { tellsRemovals: true };
    return { events: [], checkpoint: this.sources.checkpoint(), caughtUp, ...removals };
  }

  private checkNotEnded(end: CallEnd): void {
    if (this.routes.stopping.aborted) throw nodeIsStopping();
    if (this.failure !== undefined) throw this.failure;
    checkDeadline(end);
  }

  private isCaughtUp(): boolean {
    const { goals } = this;
    if (goals === undefined) return false;
    const reached = (cursors: Cursors) =>
      [...cursors].every(([number, encoded]) => {
        const { scan, fromIndex } = decodeCursor(encoded);
        return scan === undefined && fromIndex >= (goals.get(this.sources.originOf(number)) ?? 0);
      });
    return this.sources.areAllServed && this.sources.cursors.every(reached);
  }
}

function notBegun(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'not all partitions have a leader that answers, and nobody else knows where a subscription from now on begins; ' +
      'try again',
  );
}

function notChecked(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'the checkpoint is of another cluster, and not all partitions answer here; if a restore is under way, try again after it',
  );
}

function whyAnyIsAhead(cursors: Cursors, ends: ReadonlyMap<number, number>): RingfoldError | undefined {
  for (const [number, encoded] of cursors) {
    const end = ends.get(number) ?? Number.POSITIVE_INFINITY;
    const error = whyAhead(number, decodeCursor(encoded), end);
    if (error !== undefined) return error;
  }
  return undefined;
}
