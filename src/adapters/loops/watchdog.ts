/**
 * Stops calls from a second thread, for under a microsecond per call or batch.
 *
 * Calls run in a script with `breakOnSigint`, and write their number to shared memory. The thread measures the CPU time
 * and memory of the call that it sees. Past a bound, it sends SIGINT to the process, and Node.js interrupts the script
 * that was entered last.
 *
 * Node.js would start a thread and install a signal handler for each such script. It does neither while another one
 * runs, so the watchdog's thread stays inside one. That script gets any Ctrl-C between two calls.
 *
 * A listener for SIGINT would replace that handler. So the listeners are set aside. They return at a Ctrl-C, or when a
 * library adds another, and calls then run under timeouts.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import {
  type CallTimer,
  callBytesMax,
  INTERRUPTED,
  Overrun,
  runInterruptibly,
  scriptEntrance,
  WAITING_FACTOR,
} from './call-timer.js';
import { Timeouts } from './timeouts.js';

/** The positions in shared memory. `CALL` holds the number of the running call, or one of the values below. */
const CALL = 0;
const CPU_MS_MAX = 1;
const IS_ACTIVE = 2;
/** Never changes. Threads wait on it to sleep. */
const SLEEP = 3;

const NO_CALL = 0;
const OUT_OF_TIME = -1;
const OUT_OF_MEMORY = -2;
const CALL_NUMBER_MAX = 2 ** 30;

/** A loop fills at most some tens of megabytes between two checks. */
const CHECK_INTERVAL_MS = 25;
/** How long a call that has just returned waits for a signal that is already on its way. */
const SIGNAL_MS_MAX = 10_000;

/** The thread's program. It is a text, so that it needs no file beside the bundle. */
const THREAD = `
  const { parentPort, workerData: { shared, bytesMax } } = require('node:worker_threads');
  const cpuMs = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  };
  const sleep = () => Atomics.wait(shared, ${SLEEP}, 0, ${CHECK_INTERVAL_MS});

  // Returns the bound that the call has passed, or nothing if it has returned.
  function follow(call) {
    let usedMs = 0;
    let waitedMs = 0;
    let leastBytes = process.memoryUsage.rss();
    for (;;) {
      const [cpuBeforeMs, beforeMs] = [cpuMs(), performance.now()];
      sleep();
      if (Atomics.load(shared, ${CALL}) !== call) return undefined;
      // Other threads add to the process's CPU time. A frozen machine adds nothing to it, and one interval to the wait.
      usedMs += Math.min(cpuMs() - cpuBeforeMs, performance.now() - beforeMs);
      waitedMs += ${CHECK_INTERVAL_MS};
      const cpuMsMax = Atomics.load(shared, ${CPU_MS_MAX});
      if (usedMs >= cpuMsMax || waitedMs >= cpuMsMax * ${WAITING_FACTOR}) return ${OUT_OF_TIME};
      const bytes = process.memoryUsage.rss();
      leastBytes = Math.min(leastBytes, bytes);
      if (bytes - leastBytes >= bytesMax) return ${OUT_OF_MEMORY};
    }
  }

  globalThis.watch = () => {
    Atomics.store(shared, ${IS_ACTIVE}, 1);
    parentPort.postMessage('active');
    for (;;) {
      const call = Atomics.load(shared, ${CALL});
      const verdict = call > 0 ? follow(call) : void sleep();
      // If the call has added a listener for the signal, the signal would stop the node instead of the call.
      if (Atomics.load(shared, ${IS_ACTIVE}) === 0) continue;
      if (verdict !== undefined && Atomics.compareExchange(shared, ${CALL}, call, verdict) === call)
        process.kill(process.pid, 'SIGINT');
    }
  };

  parentPort.once('message', () => {
    try {
      require('node:vm').runInThisContext('watch()', { breakOnSigint: true });
    } catch (thrown) {
      Atomics.store(shared, ${IS_ACTIVE}, 0);
      if (thrown.code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw thrown;
      parentPort.postMessage('interrupted');
    }
  });
  parentPort.postMessage('loaded');
`;

const ON_SIGINT = scriptEntrance({ breakOnSigint: true, displayErrors: false });

