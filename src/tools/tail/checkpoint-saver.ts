import type { Subscription } from '../../client/types.js';
import type { CheckpointFile } from './checkpoint-file.js';
import type { Delivery } from './delivery.js';

/** A trade-off: each save costs an fsync, and a crash repeats the events since the last one. */
const SAVE_INTERVAL_MS = 250;

/** A position from which the subscription can continue, once everything handed over before it is done. */
interface Mark {
  handedOver: number;
  /** The checkpoint is computed only when it is read. */
  at: { readonly checkpoint: string };
}

/** Keeps a checkpoint file at the last position up to which everything is done. */
export class CheckpointSaver {
  readonly #file: CheckpointFile;
  readonly #subscription: Pick<Subscription, 'checkpoint'>;
  readonly #delivery: Delivery;
  readonly #onFailure: () => void;
  #marks: Mark[] = [];
  /** The subscription has yielded an item that is not handed over yet. */
  #isTaking = false;
  #timer: NodeJS.Timeout | undefined;
  #saving: Promise<void> = Promise.resolve();
  #isClosed = false;
  #failure: { thrown: unknown } | undefined;

  /** @param onFailure called when the file cannot be written; `close` throws the reason */
  constructor(
    file: CheckpointFile,
    subscription: Pick<Subscription, 'checkpoint'>,
    delivery: Delivery,
    onFailure: () => void,
  ) {
    this.#file = file;
    this.#subscription = subscription;
    this.#delivery = delivery;
    this.#onFailure = onFailure;
    this.#saveLater();
  }

  /** Call before an item is handed over. */
  taking(): void {
    this.#isTaking = true;
  }

  /** Call after the item is handed over. */
  handedOver(item: { readonly checkpoint: string }): void {
    this.#isTaking = false;
    this.#mark(item);
  }

  /** Saves once more. @throws when the file could not be written, now or before */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#saving;
    if (this.#failure === undefined) await this.#save();
    if (this.#failure !== undefined) throw this.#failure.thrown;
  }

  #saveLater(): void {
    this.#timer = setTimeout(() => {
      this.#saving = this.#save().then(() => {
        if (this.#failure !== undefined) this.#onFailure();
        else if (!this.#isClosed) this.#saveLater();
      });
    }, SAVE_INTERVAL_MS);
  }

  async #save(): Promise<void> {
    try {
      this.#markSilence();
      const done = await this.#delivery.done();
      const open = this.#marks.findIndex(({ handedOver }) => handedOver > done);
      const passed = this.#marks.splice(0, open === -1 ? this.#marks.length : open);
      const reached = passed.at(-1)?.at.checkpoint;
      if (reached !== undefined) await this.#file.write(reached);
    } catch (thrown) {
      this.#failure = { thrown };
    }
  }

  /** Records the subscription's own position, which also advances over events that its filter drops. */
  #markSilence(): void {
    const { checkpoint } = this.#subscription;
    if (this.#isTaking || checkpoint === '') return;
    this.#mark({ checkpoint });
  }

  #mark(at: Mark['at']): void {
    const { handedOver } = this.#delivery;
    // A reader may stall for days, so keep only the last mark for each value of `handedOver`.
    if (this.#marks.at(-1)?.handedOver === handedOver) this.#marks.pop();
    this.#marks.push({ handedOver, at });
  }
}
