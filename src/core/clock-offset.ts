import { ageText } from '../lib/time/duration.js';

/** How a node's own clock differs from those of the other nodes. */
export interface ClockOffset {
  /** Negative if the clock is behind. */
  readonly aheadMs: number;
  /** The node uses the majority's time instead of its clock. */
  readonly isOutvoted: boolean;
}

/** @param node such as `this node` */
export function clockOffsetText(node: string, { aheadMs, isOutvoted }: ClockOffset): string {
  // The text rounds down, and a reading may fall a little short of a whole number.
  const offset = `${ageText(Math.abs(aheadMs) + 500)} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  const effect = isOutvoted
    ? "so it uses the majority's time"
    : 'and it dates and expires data by that clock';
  return `the clock of ${node} is ${offset} the others, ${effect}. Synchronise the clocks with NTP`;
}
