import type { RowKind } from '../../../src/partition/rows/keys.js';
import type { WorldName } from '../../sim/named-worlds.js';
import { insertAfter, type Mutant, type Patch } from '../mutant.js';

/**
 * A bug of a kind that replicated stores have shipped with. The simulator must find each one.
 *
 * The following bugs are not planted, because a second defence hides them or the simulator is too mild to show
 * them: replaced entries stay on disk; a learner counts for a majority; a replica confirms leaders of any term; a read
 * joins a round that has already begun; decisions rest on rows of a failed batch; a slot is cleared after it was
 * switched on.
 */
export interface PlantedBug extends Mutant {
  /** One of these checkers must report it. */
  readonly caughtBy: readonly string[];
  /** For a bug that takes too long to show under the faults that seeds draw. */
  readonly world?: WorldName;
  /** The hunt begins at this seed, which has shown a rare bug before. If it no longer does, the hunt goes on. */
  readonly firstSeed?: number;
}

export function leftOutOfSnapshots(kind: RowKind): Patch {
  const file = 'src/engines/raft/replica/snapshot-rows.ts';
  return insertAfter(file, "kindsWhere('snapshot', 'sent')", `.filter((kind) => kind !== '${kind}')`);
}

/** An expression that gives another append id each time. */
export const NEW_APPEND_ID =
  "Buffer.from(String((globalThis.plantedIds = (globalThis.plantedIds ?? 0) + 1)).padStart(32, '0'), 'hex')";

/** Returns a statement that moves the variable `cursor` if it points into the log, past its beginning. */
export function shiftCursor(offset: number): string {
  return `if (cursor.scan === undefined && cursor.fromIndex > 0)
    cursor = { ...cursor, fromIndex: cursor.fromIndex + ${offset} };`;
}
