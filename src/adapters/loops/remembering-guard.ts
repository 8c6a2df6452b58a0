import { type CallIdentity, LoopError, type LoopGuard } from '../../core/model/loop-guard.js';
import { type CallTimer, INTERRUPTED, Overrun } from './call-timer.js';

/**
 * @limit model CPU time for one call of a model's function. It is stopped, and fails as if it had thrown. Each loop
 * halves the time of that function, down to 125 ms, until it has not looped for ten minutes.
 */
const CALL_CPU_MS_MAX = 4000;
const HALVINGS_MAX = 5;
const HALVED_MS = 600_000;
/** Looping inputs that are remembered for each function. The oldest is forgotten, and would be tried again. */
const INPUTS_MAX = 10_000;
/** States that are remembered for each input. */
const STATES_MAX = 1000;

interface KnownLoop {
  readonly reason: string;
  /** A call that had less than the whole time may only be slow, so it gets another chance. */
  readonly untilMs: number;
}

/** What is known about a function that has looped. */
interface History {
  halvings: number;
  halvedUntilMs: number;
  /** By the digests of input and state. No customer's data is kept, and a redacted event is a new input. */
  readonly loops: Map<string, Map<string, KnownLoop>>;
}

/** Stops calls with a timer, and remembers them. So one input stalls a node once, and many inputs stall it briefly. */
export class RememberingGuard implements LoopGuard {
  readonly #timer: CallTimer;
  readonly #cpuMsMax: number;
  readonly #nowMs: () => number;
  readonly #histories = new Map<string, History>();
  #isInBatch = false;
  /** Identifies the call in progress. It stays set if a batch is stopped in that call. */
  #running: (() => CallIdentity) | undefined;

  constructor(timer: CallTimer, { cpuMsMax = CALL_CPU_MS_MAX, nowMs = () => process.uptime() * 1000 } = {}) {
    this.#cpuMsMax = cpuMsMax;
    this.#timer = timer;
    this.#nowMs = nowMs;
  }

  call<Result>(work: () => Result, identify: () => CallIdentity): Result {
    if (this.#running !== undefined) return work();
    const history = this.#histories.size === 0 ? undefined : this.#histories.get(functionOf(identify()));
    const input = history && this.#checkUnknown(history, identify());
    const cpuMsMax = history === undefined ? this.#cpuMsMax : this.#cpuMsMax / 2 ** this.#halvingsOf(history);
    this.#running = identify;
    try {
      return this.#isInBatch ? this.#timer.runInBatch(work, cpuMsMax) : this.#timer.run(work, cpuMsMax);
    } catch (thrown) {
      if (thrown instanceof Overrun) this.#remember(identify(), thrown, input);
      throw thrown;
    } finally {
      this.#running = undefined;
    }
  }

  batch<Result>(work: () => Result): Result {
    if (this.#isInBatch || this.#running !== undefined) return work();
    this.#isInBatch = true;
    try {
      const result = this.#timer.tryBatch(work);
      if (result !== INTERRUPTED) return result;
    } catch (thrown) {
      const identify = this.#running as (() => CallIdentity) | undefined;
      if (!(thrown instanceof Overrun) || identify === undefined) throw thrown;
      this.#remember(identify(), thrown);
    } finally {
      this.#isInBatch = false;
      this.#running = undefined;
    }
    // Run the calls one by one, so that the looping one fails where its caller can catch that.
    return work();
  }

  /** Returns the digest of the input. @throws LoopError */
  #checkUnknown({ loops }: History, identity: CallIdentity): string {
    const input = digestOf(identity.input);
    const known = loops.get(input)?.get(digestOf(identity.state));
    if (known !== undefined && known.untilMs > this.#nowMs()) throw new LoopError(known.reason);
    return input;
  }

  #halvingsOf({ halvings, halvedUntilMs }: History): number {
    return halvedUntilMs > this.#nowMs() ? halvings : 0;
  }

  /** @param inputBefore the digest from before the call, which may have changed its argument */
  #remember(identity: CallIdentity, overrun: Overrun, inputBefore?: string): void {
    const history = this.#histories.get(functionOf(identity)) ?? {
      halvings: 0,
      halvedUntilMs: 0,
      loops: new Map(),
    };
    this.#histories.set(functionOf(identity), history);
    const halvings = this.#halvingsOf(history);
    history.halvings = Math.min(halvings + 1, HALVINGS_MAX);
    history.halvedUntilMs = this.#nowMs() + HALVED_MS;
    // The memory may have gone into the argument, which would then be too large to encode.
    const input = inputBefore ?? (overrun.bound === 'memory' ? undefined : digestOf(identity.input));
    if (input === undefined) return;
    const isCertain = halvings === 0 || overrun.bound === 'memory';
    const untilMs = isCertain ? Number.POSITIVE_INFINITY : history.halvedUntilMs;
    const states = history.loops.get(input) ?? new Map<string, KnownLoop>();
    setBounded(states, digestOf(identity.state), { reason: overrun.message, untilMs }, STATES_MAX);
    setBounded(history.loops, input, states, INPUTS_MAX);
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
