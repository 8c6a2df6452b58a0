import { CheckedStorage } from '../../src/adapters/checked-storage.js';
import type { SlowReadsOptions } from '../../src/adapters/logged-storage/slow-reads.js';
import { LoggedStorage } from '../../src/adapters/logged-storage.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import type { AnyCall, Handler } from '../../src/api/call.js';
import { CALLS, type CallName } from '../../src/api/calls.js';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import { orThrow } from '../../src/codec/method.js';
import { encodeFounding } from '../../src/codec/rows.js';
import type { ClusterAdmin } from '../../src/core/cluster-admin.js';
import type { CallContext, GetRequest, GetResult } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { customerHash } from '../../src/core/hash.js';
import type { KeyRange } from '../../src/core/key-range.js';
import { createModel, customerModel, defineAggregate, type Model, z } from '../../src/core/model/index.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { groupOf } from '../../src/engines/raft/group-ids.js';
import { RaftEngine } from '../../src/engines/raft/raft-engine.js';
import { Tracker } from '../../src/features/tracking/tracker.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { FOUNDING_KEY } from '../../src/partition/rows/keys.js';
import { nodeIsJoining } from '../../src/ports/call-checks.js';
import { sleep } from '../../src/ports/clock.js';
import type { Metrics } from '../../src/ports/metrics.js';
import type { Random } from '../../src/ports/random.js';
import type { Storage } from '../../src/ports/storage.js';
import type { Consumers } from '../../src/service/consumers/consumers.js';
import { RingfoldNode } from '../../src/service/node.js';
import { SHOP, type ShopNode } from '../../src/service/shop/shop.js';
import { testSettings } from '../support/open-node.js';
import { type RaftNodeParts, raftOf } from '../support/raft-node.js';
import { type FinalStreams, REMOVED } from './history.js';
import { appendOf, foundOf, getOf, readOf, type StreamTags, tagsOf } from './ringfold-requests.js';
import { simValues } from './ringfold-sim-values.js';
import type { RingfoldOptions } from './ringfold-subject.js';
import { sharedRing } from './shared-ring.js';
import type {
  GroupStatus,
  SimAppend,
  SimAppended,
  SimCallAnswer,
  SimFound,
  SimNode,
  SimNodePorts,
  SimRead,
  SimRemoved,
  SimStreamContext,
  SimTracked,
  SimTracking,
} from './sim-node.js';
import { answerTo, askedModel, type SimAnswer, type SimQuestion } from './sim-questions.js';
import type { StateDigests } from './state-digests.js';

/** A read that accepts any state. */
const ANYTHING = { consistency: 'eventual', sessionToken: '' } as const;
/** Small enough that the sequence numbers of old batches are dropped during a run. */
const UNMERGED_BYTES_MAX = 16 * 1024;
const PRELOAD_MS_LIMIT = 10;
/** About the size of a commit in memory. */
const TAIL_COMMIT_BYTES = 350;

const RECOVERY_POLL_MS = 100;

const NO_METRICS: Metrics = {
  counter: () => ({ add: () => undefined }),
  gauge: () => ({ set: () => undefined }),
  histogram: () => ({ observe: () => undefined }),
  onScrape: () => undefined,
};

/** A whole node's process. */
export class RingfoldSimNode implements SimNode {
  private readonly ports: SimNodePorts;
  private readonly options: RingfoldOptions;
  private readonly digests: StateDigests;
  /** Undefined while it is being opened. */
  node: ShopNode | undefined;
  private tracker: Tracker | undefined;

  constructor(ports: SimNodePorts, options: RingfoldOptions, digests: StateDigests) {
    this.ports = ports;
    this.options = options;
    this.digests = digests;
  }

