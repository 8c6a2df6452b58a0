interface Waiting<Item> {
  readonly item: Item;
  /** Settles the caller's promise as the batch's. */
  readonly resolve: (sent: Promise<void>) => void;
}

/**
 * Joins the items of concurrent callers into batches. A batch that is not full leaves only when no other is in flight,
 * because the callers of those will add more. A timer would make the batches of a slower system smaller.
 */
export class Batcher<Item> {
  readonly #size: number;
  readonly #send: (items: Item[]) => Promise<void>;
  readonly #waiting: Waiting<Item>[] = [];
  #inFlight = 0;

  constructor(size: number, send: (items: Item[]) => Promise<void>) {
    this.#size = size;
    this.#send = send;
  }

  /** Resolves when the item's batch is answered. */
  add(item: Item): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push({ item, resolve });
      if (this.#waiting.length === this.#size) this.#flush();
      else this.#flushSoonIfIdle();
    });
  }

  #flush(): void {
    const batch = this.#waiting.splice(0);
    this.#inFlight++;
    const sent = this.#send(batch.map(({ item }) => item)).finally(() => {
      this.#inFlight--;
      this.#flushSoonIfIdle();
    });
    for (const { resolve } of batch) resolve(sent);
  }

  /** Waits for the end of this turn, in which the callers that were just answered add their next items. */
  #flushSoonIfIdle(): void {
    if (this.#inFlight > 0) return;
    setImmediate(() => {
      if (this.#inFlight === 0 && this.#waiting.length > 0) this.#flush();
    });
  }
}
