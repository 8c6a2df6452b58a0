import { RingfoldError } from '../../core/errors.js';
import { invalid, shown } from '../check-arguments.js';
import { activeTrace, type CallTrace } from '../tracing/call-trace.js';
import { checkRealTicks } from './fake-timers.js';
import { ON_RETRY, type WatchedOptions } from './watch-retries.js';

/**
 * 24 days. Timers count up to 2 ** 31 ms, and gRPC rounds long deadlines up to whole seconds or minutes. A longer
 * deadline counts as none.
 */
const DEADLINE_MS_MAX = 24 * 24 * 60 * 60 * 1_000;

/** What ends a call from the caller's side. */
export interface CallBounds {
  signal?: AbortSignal;
  /** On the scale of `performance.now()`; Infinity for none. */
  deadlineAtMs: number;
  /** When the application made the call, on the same scale. Absent for the client's own calls. */
  calledAtMs?: number;
  /** Called before the call, or a part of it, is sent again. */
  onRetry?: () => void;
  /** Set if the application has made the call and records traces. */
  trace?: CallTrace;
}

/** @throws INVALID_ARGUMENT, INVALID_CONFIGURATION */
export function callBounds(options: WatchedOptions, defaultDeadlineMs: number): CallBounds {
  const { signal, deadlineMs = defaultDeadlineMs } = options;
  checkRealTicks();
  checkDeadline(deadlineMs);
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    throw invalid(`signal must be an AbortSignal, not ${shown(signal)}`);
  }
  const boundedMs = deadlineMs > DEADLINE_MS_MAX ? Number.POSITIVE_INFINITY : deadlineMs;
  const calledAtMs = performance.now();
  return {
    signal,
    deadlineAtMs: calledAtMs + boundedMs,
    calledAtMs,
    onRetry: options[ON_RETRY],
    trace: activeTrace(),
  };
}

/** @throws INVALID_ARGUMENT unless it is a number above 0 */
export function checkDeadline(deadlineMs: number): void {
  if (!(typeof deadlineMs === 'number' && deadlineMs > 0)) {
    throw invalid(`deadlineMs must be above 0, not ${shown(deadlineMs)}`);
  }
}

export function remainingMs(bounds: CallBounds): number {
  return bounds.deadlineAtMs - performance.now();
}

/** Why the caller's side has ended the call; undefined while it has not. */
export function endOf(bounds: CallBounds): RingfoldError | undefined {
  if (bounds.signal?.aborted === true) {
    return new RingfoldError('CANCELLED', 'the call was cancelled by its signal', {
      cause: bounds.signal.reason,
      // The reason may be the error of another call.
      origin: undefined,
    });
  }
  if (remainingMs(bounds) <= 0) {
    return new RingfoldError('DEADLINE_EXCEEDED', 'no answer before the deadline');
  }
  return undefined;
}