  async start(): Promise<void> {
    const { ports } = this;
    const { partitions, replicationFactor, heartbeatMs, electionTimeoutMs, replaceAfterMs, seedsMax } =
      this.options;
    const storage = await this.openStorage();
    await this.giveIdentity(storage);
    const parts = this.parts(storage);
    const settings = {
      // An hour is longer than a simulated life.
      truncationIntervalMs: 0,
      ...testSettings,
      partitions,
      replicationFactor,
      heartbeatMs: ports.tuning.heartbeatMs ?? heartbeatMs,
      healthIntervalMs: ports.tuning.electionTimeoutMs ?? electionTimeoutMs,
      electionTimeoutMs: ports.tuning.electionTimeoutMs ?? electionTimeoutMs,
      confirmEveryRead: ports.tuning.confirmEveryRead,
      replaceAfterMs: ports.tuning.replaceAfterMs ?? replaceAfterMs,
      join: this.isFounder ? [] : ports.nodeIds.slice(0, seedsMax).map((nodeId) => `${nodeId}.sim:7946`),
      snapshotBytesPerSecond: ports.tuning.snapshotBytesPerSecond,
      logTailBytesPerPartition: ports.tuning.logEntriesMax * 500,
      tailBytesPerPartition: ports.tuning.tailCommitsMax * TAIL_COMMIT_BYTES,
      messageBounds: {
        appendBytesMax: ports.tuning.appendBytesMax,
        inFlightMessagesMax: ports.tuning.inFlightMessagesMax,
      },
      feedStepEventsMax: ports.tuning.stepEventsMax,
      // Slots that were given up are cleared while others are being filled.
      eraseWithinMs: 500,
    };
    const engine = watchingPartitions(await RaftEngine.create(parts, settings), ports);
    const node = await RingfoldNode.open(engine, SHOP, parts, settings);
    this.node = node;
    await node.start({ client: `${ports.nodeId}.sim:1`, control: `${ports.nodeId}.sim:2` });
  }

  async append(append: SimAppend, deadlineMs: number): Promise<SimAppended> {
    const context = this.context(deadlineMs);
    const { firstRevision, sessionToken } = await this.opened().store.append(appendOf(append), context);
    return { revision: firstRevision, sessionToken };
  }

  async read(read: SimRead, deadlineMs: number): Promise<SimFound> {
    const { store } = this.opened();
    const context = this.context(deadlineMs);
    if (read.of === 'state') return foundOf(await store.get(getOf(read), context));
    const whole = await this.withTruncated(
      await tagsOf(store.read(readOf(read.key, 'linearizable'), context)),
      async (asOf) => await store.get({ ...getOf(read), consistency: 'linearizable', asOf }, context),
    );
    if (whole === undefined)
      throw new RingfoldError('UNAVAILABLE', 'the stream was truncated or removed meanwhile');
    const { tags, removedLength } = whole;
    // An empty read does not show whether events were removed. The state does.
    if (tags.length === 0) return { ...foundOf(await store.get(getOf(read), context)), sessionToken: '' };
    return { values: tags, length: removedLength + tags.length, removedLength, sessionToken: '' };
  }

  async remove(key: string, deadlineMs: number): Promise<SimRemoved> {
    const request = { customerId: key, aggregateType: 'customer' };
    const { sessionToken } = await this.opened().store.remove(request, this.context(deadlineMs));
    return { sessionToken };
  }

  readonly values = simValues(() => this.opened().store);

  async *subscribe(request: Uint8Array, { deadlineMs, signal }: SimStreamContext): AsyncIterable<Uint8Array> {
    const { subscribe } = CUSTOMER_STORE_SERVICE;
    const decoded = subscribe.requestDeserialize(request);
    if (decoded instanceof RingfoldError) throw decoded;
    const steps = this.opened().store.subscribe(decoded, { ...this.context(deadlineMs), signal });
    for await (const step of steps) yield subscribe.responseSerialize(step);
  }

  async ask(question: SimQuestion, deadlineMs: number): Promise<SimAnswer> {
    return await answerTo(question, this.opened().queries, this.context(deadlineMs));
  }

