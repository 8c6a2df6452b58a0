/**
 * The node's half of the consumers. Each process takes events from every node, and a node serves the partitions that it
 * leads. A group (consumer-group.ts) shares their deliveries among the processes, and reassigns those of a silent one.
 * Groups exist only in memory. Positions, states and failures are stored in the partitions, where a new leader finds
 * them.
 */

import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { ConsumerProgress } from '../../core/cluster-admin.js';
import { covers, joinFilters } from '../../core/consumer-filter.js';
import type {
  ChangeConsumerRequest,
  ConsumerInventory,
  ConsumerSettings,
  ConsumerView,
  Delivery,
  EventConsumers,
  FinishRequest,
  ListConsumersRequest,
  TakeRequest,
} from '../../core/consumers.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { byName } from '../../lib/collections/by-name.js';
import { checkFilter } from '../../partition/consumers/consumer-checkpoints.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import type { Engine } from '../../ports/engine.js';
import { contextOfPeer } from '../routing/peer-context.js';
import { ConsumerGroup, type ConsumerGroupOptions, takenBack } from './consumer-group.js';

export interface ConsumersOptions extends ConsumerGroupOptions {
  engine: Pick<Engine, 'nodeId' | 'catalog' | 'ownership' | 'peers'>;
  partitions: Pick<LocalPartitions, 'owned'>;
  model: Model;
  /** Its check throws until the cluster has admitted the model. */
  admission: { check(): void };
}

const { takeEvents, finishEvents, listConsumers, changeConsumer } = CUSTOMER_STORE_SERVICE;
const METHODS = { takeEvents, finishEvents, listConsumers, changeConsumer };
type MethodName = keyof typeof METHODS;

/** The consumers of the partitions that this node leads. A call that names another node is forwarded. */
export class Consumers implements EventConsumers {
  private readonly options: ConsumersOptions;
  private readonly engine: ConsumersOptions['engine'];
  private readonly groups = new Map<string, ConsumerGroup>();
  /** The consumers that are being forgotten, by name. They must not be served meanwhile. */
  private readonly forgetting = new Map<string, Promise<void>>();
  private isClosed = false;

  constructor(options: ConsumersOptions) {
    this.options = options;
    this.engine = options.engine;
    for (const name of Object.keys(METHODS))
      this.engine.peers.handle(name, (request, principal, peer) =>
        this.serve(name, request, contextOfPeer(peer, principal)),
      );
    this.engine.ownership.follow(() => this.poll());
  }

  /** The progress of each consumer, sorted by name. This reads no rows, so status and metrics can ask at any time. */
  get progress(): ConsumerProgress[] {
    return [...this.groups.values()].map((group) => group.progress).sort(byName);
  }

  async takeEvents(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]> {
    if (this.isElsewhere(request)) return await this.forward(request.nodeId, 'takeEvents', request, context);
    if (this.engine.catalog.record === undefined) throw nodeIsJoining();
    const known = this.groups.get(request.consumer.name);
    if (request.isLeaving) {
      known?.leave(request.sessionId);
      return [];
    }
    const isNew = known?.filters.has(request.consumer) !== true;
    const group = isNew ? this.admit(request.consumer) : known;
    const taken = group.take(request, context);
    // Start the jobs now, so that the first call need not wait for the next poll.
    if (isNew) group.serve(new Set(this.options.partitions.owned()));
    return await taken;
  }

  async finishEvents(
    request: FinishRequest,
    context: CallContext,
  ): Promise<readonly (RingfoldError | undefined)[]> {
    if (this.isElsewhere(request))
      return await this.forward(request.nodeId, 'finishEvents', request, context);
    const group = this.groups.get(request.consumer);
    return group === undefined ? request.deliveries.map(() => takenBack()) : await group.finish(request);
  }