export class Watchdog implements CallTimer {
  readonly #shared = new Int32Array(new SharedArrayBuffer(4 * Int32Array.BYTES_PER_ELEMENT));
  readonly #timeouts = new Timeouts();
  #listeners: NodeJS.SignalsListener[] = [];
  #callNumber = 0;

  /** A process can have only one. If its thread cannot start, calls run under timeouts. */
  static async start(): Promise<Watchdog> {
    const watchdog = new Watchdog();
    await watchdog.#start().catch(() => watchdog.#retire());
    return watchdog;
  }

  run<Result>(work: () => Result, cpuMsMax: number): Result {
    if (this.#isActive) {
      const result = this.#enter(() => this.#watched(work, cpuMsMax));
      if (result !== INTERRUPTED) return result;
    }
    return this.#timeouts.run(work, cpuMsMax);
  }

  runOnce<Result>(work: () => Result, cpuMsMax: number): Result | typeof INTERRUPTED {
    if (!this.#isActive) return this.#timeouts.runOnce(work, cpuMsMax);
    return this.#enter(() => this.#watched(work, cpuMsMax));
  }

  tryBatch<Result>(work: () => Result): Result | typeof INTERRUPTED {
    return this.#isActive ? this.#enter(work) : this.#timeouts.tryBatch(work);
  }

  runInBatch<Result>(work: () => Result, cpuMsMax: number): Result {
    return this.#isActive ? this.#watched(work, cpuMsMax) : work();
  }

  get #isActive(): boolean {
    return this.#shared[IS_ACTIVE] === 1;
  }

  async #start(): Promise<void> {
    const workerData = { shared: this.#shared, bytesMax: callBytesMax() };
    // Without options and environment, the thread loads none of the process's preloaded modules.
    const thread = new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} });
    await once(thread, 'message');
    this.#listeners = process.rawListeners('SIGINT') as NodeJS.SignalsListener[];
    process.removeAllListeners('SIGINT');
    thread.on('message', (message) => message === 'interrupted' && this.#passOnInterrupt());
    thread.on('error', () => this.#retire());
    thread.postMessage('watch');
    await once(thread, 'message');
    thread.unref();
    process.on('newListener', this.#onNewListener);
    if (process.listenerCount('SIGINT') > 0) this.#retire();
  }

  /** @throws Overrun */
  #enter<Result>(work: () => Result): Result | typeof INTERRUPTED {
    const result = runInterruptibly(work, ON_SIGINT);
    if (result !== INTERRUPTED) return result;
    const verdict = Atomics.exchange(this.#shared, CALL, NO_CALL);
    if (verdict < 0)
      throw new Overrun(verdict === OUT_OF_TIME ? 'time' : 'memory', this.#shared[CPU_MS_MAX]!);
    Atomics.store(this.#shared, IS_ACTIVE, 0);
    setImmediate(() => this.#passOnInterrupt());
    return INTERRUPTED;
  }

  #watched<Result>(work: () => Result, cpuMsMax: number): Result {
    const shared = this.#shared;
    const call = (this.#callNumber % CALL_NUMBER_MAX) + 1;
    this.#callNumber = call;
    // Plain writes cost a fraction of atomic ones, and the thread may see them late.
    shared[CPU_MS_MAX] = cpuMsMax;
    shared[CALL] = call;
    try {
      return work();
    } finally {
      // If the thread has just judged this call, its signal must arrive here. Later it would count as a Ctrl-C.
      // The wait has many parts, so that a frozen machine uses up only one.
      if (Atomics.compareExchange(shared, CALL, call, NO_CALL) !== call)
        for (let waitedMs = 0; waitedMs < SIGNAL_MS_MAX; waitedMs += CHECK_INTERVAL_MS)
          Atomics.wait(shared, SLEEP, 0, CHECK_INTERVAL_MS);
    }
  }

  readonly #onNewListener = (event: string | symbol): void => {
    if (event === 'SIGINT') this.#retire();
  };

  #passOnInterrupt(): void {
    this.#retire();
    process.emit('SIGINT', 'SIGINT');
  }

  /** The thread is left running, because Node.js resets the signal's handler when the thread leaves its script. */
  #retire(): void {
    Atomics.store(this.#shared, IS_ACTIVE, 0);
    process.off('newListener', this.#onNewListener);
    for (const listener of this.#listeners.splice(0)) process.on('SIGINT', listener);
  }
}