  async consume(method: string, bytes: string, deadlineMs: number): Promise<{ bytes: string }> {
    const consumers = this.opened().consumers as Consumers;
    const answer = await consumers.serve(method, Buffer.from(bytes, 'base64'), this.context(deadlineMs));
    return { bytes: Buffer.from(answer).toString('base64') };
  }

  async call(
    name: CallName,
    bytes: string,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<SimCallAnswer> {
    // The check of rights does this at a real port. The tracking port has no such check.
    if (this.opened().gate.isJoining) throw nodeIsJoining();
    const { requestDeserialize, responseSerialize, responseStream } = CALLS[name] as AnyCall;
    const request = orThrow(requestDeserialize(Buffer.from(bytes, 'base64')));
    const context = { ...this.context(deadlineMs), ...(signal && { signal }) };
    const answer = await (this.opened().store[name] as Handler)(request, context);
    const messages: string[] = [];
    for await (const message of responseStream ? (answer as AsyncIterable<unknown>) : [answer])
      messages.push(responseSerialize(message).toString('base64'));
    return { messages };
  }

  async track({ key, body }: SimTracking): Promise<SimTracked> {
    const { store, features } = this.opened();
    const { people, sales, admission, writeKeys: keys } = features;
    const { clock } = this.ports;
    this.tracker ??= new Tracker({
      store,
      people,
      sales,
      admission,
      keys,
      clock,
      digest: sha256Digest,
      metrics: NO_METRICS,
    });
    const found = await keys.find(key);
    if (found === undefined) throw new RingfoldError('UNAUTHENTICATED', 'the write key is unknown');
    const rejections = await this.tracker.track(found, undefined, body);
    return { rejections: Object.fromEntries([...rejections].map(([at, { reason }]) => [at, reason])) };
  }

  slots(): readonly { group: number; slot: number; range: KeyRange }[] {
    const partitions = this.node?.partitions ?? [];
    return partitions.map(({ number, keys, range }) => ({ group: groupOf(number), slot: keys.slot, range }));
  }

  get admin(): ClusterAdmin | undefined {
    return this.node?.admin;
  }

  status(): readonly GroupStatus[] {
    const { node } = this;
    if (node === undefined) return [];
    return [...raftOf(node).groups.replicas.all()].flatMap(({ group, log }) => {
      if (log === undefined || log.stopped !== undefined) return [];
      const { raft } = log;
      const { replicas } = raft.configuration;
      const nodeIds = replicas.map(({ nodeId }) => nodeId);
      const isSure = raft.hasCommittedInTerm && raft.applied === raft.lastIndex && this.isPlaced(group);
      const isSettled = raft.role === 'leader' && raft.hasCommittedInTerm && !raft.isConfigurationPending;
      const isPreferred = raftOf(node).placement.wantedOf(group)?.voters[0] === this.ports.nodeId;
      const status = {
        group,
        isPreferred,
        appliedIndex: log.appliedIndex,
        ...(isSure ? { leads: { nodeIds } } : {}),
      };
      if (!isSettled) return [status];
      const voters = replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);
      return [{ ...status, voters: { term: raft.term, nodeIds: voters } }];
    });
  }

  cacheBuffers(): readonly Uint8Array[] {
    return this.node?.foldCache.buffers() ?? [];
  }

  async streams(keys: readonly string[], groups: ReadonlySet<number>): Promise<FinalStreams> {
    const node = this.opened();
    // A node refuses to read its own copies until its disk has been well for a while.
    while ([...raftOf(node).groups.replicas.all()].some(({ log }) => log?.whyOutdated))
      await sleep(this.ports.clock, RECOVERY_POLL_MS);
    const streams = new Map<string, readonly string[]>();
    for (const key of keys) {
      const hash = customerHash('', key);
      const number = node.map.numberOf(hash);
      const partition = node.partitions.find((one) => one.number === number);
      if (partition === undefined || !groups.has(groupOf(partition.number))) continue;
      const request = getOf({ key, of: 'state', ...ANYTHING });
      let whole: StreamTags | undefined;
      while (whole === undefined)
        whole = await this.withTruncated(
          await tagsOf(partition.reads.read(readOf(key, 'eventual'), hash)),
          async (asOf) => await partition.reads.get({ ...request, asOf }, hash),
        );
      const { tags, removedLength } = whole;
      const state = await partition.reads.get(request, hash);
      const removed = state.status === 'removed' ? state.revision + 1 : removedLength;
      streams.set(key, [...Array<string>(removed).fill(REMOVED), ...tags]);
    }
    return streams;
  }

