/**
 * The billing example and a unique index, on three node processes under load. Each fault lasts for a number of calls,
 * so a slow machine only makes the test longer. The seed decides the calls and the faults, but not how they interleave.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { ROOT } from '../docs/markdown.js';
import { signal } from '../engines/raft/faults/fault.js';
import { LocalCluster, type LocalNode } from '../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { runRingfold, succeed } from '../support/ringfold-process.js';
import { seededPrng } from '../support/seeds.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { times } from '../support/thorough.js';
import { waitUntil } from '../support/wait-until.js';
import {
  expectDerivedFrom,
  ledgerViolations,
  type Moment,
  missingInvoices,
  readStore,
  type Store,
} from './billing-audit.js';
import { BillingLoad, type Customer } from './billing-load.js';

const MODELS = ['examples/billing/model.ts', 'bench/unique-model.ts'];
const MODEL_ARGS = MODELS.flatMap((file) => ['--model', join(ROOT, file)]);
const RENEWALS = `
  import { connect } from 'ringfold';
  import { renewSubscriptions } from './examples/billing/renewals.ts';
  await renewSubscriptions(connect({ addresses: process.argv.slice(1) })).closed;`;
const EXPECTED_WARNINGS = ['HANDLER_FAILED', 'NO_NODE'].map((name) => `--disable-warning=RINGFOLD_${name}`);
const ROUNDS = times(1, 4);
const PARTITIONS = 4;
const CLIENTS = 4;
const WRITES_PER_STEP = times(40, 200);
const CALLS_PER_OUTAGE = 32;
const TIMEOUT_MS = 1_200_000;
const TITLE = 'billing agrees with the ledger of its callers after kills, pauses, removals, a restore';
const programs = installedPostgres();

it(`${TITLE} and a split`, () => billUnderFaults(), TIMEOUT_MS);

it.skipIf(programs === undefined)(
  `${TITLE} and a crash of PostgreSQL`,
  async () => {
    const server = await PostgresServer.start(programs!);
    onTestFinished(() => server.stop());
    await billUnderFaults(server);
  },
  TIMEOUT_MS,
);

/** @param database undefined for the embedded engine */
async function billUnderFaults(database?: PostgresServer): Promise<void> {
  const argsFor = (schema: string) =>
    database ? [...MODEL_ARGS, '--postgres', database.url, '--postgres-schema', schema] : MODEL_ARGS;
  const cluster = await LocalCluster.start(3, { partitionCount: PARTITIONS, args: argsFor('billing') });
  await using open = new AsyncDisposableStack();
  const clients = Array.from({ length: CLIENTS }, () =>
    open.use(connect({ addresses: addressesOf(cluster) })),
  );
  const load = new BillingLoad(clients);
  const { ledger, outcomes } = load;
  open.defer(() => load.stop());
  const faults = new Faults(cluster, load, seededPrng(2), database);
  const directory = join(await temporaryDirectory(), 'backup');

  for (let round = 0; round < ROUNDS; round++) await faults.injectEach();
  const backedUp = await backUp(cluster, directory);
  await faults.kill(1);
  await load.stop();
  await cluster.settled();
  expect(cluster.running).toHaveLength(3);

  const nowMs = performance.now();
  const store = await audit(clients[0]!, ledger, { fromMs: nowMs, toMs: nowMs });
  const emails = [...store.values()].flatMap(({ account }) => account.at(-1)?.data.email ?? []);
  expect(emails).toEqual([...new Set(emails)]);
  for (const { client } of cluster.nodes)
    await expect.poll(() => readStore(client, ledger, { consistency: 'eventual' })).toEqual(store);
  const removed = ledger.filter(({ removal }) => removal !== undefined);
  expect(removed).not.toEqual([]);
  expect([...outcomes.keys()]).toEqual(
    expect.arrayContaining(['RULE_REFUSED', 'REVISION_CONFLICT', 'KEY_TAKEN']),
  );
  expect([...outcomes.keys()]).not.toContain('INTERNAL');
  await cluster.killAll();

  const copy = await LocalCluster.start(1, { partitionCount: PARTITIONS - 1, args: argsFor('restored') });
  const { client, process: copyProcess } = copy.nodes[0]!;
  await succeed(['restore', directory, '--address', copyProcess.address]);
  startRenewals(copy);
  for (const [customer, restored] of await audit(client, ledger, backedUp)) {
    if (customer.removal !== undefined) continue;
    const { subscription, account } = store.get(customer)!;
    expect(restored.subscription).toEqual(subscription.slice(0, restored.subscription.length));
    expect(restored.account).toEqual(account.slice(0, restored.account.length));
  }
  console.log(summaryOf(store, outcomes));
}

/** Returns the store's events once the renewals have caught up. */
async function audit(client: Client, ledger: readonly Customer[], moment: Moment): Promise<Store> {
  let store: Store = new Map();
  const isInvoiced = async () => {
    store = await readStore(client, ledger);
    expect(ledgerViolations(store, moment)).toEqual([]);
    return missingInvoices(store).length === 0;
  };
  await waitUntil(isInvoiced, () => `the invoices of ${missingInvoices(store).join(', ')}`);
  await expectDerivedFrom(store, client);
  return store;
}

