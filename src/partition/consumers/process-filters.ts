/**
 * A consumer claims every event that one of its processes has asked for, and each delivery goes to a process that asks
 * for it. A claim is stored, and outlives its process: a node cannot tell a program that is down from one that is
 * retired. So such events wait, until the process returns or an operator narrows the consumer to its running processes.
 *
 * The filter changes in place, so the consumer keeps its timers. Starting again from the saved position would repeat
 * the events under way.
 */
import type { ConsumerSettings } from '../../core/consumers.js';

/** The events and refusals that a process asks for. */
export type Interest = Omit<ConsumerSettings, 'name'>;

/** The filter of one or more running processes. */
export interface ProcessFilter extends Interest {
  /** When the first of these processes started, by this node's wall clock. */
  readonly beganAtMs: number;
}

/** What the running processes of a consumer ask for. During a deployment, old and new processes may differ. */
export interface Demand {
  /** The filters of the running processes. Empty if no process runs. */
  readonly filters: readonly ProcessFilter[];
}

export const NO_DEMAND: Demand = { filters: [] };
