import type { Connection } from './connection.js';

/** A node that owes answers and is silent for this long gets a health check, which even a slow search does not delay. */
export const PROBE_AFTER_MS = 500;
const PATIENCE_MS_MIN = 1_000;
export const PATIENCE_MS_MAX = 4_000;
const FORGIVEN_AFTER_MS = 15_000;

/**
 * Distinguishes a hung node from one that works on a slow call: only the first leaves a health check unanswered. An
 * overloaded node can look hung too, so the patience with a node doubles each time it runs out. Otherwise a call could
 * be moved from one overloaded node to the next until its deadline.
 */
export class HungNodes {
  private readonly patience = new Map<string, { lengthMs: number; untilMs: number }>();

  /** How long the node may be silent. */
  patienceMs({ address }: Connection): number {
    const patience = this.patience.get(address);
    if (patience !== undefined && performance.now() < patience.untilMs) return patience.lengthMs;
    this.patience.delete(address);
    return PATIENCE_MS_MIN;
  }

  isHung(connection: Connection): boolean {
    const patienceMs = this.patienceMs(connection);
    return connection.isDeadFor(patienceMs) && connection.isProbedFor(patienceMs - PROBE_AFTER_MS);
  }

  doublePatience(connection: Connection): void {
    const lengthMs = Math.min(PATIENCE_MS_MAX, 2 * this.patienceMs(connection));
    this.patience.set(connection.address, { lengthMs, untilMs: performance.now() + FORGIVEN_AFTER_MS });
  }
}