/** A change of leader can fail a backup, and a busy machine causes those. */
async function backUp(cluster: LocalCluster, directory: string): Promise<Moment> {
  let [fromMs, reason] = [0, ''];
  const isBackedUp = async () => {
    fromMs = performance.now();
    const { exitCode, stderr } = await runRingfold(
      'backup',
      directory,
      '--control',
      cluster.nodes[0]!.process.controlAddress,
    );
    reason = stderr;
    return exitCode === 0;
  };
  await waitUntil(isBackedUp, () => `a backup (${reason})`);
  return { fromMs, toMs: performance.now() };
}

class Faults {
  readonly #cluster: LocalCluster;
  readonly #load: BillingLoad;
  readonly #random: Prng;
  readonly #database: PostgresServer | undefined;
  #renewals: ChildProcess;

  constructor(cluster: LocalCluster, load: BillingLoad, random: Prng, database: PostgresServer | undefined) {
    this.#cluster = cluster;
    this.#load = load;
    this.#random = random;
    this.#database = database;
    this.#renewals = startRenewals(cluster);
  }

  async injectEach(): Promise<void> {
    await this.#served();
    const faults = [
      ...[1, 1, 2].map((count) => () => this.#pause(count)),
      ...[1, 3].map((count) => () => this.kill(count)),
      // Nodes on PostgreSQL refuse a split.
      () => (this.#database ? this.#crash(this.#database) : Promise.all([this.#split(), this.kill(1)])),
      () => this.#killRenewals(),
    ];
    for (const inject of this.#random.shuffled(faults)) await inject();
  }

  async kill(count: number): Promise<void> {
    const victims = this.#victims(count);
    await Promise.all(victims.map((node) => node.kill('SIGKILL')));
    await this.#without(victims);
    await Promise.all(victims.map((node) => node.restart()));
    await this.#served();
  }

  async #pause(count: number): Promise<void> {
    const victims = this.#victims(count);
    signal(victims, 'SIGSTOP');
    await this.#without(victims);
    signal(victims, 'SIGCONT');
    await this.#served();
  }

  async #crash(database: PostgresServer): Promise<void> {
    await database.halt();
    await this.#load.ended(CALLS_PER_OUTAGE);
    await database.resume();
    await this.#served();
  }

  async #killRenewals(): Promise<void> {
    expect(this.#renewals.kill('SIGKILL'), 'the renewals were running').toBe(true);
    this.#renewals = startRenewals(this.#cluster);
    await this.#served();
  }

  /** Asks until it is done, because the node that has agreed may die before it says so. */
  async #split(): Promise<void> {
    const atHash = this.#random.between(1, 2 ** 32 - 1);
    let reason: unknown;
    const isSplit = async () => {
      const { admin } = this.#cluster.running[0]!;
      const { partitions } = await admin.listPartitions();
      const { partition, start } = partitions.find(({ start, end }) => start <= atHash && atHash < end)!;
      if (start < atHash) await admin.splitPartition({ partition, atHash });
      return start === atHash;
    };
    const failed = (thrown: unknown) => {
      reason = thrown;
      return false;
    };
    await waitUntil(
      () => isSplit().catch(failed),
      () => `a split at hash ${atHash} (${reason})`,
    );
  }

  #victims(count: number): LocalNode[] {
    return this.#random.shuffled(this.#cluster.nodes).slice(0, count);
  }

  /** Writes go on without one node. Without more, they may only fail. */
  #without(victims: readonly LocalNode[]): Promise<void> {
    return victims.length === 1 ? this.#served() : this.#load.ended(CALLS_PER_OUTAGE);
  }

  #served(): Promise<void> {
    return this.#load.ended(WRITES_PER_STEP, 'acknowledged');
  }
}

function addressesOf({ nodes }: LocalCluster): string[] {
  return nodes.map(({ process }) => process.address);
}

function startRenewals(cluster: LocalCluster): ChildProcess {
  const args = [...EXPECTED_WARNINGS, '--input-type=module', '--eval', RENEWALS, ...addressesOf(cluster)];
  const program = spawn(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] });
  onTestFinished(() => void program.kill('SIGKILL'));
  return program;
}

function summaryOf(store: Store, outcomes: ReadonlyMap<string, number>): string {
  const events = [...store.values()].flatMap((streams) => Object.values(streams).flat());
  const storedIds = new Set(events.map(({ appendId }) => appendId));
  const kept = [...store.keys()].filter(({ removal }) => removal === undefined);
  const unknown = kept
    .flatMap(({ writes }) => writes)
    .filter(({ revisions, refusal }) => !revisions && !refusal);
  return (
    `calls: ${JSON.stringify(Object.fromEntries(outcomes))}; ` +
    `${unknown.filter(({ appendId }) => storedIds.has(appendId)).length} of ${unknown.length} unknown writes stored; ` +
    `${events.filter(({ metadata }) => metadata.causedBy).length} renewals; ` +
    `${store.size - kept.length} of ${store.size} customers removed`
  );
}
