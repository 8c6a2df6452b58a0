import type { LoggedEntry } from '../../ports/entry-log.js';
import type { EntryChange } from './log-record.js';

interface SlotEntries {
  /** The entries in index order, without gaps. */
  readonly entries: LoggedEntry[];
  releasedTo: number;
}

/** The entries of each slot that the log must not lose when it reuses a segment. */
export class UnreleasedEntries {
  readonly #slots = new Map<number, SlotEntries>();

  get slots(): Iterable<number> {
    return this.#slots.keys();
  }

  of(slot: number): readonly LoggedEntry[] {
    return this.#slots.get(slot)?.entries.slice() ?? [];
  }

  /** Applies a change that has become durable. */
  apply(change: EntryChange): void {
    this.replay(change);
    if (change.kind === 'release') this.#dropReleased(change.slot);
  }

  /** Like `apply`, but released entries stay for now. After a start, a lagging follower may need them. */
  replay(change: EntryChange): void {
    let kept = this.#slots.get(change.slot);
    if (change.kind === 'release') {
      if (change.index === Number.POSITIVE_INFINITY) this.#slots.delete(change.slot);
      else if (kept !== undefined) kept.releasedTo = Math.max(kept.releasedTo, change.index);
      return;
    }
    if (kept === undefined) {
      kept = { entries: [], releasedTo: 0 };
      this.#slots.set(change.slot, kept);
    }
    const { entries } = kept;
    const keptCount = change.firstIndex - (entries[0]?.index ?? change.firstIndex);
    // After a gap, drop the earlier entries, which are all applied. A gap arises because a sole voter logs no entries.
    entries.length = keptCount > entries.length ? 0 : Math.max(0, keptCount);
    for (const entry of change.entries) entries.push(entry);
    kept.releasedTo = Math.min(kept.releasedTo, change.firstIndex - 1);
  }

  /** Returns the changes that write all unreleased entries again, and drops the others. */
  carryOver(): EntryChange[] {
    for (const slot of this.#slots.keys()) this.#dropReleased(slot);
    return [...this.#slots].map(([slot, { entries }]) => ({
      kind: 'append',
      slot,
      firstIndex: entries[0]!.index,
      entries,
    }));
  }

  #dropReleased(slot: number): void {
    const kept = this.#slots.get(slot);
    if (kept === undefined) return;
    const { entries, releasedTo } = kept;
    if (entries.length === 0 || entries.at(-1)!.index <= releasedTo) this.#slots.delete(slot);
    else entries.splice(0, releasedTo + 1 - entries[0]!.index);
  }
}
