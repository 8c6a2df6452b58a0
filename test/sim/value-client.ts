import { RingfoldError } from '../../src/core/errors.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { checkClientError } from './checkers/client-errors.js';
import { Violation } from './checkers/violation.js';
import type { ClientOptions } from './client-options.js';
import { ClientPort, type ClientRequest } from './client-port.js';
import { exponential } from './exponential.js';
import type { Consistency } from './history.js';
import { callThrough } from './outgoing-call.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';
import type { SimFoundValue, SimPut, SimPutDone } from './sim-node.js';
import { SimSession } from './sim-session.js';
import type { PutRecord, ValueHistory } from './value-history.js';

/** Customers that have nothing but values, apart from those of other clients. */
const KEYS = ['v1', 'v2', 'v3'];
const CONSISTENCIES: readonly Consistency[] = ['linearizable', 'linearizable', 'session', 'eventual'];
const THINK_MS_MEAN = 25;
const TIMEOUT_MS = 300;
const PAUSE_MS_MAX = 50;
const TTL_MS_MAX = 400;

interface ValueClientOptions extends Pick<ClientOptions, 'hasLoneReplicas'> {
  /** The lifetime of the values that must outlast the run. 0: they never expire. */
  readonly lastingTtlMs: number;
}

interface Kept {
  readonly put: SimPut;
  readonly record: PutRecord;
}

/**
 * Puts, reads and deletes values, one at a time. A put is tried again, with its id, until it is known what became of it;
 * and some are sent once more when there are newer values by then.
 */
export class SimValueClient {
  readonly name: string;
  private readonly network: SimNetwork;
  private readonly clock: SimClock;
  private readonly nodeIds: readonly string[];
  private readonly random: Prng;
  private readonly history: ValueHistory;
  private readonly options: ValueClientOptions;
  private readonly session = new SimSession();
  private readonly versions = new Map<string, number>();
  private readonly done: Kept[] = [];
  private readonly unknown: Kept[] = [];
  private puts = 0;
  private isStopping = false;
  private isBusy = true;

  constructor(
    name: string,
    nodeIds: readonly string[],
    network: SimNetwork,
    random: Prng,
    history: ValueHistory,
    options: ValueClientOptions,
  ) {
    this.name = name;
    this.network = network;
    this.clock = new SimClock(network.time);
    this.nodeIds = nodeIds;
    this.random = random;
    this.history = history;
    this.options = options;
  }

  get isDone(): boolean {
    return !this.isBusy;
  }

  start(): void {
    this.work().then(
      () => {
        this.isBusy = false;
      },
      (thrown) => this.network.time.fail(thrown),
    );
  }

  /** Begins nothing new: finishes what it has begun, then reads all values once. */
  stop(): void {
    this.isStopping = true;
  }

  private async work(): Promise<void> {
    while (!this.isStopping) {
      await this.network.time.sleep(exponential(this.random, THINK_MS_MEAN));
      await this.doSomething();
    }
    for (const kept of this.unknown.splice(0)) while (!(await this.send(kept))) await this.pause();
    for (const key of KEYS) while (!(await this.read(key, 'linearizable'))) await this.pause();
  }

  private async doSomething(): Promise<void> {
    const { random, done, unknown } = this;
    const key = random.pick(KEYS);
    const dice = random.float();
    if (dice < 0.4) await this.read(key, random.pick(CONSISTENCIES));
    else if (dice < 0.5 && done.length > 0) await this.send(random.pick(done));
    else if (dice < 0.6 && unknown.length > 0) await this.finish(unknown.shift()!);
    else if (dice < 0.65) await this.end(key, random.chance(0.3));
    else await this.finish(this.newPut(key));
  }

  private newPut(key: string): Kept {
    const { random } = this;
    const id = `${this.name}-${++this.puts}`;
    const hasEnd = random.chance(0.2);
    const ttlMs = hasEnd ? random.between(1, TTL_MS_MAX) : this.options.lastingTtlMs;
    const expectedVersion = random.chance(0.15) ? this.versions.get(key) : undefined;
    const record = this.history.put(this.name, key, id, hasEnd);
    return { record, put: { key, id, ttlMs, ...(expectedVersion !== undefined && { expectedVersion }) } };
  }

  /** Until it is known, unless it is put aside. */
  private async finish(kept: Kept): Promise<void> {
    while (!(await this.send(kept))) {
      if (this.isStopping || this.random.chance(0.3)) {
        this.unknown.push(kept);
        return;
      }
      await this.pause();
    }
    if (kept.record.outcome === 'ok') this.done.push(kept);
  }

  /** False when it is not known whether it was done. */
  private async send({ put, record }: Kept): Promise<boolean> {
    const { key, id } = put;
    try {
      const { version, sessionToken } = await this.call<SimPutDone>({ put });
      if (record.outcome === 'ok' && record.version !== version)
        throw new Violation(
          'values-kept',
          `${id} was put at version ${record.version}, and again at ${version}`,
        );
      this.history.isPut(record, version);
      this.session.note(key, sessionToken);
      this.versions.set(key, Math.max(version, this.versions.get(key) ?? 0));
      this.network.trace.tell(this.name, 'put', `${id} of ${key} at version ${version}`);
      return true;
    } catch (thrown) {
      const isConflict = thrown instanceof RingfoldError && thrown.code === 'REVISION_CONFLICT';
      if (!isConflict || put.expectedVersion === undefined) {
        this.checkError(thrown, `puts ${id} of ${key}`);
        return false;
      }
      if (record.outcome === 'ok') throw new Violation('values-kept', `${id} was put, and then refused`);
      // No version comes again.
      this.history.isRefused(record);
      return true;
    }
  }

  /** Once: there is no telling a repeat from a new one. */
  private async end(key: string, isRemoval: boolean): Promise<void> {
    const record = this.history.end(key);
    try {
      const { sessionToken } = await this.call<{ sessionToken: string }>({ endValue: key, isRemoval });
      this.history.isOver(record);
      this.session.note(key, sessionToken);
      this.network.trace.tell(this.name, isRemoval ? 'removed' : 'deleted', key);
    } catch (thrown) {
      this.checkError(thrown, `ends the value of ${key}`);
    }
  }

  private async read(key: string, consistency: Consistency): Promise<boolean> {
    const record = this.history.read(this.name, key, consistency);
    const sessionToken = consistency === 'session' ? this.session.tokenFor(key) : '';
    try {
      const found = await this.call<SimFoundValue>({ valueOf: { key, consistency, sessionToken } });
      if (found.id !== undefined) record.found = { id: found.id, version: found.version! };
      this.history.isOver(record);
      this.session.note(key, found.sessionToken);
      this.network.trace.tell(this.name, 'value', `${found.id} of ${key}, ${consistency}`);
      return true;
    } catch (thrown) {
      this.checkError(thrown, `reads the value of ${key}, ${consistency}`);
      return false;
    }
  }

  private async call<Answer>(request: ClientRequest): Promise<Answer> {
    const { network, clock, name: from } = this;
    const nodeId = ClientPort.nameOf(this.random.pick(this.nodeIds));
    const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
    const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
    const bytes = utf8Bytes(JSON.stringify(request));
    return JSON.parse(utf8Text(await callThrough({ network, from, to, clock }, bytes, { deadlineMs })));
  }

  private checkError(thrown: unknown, request: string): void {
    checkClientError(thrown, `${this.name} ${request}`, this.options);
  }

  private pause(): Promise<void> {
    return this.network.time.sleep(this.random.between(1, PAUSE_MS_MAX));
  }
}
