import { FoldGuard } from '../../core/model/fold-guard.js';
import { type CallIdentity, LoopError, type LoopGuard, PostponedCall } from '../../core/model/loop-guard.js';
import { STOPPED, type StepRunner, withStepRunner } from './async-steps.js';
import { type CallTimer, cpuStopwatch, INTERRUPTED, Overrun } from './call-timer.js';
import { isInspectorOpen } from './open-inspector.js';

/** @limit model CPU time for one call of a model's function. It is stopped, and fails as if it had thrown. */
const CALL_CPU_MS_MAX = 2000;
/**
 * @limit model CPU time for a call while its function rests after a loop. It fails with `UNAVAILABLE`, and gets its
 * whole time after the rest, which grows from 4 s to a minute.
 */
const RESTING_CPU_MS_MAX = 125;
const REST_MS_MIN = 4000;
const REST_MS_MAX = 60_000;
/** After this long without a loop, the next rest is the shortest again. */
const CALM_MS = 600_000;
/** Inputs that are remembered for each function. The oldest is forgotten, and would be tried again. */
const INPUTS_MAX = 10_000;
/** States that are remembered for each input. */
const STATES_MAX = 1000;

/** Stands for the reason of a call that was stopped early, and may only be slow. */
const UNDECIDED = '';

/** What is known about a function that has looped. */
interface History {
  restMs: number;
  restUntilMs: number;
  /** Reasons by the digests of input and state. No customer's data is kept, and a redacted event is a new input. */
  readonly stopped: Map<string, Map<string, string>>;
}

/**
 * Stops calls with a timer, and remembers them, so one input stalls a node once. Only a call that has had its whole time
 * counts as a loop. Rests keep many looping inputs from stalling the node one after the other.
 *
 * While the inspector is open, calls run without a timer, so that a breakpoint is met once and may take any time.
 */
export class RememberingGuard implements LoopGuard {
  readonly #timer: CallTimer;
  readonly #hasRests: boolean;
  readonly #nowMs: () => number;
  readonly #onInspector: () => void;
  #wasInspectorOpen = false;
  readonly #histories = new Map<string, History>();
  #isInBatch = false;
  /** Identifies the call in progress. It stays set if a batch is stopped in that call, like the two fields below. */
  #running: (() => CallIdentity) | undefined;
  #isResting = false;
  #secondRunsBefore = 0;

  /**
   * @param options.hasRests false if the process serves nobody, so that every call can have its whole time
   * @param options.onInspector called at the first call after the inspector has opened
   */
  constructor(
    timer: CallTimer,
    { hasRests = true, nowMs = () => process.uptime() * 1000, onInspector = () => {} } = {},
  ) {
    this.#onInspector = onInspector;
    this.#timer = timer;
    this.#hasRests = hasRests;
    this.#nowMs = nowMs;
  }

