/** A watcher of a state. It is notified once. */
export interface StateWatcher {
  readonly customerId: string;
  readonly aggregateType: string;
  /** The state has changed, or this copy of the partition can no longer be relied on. */
  over(): void;
}

/** The watchers of a partition's states. The caller that adds them bounds their number. */
export class StateWatchers {
  private readonly byState = new Map<string, Set<StateWatcher>>();

  add(watcher: StateWatcher): void {
    const key = keyOf(watcher.customerId, watcher.aggregateType);
    const others = this.byState.get(key);
    if (others === undefined) this.byState.set(key, new Set([watcher]));
    else others.add(watcher);
  }

  delete(watcher: StateWatcher): void {
    const key = keyOf(watcher.customerId, watcher.aggregateType);
    const watchers = this.byState.get(key);
    if (watchers?.delete(watcher) && watchers.size === 0) this.byState.delete(key);
  }

  /** Call it after readers can see the change, so that a watcher that asks again gets the new state. */
  changed(customerId: string, aggregateType: string): void {
    if (this.byState.size === 0) return;
    const key = keyOf(customerId, aggregateType);
    const watchers = this.byState.get(key);
    if (watchers === undefined) return;
    this.byState.delete(key);
    for (const watcher of watchers) watcher.over();
  }

  /** Ends the watchers of customers that the partition no longer has. */
  endUnless(isHere: (customerId: string) => boolean): void {
    for (const [key, watchers] of [...this.byState]) {
      const [first] = watchers;
      if (first === undefined || isHere(first.customerId)) continue;
      this.byState.delete(key);
      for (const watcher of watchers) watcher.over();
    }
  }

  /** Ends all watchers, because they can no longer rely on this copy of the partition. */
  close(): void {
    const all = [...this.byState.values()];
    this.byState.clear();
    for (const watchers of all) for (const watcher of watchers) watcher.over();
  }
}

/** Returns a unique key for a stream. Aggregate types hold no zero byte, so the parts cannot run into each other. */
function keyOf(customerId: string, aggregateType: string): string {
  return `${aggregateType}\0${customerId}`;
}