  async listConsumers(request: ListConsumersRequest, context: CallContext): Promise<readonly ConsumerView[]> {
    const { nodeId } = request;
    if (nodeId === undefined) {
      // An inventory must be complete, because operators decide by it whether to forget a consumer.
      const views = await this.askAll(
        'listConsumers',
        request,
        context,
        () => request.withInventory === true,
      );
      return mergeViews(views.flat(), request.limit);
    }
    if (this.isElsewhere({ nodeId })) return await this.forward(nodeId, 'listConsumers', request, context);
    const { consumer } = request;
    if (consumer !== undefined && !this.groups.has(consumer) && !(await this.catchUp()))
      throw notCaughtUp(consumer);
    const groups = [...this.groups.values()].filter(
      ({ settings }) => consumer === undefined || settings.name === consumer,
    );
    const views = await Promise.all(groups.map((group) => group.view(request.limit, context.principal)));
    return request.withInventory ? await Promise.all(views.map((view) => this.withInventory(view))) : views;
  }

  async changeConsumer(request: ChangeConsumerRequest, context: CallContext): Promise<number> {
    const { nodeId, consumer, action, customerId } = request;
    if (nodeId === undefined) {
      // A consumer must not be forgotten or narrowed in part, so a missing leader stops the call before it changes anything.
      const needsAll = action === 'forget' || action === 'narrow';
      // Only all partitions together can say that there is no consumer, or no failed event.
      const views = await this.askAll(
        'listConsumers',
        { nodeId, consumer, limit: 1 },
        context,
        (found) => needsAll || found.flat().length === 0,
      );
      const known = mergeViews(views.flat(), 1);
      if (known.length === 0)
        throw new RingfoldError('INVALID_ARGUMENT', `there is no consumer '${consumer}'`, {
          details: { consumer },
        });
      if (action === 'forget') checkUnused(consumer, known[0]!.sessions);
      if (action === 'narrow') checkRunning(consumer, known[0]!.sessions);
      const counts = await this.askAll(
        'changeConsumer',
        request,
        context,
        (found) => needsAll || found.every((count) => count === 0),
      );
      return counts.reduce((sum, count) => sum + count, 0);
    }
    if (action === 'narrow') return await this.#narrow({ ...request, nodeId }, context);
    if (this.isElsewhere({ nodeId })) return await this.forward(nodeId, 'changeConsumer', request, context);
    if (action !== 'forget') return await this.resolve(consumer, action, customerId);
    checkUnused(consumer, this.groups.get(consumer)?.sessionCount ?? 0);
    const forgotten =
      this.forgetting.get(consumer) ?? this.forget(consumer).finally(() => this.forgetting.delete(consumer));
    this.forgetting.set(consumer, forgotten);
    await forgotten;
    return 0;
  }

  /** Runs a call that another node has forwarded. */
  async serve(name: string, bytes: Uint8Array, context: CallContext): Promise<Uint8Array> {
    const method = METHODS[name as MethodName];
    this.options.admission.check();
    const request = method.requestDeserialize(bytes);
    if (request instanceof RingfoldError) throw request;
    const answer = await (this[name as MethodName] as (request: unknown, context: CallContext) => unknown)(
      // A call is forwarded only once.
      { ...request, nodeId: this.engine.nodeId },
      context,
    );
    return method.responseSerialize(answer as never);
  }

  /** Starts and stops the consumers' jobs, and ends silent processes. Call it often. */
  poll(): void {
    if (this.isClosed) return;
    const partitions = new Set(this.options.partitions.owned());
    const recorded = this.recorded();
    for (const [name, settings] of recorded) if (!this.forgetting.has(name)) this.groupOf(settings);
    for (const [name, group] of this.groups) {
      group.serve(partitions);
      if (group.isIdle && !recorded.has(name)) this.groups.delete(name);
    }
  }

  close(): void {
    this.isClosed = true;
    for (const group of this.groups.values()) void group.close();
    this.groups.clear();
  }

  private async resolve(
    name: string,
    action: 'retry' | 'skip',
    customerId: string | undefined,
  ): Promise<number> {
    const isCaughtUp = await this.catchUp();
    const group = this.groups.get(name);
    const knowsAllFailures = isCaughtUp && (group?.isResumed ?? true);
    const count = (await group?.resolve(action, customerId)) ?? 0;
    if (count === 0 && !knowsAllFailures) throw notCaughtUp(name);
    return count;
  }