  call<Result>(work: () => Result, identify: () => CallIdentity): Result {
    if (this.#running !== undefined) return work();
    const history = this.#histories.size === 0 ? undefined : this.#histories.get(functionOf(identify()));
    this.#isResting = this.#rests(history);
    const input = history && this.#checkUnknown(history, identify());
    const cpuMsMax = this.#isResting ? RESTING_CPU_MS_MAX : CALL_CPU_MS_MAX;
    this.#secondRunsBefore = FoldGuard.secondRuns;
    this.#running = identify;
    try {
      return this.#isInBatch ? this.#timer.runInBatch(work, cpuMsMax) : this.#runAlone(work, cpuMsMax);
    } catch (thrown) {
      throw thrown instanceof Overrun ? this.#remember(identify(), thrown, input) : thrown;
    } finally {
      this.#running = undefined;
    }
  }

  callAsync(work: () => unknown, identify: () => CallIdentity): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const runner = this.#stepRunner(identify, reject);
      Promise.resolve(withStepRunner(runner, () => this.call(work, identify))).then(resolve, reject);
    });
  }

  /** The steps within one turn of the event loop share their time, because `for (;;) await null` never ends a turn. */
  #stepRunner(identify: () => CallIdentity, fail: (error: Error) => void): StepRunner {
    let turnMs: number | undefined;
    const runner: StepRunner = (step) => {
      if (this.#running !== undefined) return step();
      if (turnMs === undefined)
        process.getBuiltinModule('node:timers').setImmediate(() => {
          turnMs = undefined;
        });
      turnMs ??= 0;
      this.#isResting = this.#rests(this.#histories.get(functionOf(identify())));
      const cpuMsMax = this.#isResting ? RESTING_CPU_MS_MAX : CALL_CPU_MS_MAX;
      const usedMs = cpuStopwatch();
      this.#running = identify;
      try {
        if (this.#isDebugged()) return withStepRunner(runner, step);
        if (turnMs >= cpuMsMax) throw new Overrun('time', cpuMsMax);
        const result = withStepRunner(runner, () => this.#timer.runOnce(step, cpuMsMax));
        if (result !== INTERRUPTED) return result;
        fail(new PostponedCall(identify().name, 'was interrupted'));
      } catch (thrown) {
        if (!(thrown instanceof Overrun)) throw thrown;
        fail(
          this.#isDebugged()
            ? new PostponedCall(identify().name, 'was interrupted')
            : this.#remember(identify(), thrown),
        );
      } finally {
        this.#running = undefined;
        turnMs += usedMs();
      }
      return STOPPED;
    };
    return runner;
  }

  batch<Result>(work: () => Result): Result {
    if (this.#isInBatch || this.#running !== undefined || this.#isDebugged()) return work();
    this.#isInBatch = true;
    try {
      const result = this.#timer.tryBatch(work);
      if (result !== INTERRUPTED) return result;
    } catch (thrown) {
      const identify = this.#running as (() => CallIdentity) | undefined;
      if (!(thrown instanceof Overrun) || identify === undefined) throw thrown;
      if (!this.#hasReturnedOnce && !this.#isDebugged()) this.#remember(identify(), thrown);
    } finally {
      this.#isInBatch = false;
      this.#running = undefined;
    }
    // Run the calls one by one, so that the looping one fails where its caller can catch that.
    return work();
  }

  #isDebugged(): boolean {
    const isOpen = isInspectorOpen();
    if (isOpen && !this.#wasInspectorOpen) this.#onInspector();
    this.#wasInspectorOpen = isOpen;
    return isOpen;
  }

  #rests(history: History | undefined): boolean {
    return history !== undefined && this.#hasRests && history.restUntilMs > this.#nowMs();
  }

  /** Whether the function has returned in the running call, and was run again to check it. */
  get #hasReturnedOnce(): boolean {
    return FoldGuard.secondRuns !== this.#secondRunsBefore;
  }

  #runAlone<Result>(work: () => Result, cpuMsMax: number): Result {
    if (this.#isDebugged()) return work();
    try {
      return this.#timer.run(work, cpuMsMax);
    } catch (thrown) {
      if (!(thrown instanceof Overrun)) throw thrown;
      // The inspector has opened during the call, so its time may have gone into a pause.
      if (this.#isDebugged()) return work();
      if (!this.#hasReturnedOnce) throw thrown;
      return this.#timer.run(work, 2 * cpuMsMax);
    }
  }

  /** Returns the digest of the input. @throws LoopError, PostponedCall */
  #checkUnknown(history: History, identity: CallIdentity): string {
    const input = digestOf(identity.input);
    const reason = history.stopped.get(input)?.get(digestOf(identity.state));
    if (reason === undefined) return input;
    if (reason !== UNDECIDED) throw new LoopError(reason);
    if (this.#isResting) throw new PostponedCall(identity.name);
    return input;
  }

  /**
   * Returns the error of the call.
   * @param inputBefore the digest from before the call, which may have changed its argument
   */
  #remember(identity: CallIdentity, overrun: Overrun, inputBefore?: string): Error {
    const history = this.#histories.get(functionOf(identity)) ?? {
      restMs: 0,
      restUntilMs: Number.NEGATIVE_INFINITY,
      stopped: new Map(),
    };
    this.#histories.set(functionOf(identity), history);
    const isLoop = !this.#isResting || overrun.bound === 'memory';
    // The memory may have gone into the argument, which would then be too large to encode.
    const input = inputBefore ?? (overrun.bound === 'memory' ? undefined : digestOf(identity.input));
    if (input !== undefined) {
      const states = history.stopped.get(input) ?? new Map<string, string>();
      setBounded(states, digestOf(identity.state), isLoop ? overrun.message : UNDECIDED, STATES_MAX);
      setBounded(history.stopped, input, states, INPUTS_MAX);
      // An input that is not remembered must get its verdict again, so it begins no rest.
      if (isLoop) this.#beginRest(history);
    }
    return isLoop ? overrun : new PostponedCall(identity.name);
  }

  #beginRest(history: History): void {
    const nowMs = this.#nowMs();
    const isCalm = nowMs - history.restUntilMs >= CALM_MS;
    history.restMs = isCalm ? REST_MS_MIN : Math.min(2 * history.restMs, REST_MS_MAX);
    history.restUntilMs = nowMs + history.restMs;
  }
}

function functionOf({ name, event, isShared }: CallIdentity): string {
  return isShared ? name : `${name} ${event}`;
}

function setBounded<Value>(map: Map<string, Value>, key: string, value: Value, sizeMax: number): void {
  map.set(key, value);
  if (map.size > sizeMax) map.delete(map.keys().next().value!);
}

function digestOf(value: unknown): string {
  return process.getBuiltinModule('node:crypto').hash('sha256', JSON.stringify([value]), 'base64');
}
