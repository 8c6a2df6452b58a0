import { StoreError } from '../../ports/key-value-store.js';

/**
 * Runs opens and closes one at a time, however often they are called. All stores share it, so they agree on a second
 * `open`, a `close` during `open` and a call on a closed store.
 */
export class StoreLifecycle<Resource> {
  readonly #acquire: () => Promise<Resource>;
  readonly #release: (resource: Resource) => Promise<void>;
  #resource: Resource | undefined;
  #transition: Promise<void> = Promise.resolve();

  constructor(acquire: () => Promise<Resource>, release: (resource: Resource) => Promise<void>) {
    this.#acquire = acquire;
    this.#release = release;
  }

  /** The open resource. Throws StoreError `closed` unless it is fully open. */
  get resource(): Resource {
    if (this.#resource === undefined) throw new StoreError('closed', 'the store is not open');
    return this.#resource;
  }

  get resourceIfOpen(): Resource | undefined {
    return this.#resource;
  }

  open(): Promise<void> {
    return this.#afterTransition(async () => {
      if (this.#resource === undefined) this.#resource = await this.#acquire();
    });
  }

  /** Releases the resource. `resource` throws from this call on. The release function must await running operations. */
  close(): Promise<void> {
    const refused = this.#resource;
    this.#resource = undefined;
    return this.#afterTransition(async () => {
      // If an open was under way, its result is released.
      const resource = refused ?? this.#resource;
      this.#resource = undefined;
      if (resource !== undefined) await this.#release(resource);
    });
  }

  #afterTransition(step: () => Promise<void>): Promise<void> {
    const done = this.#transition.then(step);
    // The caller gets the failure. The next transition only waits for the end.
    this.#transition = done.catch(() => undefined);
    return done;
  }
}
