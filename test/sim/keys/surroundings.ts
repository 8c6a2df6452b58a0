import type { ClientRun } from '../readings/client.js';
import type { SimMachine } from '../sim-machine.js';
import type { KeyCounts } from './counts.js';
import type { Holders, IndexedKey, KeyEvent } from './holders.js';

export interface KeysRun extends ClientRun {
  readonly machines: readonly SimMachine[];
}

/** A write with all its attempts. */
export interface KeyWrite {
  readonly customerId: string;
  readonly events: readonly KeyEvent[];
  /** When the first replica applied it. */
  storedAtMs?: number;
  /** How many of its entries a log has taken, and not answered yet. */
  offeredCount: number;
  /** Called when an owner offers its entry. */
  onOffered?: (() => void) | undefined;
}

export interface Surroundings extends KeysRun {
  readonly customerIds: readonly string[];
  /** All keys that a caller has asked for, the oldest first. */
  readonly keys: IndexedKey[];
  readonly holders: Holders;
  /** By append id, in Latin-1. */
  readonly writes: Map<string, KeyWrite>;
  readonly counts: KeyCounts;
}
