import type { ClockOffset } from '../core/clock-offset.js';
import type { Clock } from './clock.js';

/** The clock of a node in a cluster. Its `nowMs` is the majority's time if that contradicts the machine's clock. */
export interface ClusterTime extends Clock {
  /** The node has just started, and other nodes may yet contradict its clock. It must not date or expire anything. */
  readonly isStarting: boolean;
  /** Runs `task` once the node knows its cluster and its wait is over, or when it closes. Tasks run in their order. */
  afterStart(task: () => void): void;
  readonly offset: ClockOffset;
}
