/** @limit cluster Difference between a node's clock and a majority that agrees. The node uses the majority's time. */
export const CLOCK_TOLERANCE_MS = 60_000;
/**
 * Difference between a node's clock and those of the others. Past this limit, `ringfold status` warns, and names the
 * node.
 */
export const CLOCK_WARNING_MS = 5000;

/** What a node knows about the clocks of the other voters. */
export interface ClockVotes {
  /** How far each clock that was read is ahead of this node's. */
  readonly offsetsMs: readonly number[];
  /** Voters that have not answered. */
  readonly silentCount: number;
}

export interface TimeVerdict {
  /** What the node adds to its own clock. 0 if it follows that clock. */
  readonly correctionMs: number;
  /** How far the node's clock is ahead of the others, as far as the votes prove it. Negative if it is behind. */
  readonly aheadMs: number;
  /** False if silent voters could still form a majority. */
  readonly isFinal: boolean;
}

/**
 * Decides which time a node uses. A majority agrees if its clocks lie within `CLOCK_TOLERANCE_MS`. The node's own clock
 * is one of the votes.
 *
 * @param correctionMs what an earlier majority has made the node add, or 0. Silence does not end a correction, or a wrong
 * node would go back to its clock whenever a peer restarts.
 */
export function agreeOnTime(votes: ClockVotes, correctionMs: number): TimeVerdict {
  const { offsetsMs, silentCount } = votes;
  const sorted = [0, ...offsetsMs].sort((one, other) => one - other);
  const quorum = Math.floor((sorted.length + silentCount) / 2) + 1;
  const hasMajority = sorted.slice(quorum - 1).some((last, at) => last - sorted[at]! <= CLOCK_TOLERANCE_MS);
  const isComplete = silentCount === 0;
  // The median lies within any majority. Of two middle votes, the one that blames this node counts only if none is missing.
  const [nearer, farther] = [sorted[(sorted.length - 1) >> 1]!, sorted[sorted.length >> 1]!].sort(
    (one, other) => Math.abs(one) - Math.abs(other),
  );
  const medianMs = isComplete ? farther! : nearer!;

  if (hasMajority) {
    // A corrected clock must come close before it counts again, or one near the limit would make the time jump to and fro.
    const isOutvoted = Math.abs(medianMs) > (correctionMs === 0 ? CLOCK_TOLERANCE_MS : CLOCK_WARNING_MS);
    return { correctionMs: isOutvoted ? medianMs : 0, aheadMs: 0 - medianMs, isFinal: true };
  }
  const isSupported = offsetsMs.some((offsetMs) => Math.abs(offsetMs - correctionMs) <= CLOCK_TOLERANCE_MS);
  if (Math.abs(correctionMs) > CLOCK_WARNING_MS && (isSupported || !isComplete))
    return { correctionMs, aheadMs: 0 - correctionMs, isFinal: isComplete };
  return { correctionMs: 0, aheadMs: isComplete ? 0 - medianMs : 0, isFinal: isComplete };
}
