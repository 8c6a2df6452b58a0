/** Nodes on simulated time that take reports and webhooks, and can be killed between two writes. */
import { askMembers } from '../../../src/cli/status/cluster-status.js';
import type { Finding } from '../../../src/cli/status/finding.js';
import { findingsOf } from '../../../src/cli/status/findings.js';
import type { CallContext } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { CustomerState } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { PersonRequest } from '../../../src/core/shop/people.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { findAll } from '../../../src/features/base/reserved-streams.js';
import { WebhookReceiver } from '../../../src/features/webhooks/webhook-receiver.js';
import { RequestTrace } from '../../../src/lib/async/request-trace.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import { sleep } from '../../../src/ports/clock.js';
import { collect } from '../../support/collect.js';
import { MemoryCluster, type MemoryClusterOptions, type MemoryNode } from '../../support/memory-cluster.js';
import { signed } from '../../support/vendor-deliveries.js';
import type { Hook } from '../webhooks/connected-shop.js';
import { DAY_MS, sum } from './law/sales/history.js';
import type { Input, Webhook } from './law/trial.js';

export type Statement = Extract<Input, { kind: 'webhook' | 'report' }>;
export type Name = PersonRequest['who'];

/** The defaults of a real node. The tests' usual timing would make each simulated second expensive. */
const TIMING = { heartbeatMs: 150, electionTimeoutMs: 600, deriveIntervalMs: 1000 };
const KILLED = new RingfoldError('CLOSED', 'the node was killed');

export class SimulatedShop implements AsyncDisposable {
  readonly cluster: MemoryCluster;
  /** Sees each write that no sender waits for. It can delay or fail the write. */
  beforeJobWrite: ((customerId: string, aggregateType: string, context: CallContext) => unknown) | undefined;
  /** The writes that each doomed call may still make. */
  readonly #writesLeft = new WeakMap<RequestTrace, number>();
  readonly #keyNames = new Set<string>();

  static async start({ settings, ...options }: MemoryClusterOptions): Promise<SimulatedShop> {
    const cluster = await MemoryCluster.start({
      model: builtInModel,
      skewMs: 365 * DAY_MS,
      ...options,
      settings: { ...TIMING, ...settings },
    });
    return new SimulatedShop(cluster);
  }

  private constructor(cluster: MemoryCluster) {
    this.cluster = cluster;
    for (const member of cluster.nodes) this.#watchWrites(member);
  }

  get context(): CallContext {
    return { principal: 'test', deadlineMs: this.cluster.clock.monotonicMs() + 10_000 };
  }

  get node() {
    return this.cluster.running[0]!.node;
  }

  /** A partition without the cluster's own customers, which every node reads now and then. */
  get ordinaryPartition(): number {
    const needed = ['digest-keys', 'write-keys'].map((name) => this.cluster.partitionOf(`$ringfold/${name}`));
    return [0, 1, 2].find((number) => !needed.includes(number))!;
  }