  /** Adds the truncated events from the state before the first retained one. Returns undefined if the stream has changed. */
  private async withTruncated(
    left: StreamTags,
    get: (asOf: GetRequest['asOf']) => Promise<GetResult>,
  ): Promise<StreamTags | undefined> {
    if (this.ports.tuning.retainedEvents === 0 || left.removedLength === 0) return left;
    const revision = left.removedLength - 1;
    let before: GetResult;
    try {
      before = await get({ kind: 'revision', revision });
    } catch (thrown) {
      if (RingfoldError.from(thrown).code === 'INVALID_ARGUMENT') return undefined;
      throw thrown;
    }
    if (before.status === 'removed' && before.revision === revision) return left;
    if (before.status !== 'found') return undefined;
    const { tags } = JSON.parse(utf8Text(before.state)) as { tags: string[] };
    return { tags: [...tags, ...left.tags], removedLength: left.removedLength - tags.length };
  }

  /** Transfers a leadership. Configurations change anyway, because all nodes but one join. */
  disturb(random: Prng, group?: number): boolean {
    const led = [...(this.node === undefined ? [] : raftOf(this.node).groups.replicas.all())].filter(
      (replica) => replica.group === (group ?? replica.group) && replica.log?.raft.role === 'leader',
    );
    if (led.length === 0) return false;
    const log = random.pick(led).log!;
    const { replicas } = log.raft.configuration;
    const others = replicas.filter(({ id, role }) => role === 'voter' && id !== log.raft.replicaId);
    const successors = group === undefined ? replicas : others;
    if (successors.length === 0) return false;
    log.transferLeadership(random.pick(successors).id);
    return true;
  }

  /** Whether all nodes are members, and the group is on the nodes of its placement. */
  private isPlaced(group: number): boolean {
    const { record } = this.node!;
    const { groups, placement } = raftOf(this.node!);
    const active = record?.members.filter(({ status }) => status === 'active') ?? [];
    const activeIds = active.map(({ nodeId }) => nodeId);
    if (!isSameSet(activeIds, this.ports.currentIds) || record!.splits.length > 0) return false;
    // A replica of a new partition may be here before the record names the partition.
    const wanted = placement.wantedOf(group);
    if (wanted === undefined) return false;
    const { voters, learners } = wanted;
    const { replicas } = groups.replicas.get(group)!.log!.raft.configuration;
    const nodesWith = (role: string) =>
      replicas.filter((one) => one.role === role).map(({ nodeId }) => nodeId);
    return isSameSet(nodesWith('voter'), voters) && isSameSet(nodesWith('learner'), learners);
  }

  private get isFounder(): boolean {
    return this.ports.founderIds[0] === this.ports.nodeId;
  }

  private get foundsOldCluster(): boolean {
    return this.isFounder && this.options.featureLevel < FEATURE_LEVEL;
  }

  private context(deadlineMs: number): CallContext {
    return { principal: 'sim', deadlineMs };
  }

  private opened(): ShopNode {
    if (this.node === undefined) throw new RingfoldError('UNAVAILABLE', 'the node is starting');
    return this.node;
  }

  private async openStorage(): Promise<Storage> {
    const { store, logFiles, random, tuning, clock } = this.ports;
    const checked = await CheckedStorage.open(store, { unmergedSizeBytesMax: UNMERGED_BYTES_MAX });
    const slowReads = tuning.hasSlowReads ? this.slowReads() : undefined;
    const options = {
      newLogId: () => random.uint32(),
      segmentSizeBytes: tuning.segmentSizeBytes,
      clock,
      slowReads,
    };
    return unlessSuspect(await LoggedStorage.open(unlessSuspect(checked), logFiles, options));
  }

