import { RingfoldError } from '../../../src/core/errors.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { Violation } from '../checkers/violation.js';
import type { History } from '../history.js';
import { appendOf, foundOf, getOf } from '../ringfold-requests.js';
import { EPOCH_MS } from '../sim-clock.js';
import type { SimMachine } from '../sim-machine.js';
import { PAUSED_PATIENCE_MS, RETRY_MS, Route } from './route.js';
import type { SickCluster } from './sicknesses.js';

/** Once the cluster has had its time to adapt, a call has this long, with all its retries. */
const CALL_MS = 3000;

export interface CallerSurroundings extends SickCluster {
  readonly keys: readonly string[];
  readonly history: History;
}

/** Begins each call at the same node, and requires that it succeeds in time. */
export class Caller {
  readonly #name: string;
  readonly #home: SimMachine;
  readonly #run: CallerSurroundings;
  readonly #random: Prng;
  readonly #adaptedAtMs: number;
  #rounds = 0;

  constructor(home: SimMachine, run: CallerSurroundings, random: Prng, adaptedAtMs: number) {
    this.#name = `caller-${home.name}`;
    this.#home = home;
    this.#run = run;
    this.#random = random;
    this.#adaptedAtMs = adaptedAtMs;
  }

  /** Makes one call of each kind. @throws Violation */
  async callAll(): Promise<void> {
    const id = `${this.#name}-${++this.#rounds}`;
    const { keys } = this.#run;
    await Promise.all([
      this.#append(this.#random.pick(keys), id),
      this.#lookUp(this.#random.pick(keys)),
      this.#find(id),
      this.#report(id),
    ]);
  }

  async #append(key: string, appendId: string): Promise<void> {
    const { history } = this.#run;
    const record = history.append(this.#name, key, appendId);
    const request = appendOf({ key, appendId });
    const { firstRevision } = await this.#inTime('an append', (port) => port.call('append', request));
    history.appended(record, firstRevision);
  }

  async #lookUp(key: string): Promise<void> {
    const { history } = this.#run;
    const record = history.read(this.#name, key);
    const request = getOf({ key, of: 'state', consistency: 'linearizable', sessionToken: '' });
    const found = foundOf(await this.#inTime('a lookup', (port) => port.call('get', request)));
    history.answered(record, found.values, found.length, found.removedLength, found.firstValues);
  }

  async #find(tag: string): Promise<void> {
    const request = { index: 'tag', keys: { equals: tag }, limit: 10, pageToken: '', isDescending: false };
    await this.#inTime('a search', (port) => port.call('find', request));
  }

  async #report(id: string): Promise<void> {
    const asOf = new Date(EPOCH_MS).toISOString();
    const order = { id, placedAt: asOf, totalMinor: 500, currency: 'EUR' };
    const report = { source: 'shop', customerId: `buyer-${id}`, email: `${id}@example.com`, asOf, order };
    await this.#inTime('a report', (port) => port.call('report', { report }));
  }

  /** Gives up on a paused process, also if the pause begins during the call. */
  #unlessPaused<Answer>(machine: SimMachine, call: Promise<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      let cancel = () => {};
      const watch = (pausedMs: number) => {
        if (pausedMs >= PAUSED_PATIENCE_MS) reject(new RingfoldError('UNAVAILABLE', 'the process is paused'));
        else
          cancel = this.#run.network.time.schedule(RETRY_MS, () =>
            watch(machine.isPaused ? pausedMs + RETRY_MS : 0),
          );
      };
      watch(0);
      call.finally(() => cancel()).then(resolve, reject);
    });
  }

  async #inTime<Answer>(what: string, attempt: (port: CallPort) => Promise<Answer>): Promise<Answer> {
    const { network, machines } = this.#run;
    const { time } = network;
    const beganAtMs = time.nowMs;
    const dueAtMs = Math.max(this.#adaptedAtMs, beganAtMs + CALL_MS);
    const route = new Route(this.#home, machines);
    const errors = new Set<string>();
    while (time.nowMs < dueAtMs) {
      const { name } = route.machine;
      const timeoutMs = Math.min(dueAtMs - time.nowMs, CALL_MS);
      try {
        const port = new CallPort(this.#name, { nodeIds: [name], network }, this.#random, [timeoutMs]);
        return await this.#unlessPaused(route.machine, attempt(port));
      } catch (thrown) {
        const { code, message } = route.failed(thrown, what);
        errors.add(`${name}: ${code}, ${message}`);
      }
      await time.sleep(RETRY_MS);
    }
    const failure = `${what} that began at ${this.#home.name} failed for ${Math.round(dueAtMs - beganAtMs)} ms`;
    throw new Violation('calls-succeed', `${failure} (${[...errors].join('; ')})`);
  }
}