  /** Creates the keys that the webhooks among the statements need. */
  async connect(statements: readonly Statement[]): Promise<void> {
    for (const one of statements) {
      if (one.kind !== 'webhook' || this.#keyNames.has(keyNameOf(one))) continue;
      const name = keyNameOf(one);
      const webhook = { vendor: one.vendor, shop: one.shop };
      await this.node.features.writeKeys.createWriteKey(
        { name, isBrowser: false, key: '', rate: 1e6, webhook },
        this.context,
      );
      this.#keyNames.add(name);
    }
  }

  /**
   * Sends a statement once. Returns its result and warnings, or undefined if it was not acknowledged.
   * @param writesMax after this many writes, the call does nothing more, as if its node had been killed
   */
  async send(
    statement: Statement,
    member = this.cluster.running[0]!,
    writesMax = Infinity,
  ): Promise<string | undefined> {
    const trace = new RequestTrace(this.cluster.clock, undefined);
    this.#writesLeft.set(trace, writesMax);
    const answer = await this.#deliver(statement, member, trace).catch((thrown) => {
      if (thrown !== KILLED && !RingfoldError.from(thrown).retryable) throw thrown;
      return undefined;
    });
    return this.#writesLeft.get(trace)! < 0 ? undefined : answer;
  }

  async crashAndRestart(member: MemoryNode): Promise<void> {
    await this.cluster.crash(member);
    await this.cluster.restart(member);
    this.#watchWrites(member);
  }

  /** Keeps the partition from having a leader, until `rest`. */
  async takeDown(partition: number): Promise<void> {
    this.cluster.network.mutedGroups.add(groupOf(partition));
    await this.cluster.until(() => this.cluster.leaderOf(partition) === undefined, 'the partition is down');
  }

  pass(durationMs: number): Promise<void> {
    return sleep(this.cluster.clock, durationMs);
  }

  /** Ends all outages, and waits until no mark is open. */
  async rest(): Promise<void> {
    this.cluster.network.heal();
    await this.cluster.settled();
    for (let round = 0; (await this.markedIds()).length > 0; round++) {
      if (round === 100)
        throw new Error(`marks stay open at ${await this.markedIds()}: ${await this.findings()}`);
      await this.pass(2000);
    }
  }

  async markedIds(): Promise<string[]> {
    const found = await this.cluster.patiently(() =>
      collect(findAll(this.node.ownCalls, '$marks', {}, this.context)),
    );
    return found.map(({ customerId }) => customerId);
  }

  /** What `ringfold status` says about unfinished sales, or in findings of another kind. */
  async findings(wanted: Finding['kind'] = 'sales_unfinished'): Promise<string[]> {
    const { admin } = this.node;
    const view = await admin.describeCluster();
    const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(this.context, nodeId));
    return findingsOf({ ...view, members }).flatMap(({ kind, message }) => (kind === wanted ? message : []));
  }

  /** Adds up the persons that have one of the names. */
  async sumsOf(...names: readonly Name[]) {
    const { store } = this.node;
    const persons = await Promise.all(
      names.map((who) => store.getPerson({ who, aggregateType: 'customer' }, this.context)),
    );
    const states = new Map(
      persons.flatMap(({ personId, state }) => (state.length > 0 ? [[personId, state]] : [])),
    );
    const spend = [...states.values()].flatMap((state) =>
      Object.values((parseJsonBytes(state) as CustomerState).spend),
    );
    const orders = (await Promise.all([...states.keys()].map((id) => this.ordersOf(id)))).flat();
    return {
      netSalesMinor: sum(orders.map((one) => one.netSalesMinor)),
      paidMinor: sum(spend.map((one) => one.paidMinor)),
      refundedMinor: sum(spend.map((one) => one.refundedMinor)),
    };
  }

  async ordersOf(who: Name) {
    return (await this.node.store.listOrders({ who, limit: 1000, pageToken: '' }, this.context)).orders;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  async #deliver(statement: Statement, { node, logger }: MemoryNode, trace: RequestTrace): Promise<string> {
    if (statement.kind === 'report') {
      const report = JSON.parse(JSON.stringify(statement.report));
      const { status, warnings } = await node.store.report({ report }, { ...this.context, trace });
      return [status, ...warnings.map(({ code }) => code)].join(' ');
    }
    const { vendor, topic, payload, triggeredAtMs = this.cluster.clock.nowMs() } = statement;
    const { headers, body } = signed(vendor, topic, payload, 'secret', triggeredAtMs);
    const keys = node.features.writeKeys;
    const receiver = new WebhookReceiver({
      ...node.features.deliveryParts,
      keys,
      logger,
      secrets: { of: async () => [] },
    });
    // The node itself repeats a webhook of WooCommerce while its connection is open.
    const connection = { destroyed: vendor === 'woocommerce' };
    const key = await keys.findWebhook(keyNameOf(statement));
    return await receiver.store(key!, { headers, body: Buffer.from(body) }, connection, trace);
  }

  #watchWrites({ node: { ownCalls } }: MemoryNode): void {
    const { append, write } = ownCalls;
    const admit = async (context: CallContext, customerId: string, aggregateType: string) => {
      const { trace } = context;
      if (trace === undefined) return await this.beforeJobWrite?.(customerId, aggregateType, context);
      const writesLeft = this.#writesLeft.get(trace) ?? Infinity;
      this.#writesLeft.set(trace, writesLeft - 1);
      if (writesLeft <= 0) throw KILLED;
    };
    const watched: Pick<typeof ownCalls, 'append' | 'write'> = {
      append: (request, context) =>
        admit(context, request.customerId, request.aggregateType).then(() => append(request, context)),
      write: (request, context) => admit(context, request.customerId, '').then(() => write(request, context)),
    };
    Object.assign(ownCalls, watched);
  }
}

export const day = (number: number) => `2025-03-0${number}T10:00:00Z`;

export function hook([vendor, topic, payload]: Hook, changes = {}): Statement {
  return { kind: 'webhook', vendor, topic, payload: { ...payload, ...changes } };
}

export function order(id: string, who: Name, asOfDay: number, more = {}): Statement {
  const buyer = typeof who === 'string' ? { customerId: who } : { email: who.value };
  const order = {
    id,
    currency: 'EUR',
    totalMinor: 4000,
    paidMinor: 4000,
    placedAt: new Date(day(1)),
    ...more,
  };
  return { kind: 'report', report: { source: 'till', ...buyer, asOf: new Date(day(asOfDay)), order } };
}

function keyNameOf({ vendor, shop = 'main' }: Webhook): string {
  return `${vendor}-${shop}`;
}