  async #narrow(request: ChangeConsumerRequest & { nodeId: string }, context: CallContext): Promise<number> {
    const { nodeId, consumer } = request;
    if (this.isElsewhere(request)) {
      // A node of level 12 does not know the action. It narrows by itself, and reports no unserved events.
      const [view] = await this.listConsumers({ nodeId, consumer, limit: 1 }, context);
      if (view?.sessions === 0) throw notCaughtUp(consumer);
      return view?.unserved ? await this.forward(nodeId, 'changeConsumer', request, context) : 0;
    }
    const isCaughtUp = await this.catchUp();
    const group = this.groups.get(consumer);
    // The processes may not have reached this node yet.
    if (!isCaughtUp || group?.isResumed === false || group?.sessionCount === 0) throw notCaughtUp(consumer);
    await group?.narrow();
    return 0;
  }

  /** Starts the consumers that this node's partitions have. Returns false if it may still be taking a partition over. */
  private async catchUp(): Promise<boolean> {
    const { nodeId, ownership } = this.engine;
    const owned = this.options.partitions.owned();
    const barriers = await Promise.allSettled(owned.map(async (partition) => partition.scope().readIndex()));
    this.poll();
    const read = new Set(
      owned.flatMap(({ number }, at) => (barriers[at]!.status === 'fulfilled' ? number : [])),
    );
    const isElsewhere = (number: number) => (ownership.ownerOf(number) ?? nodeId) !== nodeId;
    return (
      !ownership.map.isEmpty &&
      ownership.map.inOrder.every((number) => read.has(number) || isElsewhere(number))
    );
  }

  private async withInventory(view: ConsumerView): Promise<ConsumerView> {
    let inventory: ConsumerInventory = { states: 0, timers: 0, writes: 0, failures: 0 };
    for (const partition of this.options.partitions.owned())
      inventory = sumOf(inventory, await partition.consumers.inventory(view.name));
    return { ...view, inventory };
  }

  private async forget(name: string): Promise<void> {
    const group = this.groups.get(name);
    if (group === undefined && !this.recorded().has(name)) return;
    const partitions = this.options.partitions.owned();
    this.groups.delete(name);
    await group?.close();
    await Promise.all(partitions.map((partition) => partition.consumers.forget(name)));
  }

  /** The settings that consumers were begun with, as far as the partitions that this node leads know them. */
  private recorded(): Map<string, ConsumerSettings> {
    const all = this.options.partitions.owned().flatMap(({ consumers }) => consumers.settings);
    return new Map(all.map((settings) => [settings.name, settings]));
  }

  /** Checks a filter that no running process has. */
  private admit(settings: ConsumerSettings): ConsumerGroup {
    const { name } = settings;
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (this.forgetting.has(name))
      throw new RingfoldError('UNAVAILABLE', `the consumer '${name}' is being forgotten`);
    const recorded = this.recorded().get(name);
    // A recorded filter was checked before: if this node's model lacks a part of it, the model is at fault.
    const isUnchecked = recorded === undefined || !covers(recorded, settings);
    if (isUnchecked && this.options.partitions.owned().length > 0) checkFilter(this.options.model, settings);
    return this.groupOf(settings);
  }

  private groupOf(settings: ConsumerSettings): ConsumerGroup {
    const known = this.groups.get(settings.name);
    if (known !== undefined) return known;
    const group = new ConsumerGroup(settings, this.options);
    this.groups.set(settings.name, group);
    return group;
  }

  private isElsewhere({ nodeId }: { nodeId: string }): boolean {
    return nodeId !== '' && nodeId !== this.engine.nodeId;
  }

  /**
   * Sends a call to all nodes. Leaves out nodes that do not answer, because others soon lead their partitions.
   * @param needsAllPartitions gets the answers. If it returns true, the call fails unless each partition's owner has
   * answered
   */
  private async askAll<Name extends 'listConsumers' | 'changeConsumer'>(
    name: Name,
    request: Parameters<Consumers[Name]>[0],
    context: CallContext,
    needsAllPartitions: (answers: Awaited<ReturnType<Consumers[Name]>>[]) => boolean,
  ): Promise<Awaited<ReturnType<Consumers[Name]>>[]> {
    const ask = this[name] as (request: unknown, context: CallContext) => ReturnType<Consumers[Name]>;
    const { nodeId, peers, ownership } = this.engine;
    const nodeIds = [nodeId, ...peers.otherNodeIds()];
    // Note the leaders before asking, because a node that leads afterwards may have answered before it took over.
    const leaderIds = new Set(ownership.map.inOrder.map((number) => ownership.ownerOf(number)));
    const asked = nodeIds.map((nodeId) => ask.call(this, { ...request, nodeId }, context));
    const outcomes = await Promise.allSettled(asked);
    const answers = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
    const needsAll = needsAllPartitions(answers);
    for (const [at, outcome] of outcomes.entries()) {
      if (outcome.status === 'fulfilled') continue;
      const error = RingfoldError.from(outcome.reason);
      if (!error.retryable || (needsAll && leaderIds.has(nodeIds[at]))) throw error;
    }
    if (needsAll && (leaderIds.size === 0 || leaderIds.has(undefined)))
      throw new RingfoldError('UNAVAILABLE', 'a partition has no owner at the moment; try again');
    return answers;
  }

  private async forward<Name extends MethodName>(
    nodeId: string,
    name: Name,
    request: Parameters<Consumers[Name]>[0],
    context: CallContext,
  ): Promise<Awaited<ReturnType<Consumers[Name]>>> {
    const method = METHODS[name];
    const answer = await this.engine.peers.call(
      nodeId,
      name,
      method.requestSerialize(request as never),
      context,
    );
    return method.responseDeserialize(answer) as Awaited<ReturnType<Consumers[Name]>>;
  }
}

