import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { RingfoldError } from '../../core/errors.js';
import type { RouteUpdate } from '../../core/routes.js';
import type { CallBounds } from './call-bounds.js';
import type { Pauses } from './calls-under-way.js';
import type { Connection } from './connection.js';
import { retryDelayMs } from './retry.js';
import { SilentNode, unlessSilent } from './silence-timeout.js';

export interface RouteWatchOptions {
  /** Returns the node to ask. After a failure it is another one, if there is one. */
  next: (failed: Connection | undefined) => Connection;
  pauses: Pauses;
  /** If it throws, the call counts as failed. */
  onUpdate: (update: RouteUpdate, connection: Connection) => void;
  onFailure: (connection: Connection, error: RingfoldError) => void;
  /** Called in place of `onFailure` if the node accepts calls but sends nothing. */
  onSilence: (connection: Connection, error: RingfoldError) => void;
}

/** A node sends an update every second. One that is silent for this long hangs, or was cut off. */
const SILENCE_MS_MAX = 3_000;
/** The count of failures, from which the retry delay is computed, stops at this number. */
const FAILURES_COUNTED_MAX = 10;

/** Keeps a client's routes current while it is in use. It watches one node, and another one when that fails. */
export class RouteWatch {
  private readonly options: RouteWatchOptions;
  private stopping: AbortController | undefined;
  private connection: Connection | undefined;
  /** Whether a `WatchRoutes` call is open. */
  isWatching = false;
  /** The last node that was asked did not accept the client's credentials, or its cluster is too old. */
  refusal: RingfoldError | undefined;

  constructor(options: RouteWatchOptions) {
    this.options = options;
  }

  /** Goes on until `stop`, or until the client is closed. */
  start(): void {
    if (this.stopping !== undefined) return;
    this.stopping = new AbortController();
    const { signal } = this.stopping;
    this.run({ deadlineAtMs: Number.POSITIVE_INFINITY, signal }).catch(() => undefined);
  }

  /** Asks for a node again, if a call is open to any other than this one. */
  moveTo(connection: Connection): void {
    if (!this.isWatching || this.connection === connection) return;
    this.stop();
    this.start();
  }

  stop(): void {
    this.stopping?.abort();
    this.stopping = undefined;
    this.refusal = undefined;
    this.isWatching = false;
  }

  /** @throws CLOSED, CANCELLED */
  private async run(bounds: CallBounds): Promise<void> {
    const { next, pauses, onUpdate, onFailure, onSilence } = this.options;
    const { watchRoutes } = CUSTOMER_STORE_SERVICE;
    const request = watchRoutes.requestSerialize({ sendsClusterId: true });
    for (let failures = 0; ;) {
      pauses.throwIfEnded(bounds);
      const connection = next(failures > 0 ? this.connection : undefined);
      this.connection = connection;
      try {
        this.isWatching = true;
        const updates = connection.serverStream(watchRoutes, request, bounds);
        for await (const update of unlessSilent(updates, connection.address, () => SILENCE_MS_MAX)) {
          pauses.throwIfEnded(bounds);
          onUpdate(update, connection);
          failures = 0;
        }
      } catch (thrown) {
        pauses.throwIfEnded(bounds);
        const error = RingfoldError.from(thrown);
        this.refusal =
          error.code === 'UNAUTHENTICATED' || error.details.neededFeatureLevel ? error : undefined;
        if (error instanceof SilentNode) onSilence(connection, error);
        else onFailure(connection, error);
      } finally {
        // A stopped watch must not change the state of its successor.
        if (this.stopping?.signal === bounds.signal) this.isWatching = false;
      }
      failures = Math.min(failures + 1, FAILURES_COUNTED_MAX);
      await pauses.pause(retryDelayMs(failures, 0), bounds);
    }
  }
}