  /** Simulated time stands still during a read, so reads are timed by a clock that counts its calls. */
  private slowReads(): SlowReadsOptions {
    const { random, clock } = this.ports;
    let callCount = 0;
    return {
      clock: { monotonicMs: () => callCount++ },
      preload: () => sleep(clock, random.uint32() % PRELOAD_MS_LIMIT),
      threadsMax: 3,
    };
  }

  /** Node ids are the simulation's. */
  private async giveIdentity(storage: Storage): Promise<void> {
    if (storage.getSync(FOUNDING_KEY) !== undefined) return;
    const { nodeId, clock } = this.ports;
    const batch = storage.batch();
    // With partitions in the identity, the cluster is founded at the previous feature level, and otherwise at the newest.
    const partitionCount = this.foundsOldCluster ? this.options.partitions : 0;
    const identity = { clusterId: '', nodeId, partitionCount, foundedAtMs: clock.nowMs() };
    batch.put(FOUNDING_KEY, encodeFounding(identity));
    await storage.commit(batch);
  }

  private parts(storage: Storage): RaftNodeParts {
    const { ports } = this;
    return {
      storage,
      reopen: () => this.openStorage(),
      hasRoom: ports.hasRoom,
      model: ports.model ?? modelFor(ports),
      clock: ports.clock,
      random: seededRandom(ports.random),
      digest: sha256Digest,
      softwareVersion: 'simulated',
      logger: ports.logger,
      peers: () => ports.peers,
      membership: () => ports.membership,
      advertised: (address) => address,
      resolve: async (address) => address,
      makeRing: sharedRing,
      observer: this.digests.observer(ports.observer),
      onFatal: (error) => ports.onFailure(error),
    };
  }
}

/** An engine creates its first partitions while it opens. */
function watchingPartitions(engine: RaftEngine, { watchPartition, nodeId }: SimNodePorts): RaftEngine {
  const open = engine.open.bind(engine);
  engine.open = (partitions) => {
    const create = partitions.create.bind(partitions);
    partitions.create = (...all) => {
      const partition = create(...all);
      watchPartition?.(partition, nodeId);
      return partition;
    };
    return open(partitions);
  };
  return engine;
}

function unlessSuspect({ storage, suspicion }: { storage: Storage; suspicion: string | undefined }): Storage {
  if (suspicion !== undefined) throw new RingfoldError('STORAGE_DAMAGED', suspicion);
  return storage;
}

function modelFor({ isAsked, tuning }: SimNodePorts): Model {
  if (tuning.hasBuiltInModel) return builtInModel;
  if (isAsked) return askedModel;
  if (tuning.retainedMs !== undefined) return retainingModel({ maxAgeMs: tuning.retainedMs });
  return tuning.retainedEvents === 0 ? customerModel : retainingModel({ maxCount: tuning.retainedEvents });
}

/** The state lists every append, so a lost one is noticed. */
function retainingModel(retain: { maxCount: number } | { maxAgeMs: number }): Model {
  const customer = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: { tags: [] as readonly string[] },
    retain,
    events: {
      tagged: {
        schema: z.strictObject({ tag: z.string() }),
        fold: ({ tags }, { data }) => ({ tags: [...tags, data.tag] }),
      },
    },
  });
  if ('maxCount' in retain) return createModel([customer]);
  // The shortest age in a model sets the pace of the sweep for old events, which must come round within a run.
  // `defineAggregate` would refuse so short an age.
  return createModel([customer, { ...customer, type: 'unused', retain: { maxAgeMs: 1000 } }]);
}

function isSameSet(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((one) => others.includes(one));
}

function seededRandom(prng: Prng): Random {
  return {
    uuid: () => {
      const bytes = new Uint8Array(16);
      for (let at = 0; at < 16; at++) bytes[at] = prng.below(256);
      return bytes;
    },
  };
}