function notCaughtUp(consumer: string): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `a partition has not loaded the consumer '${consumer}' yet; try again`,
  );
}

function checkUnused(consumer: string, processes: number): void {
  if (processes === 0) return;
  const message = `the consumer '${consumer}' is in use by ${processes} ${processes === 1 ? 'process: stop it' : 'processes: stop them'} first. One that was killed counts for 5 more seconds`;
  throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer } });
}

function checkRunning(consumer: string, processes: number): void {
  if (processes > 0) return;
  const message = `the consumer '${consumer}' has no running process. Start all that are to stay, and then narrow it`;
  throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer } });
}

function sumOf(one: ConsumerInventory, other: ConsumerInventory): ConsumerInventory {
  return {
    states: one.states + other.states,
    timers: one.timers + other.timers,
    writes: one.writes + other.writes,
    failures: one.failures + other.failures,
  };
}

function mergeViews(views: readonly ConsumerView[], limit: number): ConsumerView[] {
  const merged = new Map<string, ConsumerView>();
  for (const view of views) {
    const known = merged.get(view.name);
    const unserved = [...new Set([known?.unserved ?? [], view.unserved ?? []].flat())];
    merged.set(
      view.name,
      known === undefined
        ? view
        : {
            name: view.name,
            ...joinFilters([known, view]),
            ...(known.inventory && view.inventory && { inventory: sumOf(known.inventory, view.inventory) }),
            // Each process takes events from every node.
            sessions: Math.max(known.sessions, view.sessions),
            appendsBehind: known.appendsBehind + view.appendsBehind,
            behindMs: Math.max(known.behindMs, view.behindMs),
            waitingCount: known.waitingCount + view.waitingCount,
            parkedCount: known.parkedCount + view.parkedCount,
            ...(unserved.length > 0 && { unserved }),
            events: [...known.events, ...view.events].slice(0, limit),
          },
    );
  }
  return [...merged.values()].sort(byName);
}
