/** Unfinished events that a consumer reads ahead in one partition. Past this limit, reading pauses. */
const WINDOW_EVENTS_MAX = 2000;
/** Size of the unfinished events that a consumer reads ahead in one partition. Past this limit, reading pauses. */
const WINDOW_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Unfinished events that all consumers read ahead on one node. Past this limit, reading pauses in each partition that
 * has its share of them.
 */
const NODE_EVENTS_MAX = 8000;
/**
 * Size of the unfinished events that all consumers read ahead on one node. Past this limit, reading pauses in each
 * partition that has its share of it.
 */
const NODE_BYTES_MAX = 32 * 1024 * 1024;

interface Backlog {
  readonly events: number;
  readonly sizeBytes: number;
}

/**
 * Bounds the events in the delivery windows of a node, whatever its number of partitions and consumers. A window may
 * always fill its equal share, so a consumer that hangs cannot starve another. The node therefore holds about twice its
 * limits at most, and one step of each feed. Empty windows have a share too: otherwise the first to fill would keep
 * far larger ones.
 */
export class ReadAhead {
  readonly #backlogs = new Map<object, Backlog>();
  #events = 0;
  #sizeBytes = 0;

  /** Records what a window holds now. */
  update(window: object, backlog: Backlog): void {
    const before = this.#backlogs.get(window);
    this.#events += backlog.events - (before?.events ?? 0);
    this.#sizeBytes += backlog.sizeBytes - (before?.sizeBytes ?? 0);
    this.#backlogs.set(window, backlog);
  }

  delete(window: object): void {
    this.update(window, { events: 0, sizeBytes: 0 });
    this.#backlogs.delete(window);
  }

  isFull(window: object): boolean {
    const backlog = this.#backlogs.get(window);
    if (backlog === undefined) return false;
    const windows = this.#backlogs.size;
    const hasShare = (own: number, total: number, totalMax: number) =>
      total >= totalMax && own >= totalMax / windows;
    return (
      backlog.events >= WINDOW_EVENTS_MAX ||
      backlog.sizeBytes >= WINDOW_BYTES_MAX ||
      hasShare(backlog.events, this.#events, NODE_EVENTS_MAX) ||
      hasShare(backlog.sizeBytes, this.#sizeBytes, NODE_BYTES_MAX)
    );
  }
}
