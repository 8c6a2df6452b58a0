/** What the two ways to stop a call have in common. Node.js is reached at run time, because `ringfold/model` imports this. */
import type { RunningScriptOptions } from 'node:vm';
import { LoopError } from '../../core/model/loop-guard.js';

export interface CallTimer {
  /** Runs one call. @throws Overrun */
  run<Result>(work: () => Result, cpuMsMax: number): Result;
  /** Runs work that cannot be repeated, so any interruption ends it. @throws Overrun */
  runOnce<Result>(work: () => Result, cpuMsMax: number): Result | typeof INTERRUPTED;
  /** Runs `work` with its calls, if that goes without an interruption. @throws Overrun for the call in progress */
  tryBatch<Result>(work: () => Result): Result | typeof INTERRUPTED;
  /** Runs one call of a batch. */
  runInBatch<Result>(work: () => Result, cpuMsMax: number): Result;
}

export const INTERRUPTED = Symbol('interrupted');

/** A call that uses no CPU time, because it waits, is stopped after this multiple of its time. */
export const WAITING_FACTOR = 5;

/**
 * @limit model Memory that one call of a model's function can fill, or a quarter of the heap limit if that is less. It
 * is stopped, and fails as if it had thrown.
 */
const CALL_BYTES_MAX = 512 * 1024 * 1024;

export function callBytesMax(): number {
  const heapBytes = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit;
  return Math.min(CALL_BYTES_MAX, heapBytes / 4);
}

/** Returns a function that gives the CPU time since now. The process's time includes other threads, so the clock caps it. */
export function cpuStopwatch(): () => number {
  const cpuBefore = process.cpuUsage();
  const beforeSeconds = process.uptime();
  return () => {
    const { user, system } = process.cpuUsage(cpuBefore);
    return Math.min((user + system) / 1000, (process.uptime() - beforeSeconds) * 1000);
  };
}

/** A call has passed one of its bounds. */
export class Overrun extends LoopError {
  readonly bound: 'time' | 'memory';

  constructor(bound: 'time' | 'memory', cpuMsMax: number) {
    super(
      bound === 'time'
        ? `it did not return within ${cpuMsMax / 1000} s, and was stopped`
        : `it filled ${Math.round(callBytesMax() / 2 ** 20)} MiB without returning, and was stopped`,
    );
    this.bound = bound;
  }
}

/** Runs work so that V8 can terminate it. Returns true if the outcome must not count, although the work may have ended. */
export type Entrance = (work: () => void) => boolean;

export function runInterruptibly<Result>(work: () => Result, enter: Entrance): Result | typeof INTERRUPTED {
  let result: Result | typeof INTERRUPTED = INTERRUPTED;
  let failure: { thrown: unknown } | undefined;
  const isDiscarded = enter(() => {
    try {
      result = work();
    } catch (thrown) {
      failure = { thrown };
    }
  });
  if (isDiscarded) return INTERRUPTED;
  if (failure !== undefined) throw failure.thrown;
  return result;
}

let runScript: ((work: () => void, options: RunningScriptOptions) => void) | undefined;

/** Enters a script, where `vm` turns V8's termination into an error. */
export function scriptEntrance(options: RunningScriptOptions): Entrance {
  return (work) => {
    runScript ??= compileScript();
    try {
      runScript(work, options);
      return false;
    } catch (thrown) {
      const { code } = Object(thrown);
      // A timeout can fire after the work has ended, and its outcome then counts. A signal must always be reported.
      if (code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false;
      if (code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED') return true;
      throw thrown;
    }
  };
}

/** The script has a context of its own, so it needs no global, which a test runner's sandbox would hide from it. */
function compileScript(): NonNullable<typeof runScript> {
  const vm = process.getBuiltinModule('node:vm');
  const context = vm.createContext();
  const setWork: (work?: () => void) => void = vm.runInContext(
    'let work; (next) => { work = next; }',
    context,
  );
  const script = new vm.Script('work()');
  return (work, options) => {
    setWork(work);
    try {
      script.runInContext(context, options);
    } finally {
      setWork();
    }
  };
}
