/**
 * Several customers want each address at the same moment, on three node processes that are killed and paused.
 *
 * A fault begins in the middle of the races, and lasts until the other nodes have decided them. So a paused owner wakes
 * up with reservations and requests for addresses that have a holder by then.
 */
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { eachOf } from '../../../bench/peers/peer.js';
import { type Client, connect, RingfoldError } from '../../../src/client/index.js';
import { signal } from '../../engines/raft/faults/fault.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { installedPostgres, PostgresServer } from '../../support/postgres-server.js';
import { seededPrng } from '../../support/seeds.js';
import { patiently } from '../../support/wait-until.js';

const MODEL = fileURLToPath(new URL('../../../bench/unique-model.ts', import.meta.url));
const CALLERS = 64;
const ADDRESSES = 500;
const RIVALS = 4;
const RACES_AT_ONCE = CALLERS / RIVALS;
const FAULTS = ['pause', 'kill', 'pause', 'kill', 'pause'] as const;
/** Each fault has one heat in which it begins, and one in which its node returns. */
const RACES_PER_HEAT = ADDRESSES / (2 * FAULTS.length);
/** Each signal meets at least this many races without an answer. */
const UNDECIDED_MIN = RACES_AT_ONCE / 2;
const aggregate = 'account';
const programs = installedPostgres();

const TITLE = `${CALLERS} callers race for ${ADDRESSES} addresses under kills and pauses, and each gets one holder`;

it(TITLE, () => raceUnderFaults([]));

it.skipIf(programs === undefined)(`${TITLE}, on PostgreSQL`, async () => {
  const server = await PostgresServer.start(programs!);
  onTestFinished(() => server.stop());
  await raceUnderFaults(['--postgres', server.url]);
});

async function raceUnderFaults(args: readonly string[]): Promise<void> {
  const cluster = await LocalCluster.start(3, { args: ['--model', MODEL, ...args] });
  await using open = new AsyncDisposableStack();
  const addresses = cluster.nodes.map(({ process }) => process.address);
  // Each rival has its own connections, so that no client puts them in order.
  const clients = Array.from({ length: RIVALS }, () => open.use(connect({ addresses })));
  const races = new Races(clients);
  const startedAtMs = performance.now();
  for (const fault of FAULTS) {
    const victim = await cluster.busiest();
    if (fault === 'kill') {
      await races.heat(() => victim.kill('SIGKILL'));
      await victim.restart();
      await races.heat();
    } else {
      await races.heat(() => signal([victim], 'SIGSTOP'));
      await races.heat(() => signal([victim], 'SIGCONT'));
    }
    await cluster.settled();
  }
  const seconds = (performance.now() - startedAtMs) / 1000;
  expect(cluster.running).toHaveLength(3);

  const { all, undecidedAtSignals } = races;
  const stored = await storedHolders(clients[0]!, all);
  const indexed = await patiently(() => clients[0]!.find('login', {}).toArray());
  const indexedByKey = Map.groupBy(indexed, ({ key }) => key);
  expect(all).toHaveLength(ADDRESSES);
  expect(indexed).toHaveLength(ADDRESSES);
  for (const { email, attempts } of all) {
    expect(stored.get(email), `the streams with ${email}`).toHaveLength(1);
    const holder = stored.get(email)![0]!;
    const taken = { code: 'KEY_TAKEN', details: { index: 'login', key: JSON.stringify(email), holder } };
    expect(attempts, email).toMatchObject(
      attempts.map(({ customerId }) => ({ outcome: customerId === holder ? 'stored' : taken })),
    );
    expect(indexedByKey.get(email), email).toMatchObject([{ customerId: holder }]);
    const lastSentAtMs = Math.max(...attempts.map(({ sentAtMs }) => sentAtMs));
    for (const { answeredAtMs } of attempts) expect(answeredAtMs, email).toBeGreaterThan(lastSentAtMs);
  }
  // If the nodes had met the rivals one by one, the first to be sent would always win.
  const wins = clients.map(
    (_, at) => all.filter(({ attempts }) => attempts[at]!.outcome === 'stored').length,
  );
  expect(wins).not.toContain(0);
  expect(undecidedAtSignals).toHaveLength(FAULTS.length + FAULTS.filter((fault) => fault === 'pause').length);
  expect(Math.min(...undecidedAtSignals)).toBeGreaterThanOrEqual(UNDECIDED_MIN);

  const attempts = all.flatMap((race) => race.attempts);
  const slowestMs = Math.max(...attempts.map(({ sentAtMs, answeredAtMs }) => answeredAtMs! - sentAtMs));
  console.log(
    `${ADDRESSES} holders and ${attempts.length - ADDRESSES} times KEY_TAKEN in ${seconds.toFixed(1)} s; ` +
      `wins by order of sending: ${wins.join(', ')}; undecided races at the signals: ${undecidedAtSignals.join(', ')}; ` +
      `slowest call: ${Math.round(slowestMs)} ms`,
  );
}

interface Attempt {
  readonly customerId: string;
  readonly sentAtMs: number;
  answeredAtMs?: number;
  outcome?: 'stored' | RingfoldError;
}

interface Race {
  readonly email: string;
  readonly attempts: Attempt[];
}

class Races {
  readonly all: Race[] = [];
  /** For each signal to a node, the number of races that had begun and had no answer yet. */
  readonly undecidedAtSignals: number[] = [];
  readonly #clients: readonly Client[];
  readonly #undecided = new Set<Race>();
  readonly #random = seededPrng(1);

  constructor(clients: readonly Client[]) {
    this.#clients = clients;
  }

  /** Runs the next races until every rival has an answer. @param strike is called in their midst */
  async heat(strike?: () => unknown): Promise<void> {
    // Answers come in bursts, so a later moment might fall between two waves of races.
    let decisionsLeft = this.#random.between(1, RACES_AT_ONCE - UNDECIDED_MIN);
    await eachOf(RACES_PER_HEAT, RACES_AT_ONCE, async () => {
      const race: Race = { email: `person-${this.all.length}@example.com`, attempts: [] };
      this.all.push(race);
      this.#undecided.add(race);
      const rival = async (client: Client) => {
        await this.#register(client, race);
        if (!this.#undecided.delete(race) || --decisionsLeft !== 0 || strike === undefined) return;
        this.undecidedAtSignals.push(this.#undecided.size);
        await strike();
      };
      await Promise.all(this.#clients.map(rival));
    });
  }

  async #register(client: Client, { email, attempts }: Race): Promise<void> {
    const customerId = this.#random.bytes(8).toHex();
    const attempt: Attempt = { customerId, sentAtMs: performance.now() };
    attempts.push(attempt);
    const options = { aggregate, appendId: `registration of ${customerId}` };
    const append = () => client.append(customerId, { type: 'registered', data: { email } }, options);
    attempt.outcome = await patiently(append).then(() => 'stored' as const, RingfoldError.from);
    attempt.answeredAtMs = performance.now();
  }
}

/** Reads every rival's stream, and returns a customer for each event with an address. */
async function storedHolders(client: Client, races: readonly Race[]): Promise<Map<string, string[]>> {
  const holders = new Map(races.map(({ email }) => [email, [] as string[]]));
  const attempts = races.flatMap((race) => race.attempts);
  await eachOf(attempts.length, CALLERS, async (at) => {
    const { customerId } = attempts[at]!;
    const events = await patiently(() => Array.fromAsync(client.read(customerId, { aggregate })));
    for (const { data } of events) holders.get((data as { email: string }).email)!.push(customerId);
  });
  return holders;
}
