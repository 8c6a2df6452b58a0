import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { ConsumerProgress } from '../../core/cluster-admin.js';
import { areAlike, covers, joinFilters } from '../../core/consumer-filter.js';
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
import type { CallContext, CustomerStore } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { checkAlike } from '../../partition/consumers/consumer-checkpoints.js';
import { checkFeatureLevel } from '../../partition/history/restore-history.js';
import type { Partition } from '../../partition/partition.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import { ConsumerGroup } from './consumer-group.js';

export interface ConsumersOptions {
  ownNodeId: string;
  /** All members, this node among them. */
  nodeIds: () => readonly string[];
  /** The last known leader of each partition; undefined where none is known. */
  leaderIds: () => readonly (string | undefined)[];
  clock: Clock;
  logger: Logger;
  catalog: Pick<Catalog, 'featureLevel' | 'confirmRefusal'>;
  /** The node knows its cluster: before that, not what that has agreed to use. */
  isMember: () => boolean;
  hasAccounts: () => boolean;
  /** Those that this node leads. */
  partitions: () => Iterable<Partition>;
  /** Of the whole cluster. */
  store: () => CustomerStore;
  /** Another node. */
  ask: (nodeId: string, method: string, request: Uint8Array, context: CallContext) => Promise<Uint8Array>;
}

const { takeEvents, finishEvents, listConsumers, changeConsumer } = CUSTOMER_STORE_SERVICE;
const METHODS = { takeEvents, finishEvents, listConsumers, changeConsumer };
type MethodName = keyof typeof METHODS;

/** For what an event leads to elsewhere: it is tried again. */
const WRITE_DEADLINE_MS = 10_000;

/** The consumers of the partitions that this node leads; what is for another node is passed on to that. */
export class Consumers implements EventConsumers {
  private readonly options: ConsumersOptions;
  private readonly groups = new Map<string, ConsumerGroup>();
  /** Their records are being dropped, and must not be served meanwhile. */
  private readonly forgetting = new Map<string, Promise<void>>();
  private isClosed = false;

  constructor(options: ConsumersOptions) {
    this.options = options;
  }

  /** Sorted by name. It reads no rows, so status and metrics can ask at any time. */
  get progress(): ConsumerProgress[] {
    return [...this.groups.values()].map((group) => group.progress).sort(byName);
  }

  async takeEvents(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]> {
    if (this.isElsewhere(request)) return await this.pass(request.nodeId, 'takeEvents', request, context);
    if (!this.options.isMember())
      throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
    try {
      return await this.takeHere(request, context);
    } catch (error) {
      throw await this.options.catalog.confirmRefusal(error);
    }
  }

  private async takeHere(request: TakeRequest, context: CallContext): Promise<readonly Delivery[]> {
    checkFeatureLevel(this.options.catalog.featureLevel, FEATURE_LEVELS.consumers, 'keep consumers');
    const known = this.groups.get(request.consumer.name);
    if (request.isLeaving) {
      known?.leave(request.sessionId);
      return [];
    }
    const isNew = known?.filters.has(request.consumer) !== true;
    const group = isNew ? this.admit(request.consumer) : known;
    const taken = group.take(request, context);
    // What it leads is served from the first call on.
    if (isNew) group.serve(new Set(this.options.partitions()));
    return await taken;
  }

  async finishEvents(
    request: FinishRequest,
    context: CallContext,
  ): Promise<readonly (RingfoldError | undefined)[]> {
    if (this.isElsewhere(request)) return await this.pass(request.nodeId, 'finishEvents', request, context);
    const group = this.groups.get(request.consumer);
    return await (
      group ?? new ConsumerGroup(nobody(request.consumer), this.groupOptions(request.consumer))
    ).finish(request);
  }

  async listConsumers(request: ListConsumersRequest, context: CallContext): Promise<readonly ConsumerView[]> {
    const { nodeId } = request;
    if (nodeId === undefined) {
      // People decide by an inventory whether to forget a consumer.
      const views = await this.askAll('listConsumers', request, context, request.withInventory === true);
      return mergeViews(views.flat(), request.limit);
    }
    if (this.isElsewhere({ nodeId })) return await this.pass(nodeId, 'listConsumers', request, context);
    const groups = [...this.groups.values()].filter(
      ({ settings }) => request.consumer === undefined || settings.name === request.consumer,
    );
    const views = groups.map((group) => group.view(request.limit));
    return request.withInventory ? await Promise.all(views.map((view) => this.withInventory(view))) : views;
  }

