import {
  type CallTimer,
  callBytesMax,
  cpuStopwatch,
  INTERRUPTED,
  Overrun,
  runInterruptibly,
  WAITING_FACTOR,
} from './call-timer.js';
import { isInspectorOpen } from './open-inspector.js';
import { timedEntrance } from './timed-evaluation.js';

/** The time of the first attempt. A loop can fill this many bytes in a millisecond, so a small heap shortens it. */
const FIRST_ATTEMPT_MS = 250;
const FILLED_BYTES_PER_MS = 2 * 1024 * 1024;
/** Until an attempt has had the call's whole time, the next one is at most this much longer. */
const ATTEMPT_GROWTH = 4;
/** A timer and the CPU time never agree exactly, so attempts get this much more time than they seem to need. */
const MARGIN = 1.1;

/**
 * Stops calls with a timeout. That works in any process, but costs about 30 µs for each call or batch.
 *
 * A timeout knows neither CPU time nor memory. So a call gets attempts of growing length, and both are measured in
 * between. An attempt during which the machine was frozen has used neither, and is only repeated.
 */
export class Timeouts implements CallTimer {
  readonly #bytesMax = callBytesMax();
  readonly #firstAttemptMs = Math.ceil(Math.min(FIRST_ATTEMPT_MS, this.#bytesMax / FILLED_BYTES_PER_MS));

  static areSupported(): boolean {
    return globalThis.process?.getBuiltinModule?.('node:vm') !== undefined;
  }

  run<Result>(work: () => Result, cpuMsMax: number): Result {
    const waitingMsMax = cpuMsMax * WAITING_FACTOR;
    let timeoutMs = Math.min(this.#firstAttemptMs, cpuMsMax);
    let leastBytes = Number.POSITIVE_INFINITY;
    for (let longestAttempts = 0; longestAttempts < 2;) {
      leastBytes = Math.min(leastBytes, heapBytes());
      const usedMs = cpuStopwatch();
      const result = runInterruptibly(work, timedEntrance(timeoutMs));
      if (result !== INTERRUPTED) return result;
      const cpuMs = Math.min(usedMs(), timeoutMs);
      const filledBytes = Math.max(heapBytes() - leastBytes, 1);
      if (filledBytes >= this.#bytesMax) throw new Overrun('memory', cpuMsMax);
      // Each further attempt would meet a debugger's breakpoint again.
      if (cpuMs >= cpuMsMax || isInspectorOpen()) break;
      if (timeoutMs === waitingMsMax) longestAttempts++;
      const growth = MARGIN * Math.min(ATTEMPT_GROWTH, cpuMsMax / cpuMs, this.#bytesMax / filledBytes);
      timeoutMs = Math.min(timeoutMs * growth, waitingMsMax);
    }
    throw new Overrun('time', cpuMsMax);
  }

  runOnce<Result>(work: () => Result, cpuMsMax: number): Result | typeof INTERRUPTED {
    const usedMs = cpuStopwatch();
    const result = runInterruptibly(work, timedEntrance(cpuMsMax * MARGIN));
    if (result === INTERRUPTED && usedMs() >= cpuMsMax) throw new Overrun('time', cpuMsMax);
    return result;
  }

  tryBatch<Result>(work: () => Result): Result | typeof INTERRUPTED {
    return runInterruptibly(work, timedEntrance(this.#firstAttemptMs));
  }

  runInBatch<Result>(work: () => Result): Result {
    return work();
  }
}

function heapBytes(): number {
  const heap = process.getBuiltinModule('node:v8').getHeapStatistics();
  return heap.used_heap_size + heap.external_memory;
}