  async changeConsumer(request: ChangeConsumerRequest, context: CallContext): Promise<number> {
    const { nodeId, consumer, action, customerId } = request;
    if (nodeId === undefined) {
      // Nothing may be forgotten by halves, so a missing leader stops the call before it changes anything.
      const isForget = action === 'forget';
      const views = await this.askAll('listConsumers', { nodeId, consumer, limit: 1 }, context, isForget);
      const known = mergeViews(views.flat(), 1);
      if (known.length === 0)
        throw new RingfoldError('INVALID_ARGUMENT', `there is no consumer '${consumer}'`, {
          details: { consumer },
        });
      if (isForget) checkUnused(consumer, known[0]!.sessions);
      const counts = await this.askAll('changeConsumer', request, context, isForget);
      return counts.reduce((sum, count) => sum + count, 0);
    }
    if (this.isElsewhere({ nodeId })) return await this.pass(nodeId, 'changeConsumer', request, context);
    if (action !== 'forget') return (await this.groups.get(consumer)?.resolve(action, customerId)) ?? 0;
    checkUnused(consumer, this.groups.get(consumer)?.sessionCount ?? 0);
    const forgotten =
      this.forgetting.get(consumer) ?? this.forget(consumer).finally(() => this.forgetting.delete(consumer));
    this.forgetting.set(consumer, forgotten);
    await forgotten;
    return 0;
  }

  /** Another node's call, for this one. */
  async serve(name: string, bytes: Uint8Array, context: CallContext): Promise<Uint8Array> {
    const method = METHODS[name as MethodName];
    const request = method.requestDeserialize(bytes);
    if (request instanceof RingfoldError) throw request;
    const answer = await (this[name as MethodName] as (request: unknown, context: CallContext) => unknown)(
      // It was passed on once: that is enough.
      { ...request, nodeId: this.options.ownNodeId },
      context,
    );
    return method.responseSerialize(answer as never);
  }

  /** Often, and when other nodes lead: what this one leads is served, and nothing else. */
  poll(): void {
    if (this.isClosed) return;
    const partitions = new Set(this.options.partitions());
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

  private async withInventory(view: ConsumerView): Promise<ConsumerView> {
    let inventory: ConsumerInventory = { states: 0, timers: 0, writes: 0, failures: 0 };
    for (const partition of [...this.options.partitions()])
      inventory = sumOf(inventory, await partition.consumers.inventory(view.name));
    return { ...view, inventory };
  }

  private async forget(name: string): Promise<void> {
    const group = this.groups.get(name);
    const partitions = [...this.options.partitions()];
    this.groups.delete(name);
    await group?.close();
    await Promise.all(partitions.map((partition) => partition.consumers.forget(name)));
  }

  /** The settings that consumers were begun with, as far as the partitions that this node leads know them. */
  private recorded(): Map<string, ConsumerSettings> {
    const all = [...this.options.partitions()].flatMap(({ consumers }) => consumers.settings);
    return new Map(all.map((settings) => [settings.name, settings]));
  }

  /** Checks a filter that no running process has. */
  private admit(settings: ConsumerSettings): ConsumerGroup {
    const { name } = settings;
    if (this.isClosed) throw new RingfoldError('UNAVAILABLE', 'the node is stopping');
    if (this.forgetting.has(name))
      throw new RingfoldError('UNAVAILABLE', `the consumer '${name}' is being forgotten`);
    const recorded = this.recorded().get(name);
    if (settings.skipsImported)
      checkFeatureLevel(
        this.options.catalog.featureLevel,
        FEATURE_LEVELS.importedEvents,
        'leave out imported events',
      );
    // A recorded filter was checked before: if this node's model lacks a part of it, the model is at fault.
    const [partition] = this.options.partitions();
    if (recorded === undefined || !covers(recorded, settings)) partition?.consumers.checkFilter(settings);
    if (!this.canChangeFilters) this.checkUnchanged(settings, recorded);
    return this.groupOf(settings);
  }

  private get canChangeFilters(): boolean {
    return this.options.catalog.featureLevel >= FEATURE_LEVELS.consumerFilters;
  }

  /** Only what is recorded says which process is wrong: the first one to call a node need not be right. */
  private checkUnchanged(settings: ConsumerSettings, recorded: ConsumerSettings | undefined): void {
    const known = this.groups.get(settings.name);
    if (recorded !== undefined) checkAlike(settings, recorded);
    else if (known !== undefined && !areAlike(known.settings, settings))
      throw new RingfoldError(
        'UNAVAILABLE',
        `processes of the consumer '${settings.name}' disagree about its options`,
      );
  }

  /** While filters cannot change, it replaces a group with another filter. */
  private groupOf(settings: ConsumerSettings): ConsumerGroup {
    const known = this.groups.get(settings.name);
    if (known !== undefined && (this.canChangeFilters || areAlike(known.settings, settings))) return known;
    void known?.close();
    const group = new ConsumerGroup(settings, this.groupOptions(settings.name));
    this.groups.set(settings.name, group);
    return group;
  }

  private groupOptions(name: string) {
    const { clock, logger, store, hasAccounts } = this.options;
    return {
      ...{ clock, logger },
      write: async (write: Parameters<CustomerStore['write']>[0]) => {
        const deadlineMs = clock.monotonicMs() + WRITE_DEADLINE_MS;
        await store().write(write, { principal: hasAccounts() ? `consumer:${name}` : '', deadlineMs });
      },
    };
  }

  private isElsewhere({ nodeId }: { nodeId: string }): boolean {
    return nodeId !== '' && nodeId !== this.options.ownNodeId;
  }

  /**
   * Leaves out nodes that do not answer, because others soon lead their partitions.
   * @param needsAllPartitions fails instead if such a node may still lead one
   */
  private async askAll<Name extends 'listConsumers' | 'changeConsumer'>(
    name: Name,
    request: Parameters<Consumers[Name]>[0],
    context: CallContext,
    needsAllPartitions: boolean,
  ): Promise<Awaited<ReturnType<Consumers[Name]>>[]> {
    const ask = this[name] as (request: unknown, context: CallContext) => ReturnType<Consumers[Name]>;
    const nodeIds = this.options.nodeIds();
    // Read before the calls: a successor may answer before it takes over.
    const leaderIds = new Set(needsAllPartitions ? this.options.leaderIds() : []);
    const asked = nodeIds.map((nodeId) => ask.call(this, { ...request, nodeId }, context));
    const answers = await Promise.allSettled(asked);
    return answers.flatMap((answer, at) => {
      if (answer.status === 'fulfilled') return [answer.value];
      const error = RingfoldError.from(answer.reason);
      if (!error.retryable || leaderIds.has(nodeIds[at]) || leaderIds.has(undefined)) throw error;
      return [];
    });
  }

  private async pass<Name extends MethodName>(
    nodeId: string,
    name: Name,
    request: Parameters<Consumers[Name]>[0],
    context: CallContext,
  ): Promise<Awaited<ReturnType<Consumers[Name]>>> {
    const method = METHODS[name];
    const answer = await this.options.ask(nodeId, name, method.requestSerialize(request as never), context);
    return method.responseDeserialize(answer) as Awaited<ReturnType<Consumers[Name]>>;
  }
}

export const CONSUMER_METHODS = Object.keys(METHODS);

function checkUnused(consumer: string, processes: number): void {
  if (processes === 0) return;
  const message = `the consumer '${consumer}' is in use by ${processes} ${processes === 1 ? 'process: stop it' : 'processes: stop them'} first. One that was killed counts for 5 more seconds`;
  throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer } });
}

/** Whoever finishes something of a consumer that this node does not know is told so for each delivery. */
function nobody(name: string): ConsumerSettings {
  return { name, aggregateTypes: [], eventTypes: [] };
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
            events: [...known.events, ...view.events].slice(0, limit),
          },
    );
  }
  return [...merged.values()].sort(byName);
}

function byName(one: { name: string }, other: { name: string }): number {
  return one.name < other.name ? -1 : 1;
}
