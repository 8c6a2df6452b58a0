import { setTimeout as sleep } from 'node:timers/promises';
import type { StreamRemoval, SubscribeOptions } from '../../client/call-types.js';
import { RingfoldError } from '../../core/errors.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { isExpiry } from '../../core/shop/visitor-expiry.js';
import { backOffMs } from './back-off.js';
import type { ForwardParts, ForwardSettings } from './forward-dependencies.js';
import { removalMessage } from './messages.js';
import type { SharedState } from './shared-state.js';

const SAVE_INTERVAL_MS = 1_000;
/**
 * The time between saves of the checkpoint while no removals arrive. It is long, because each save leaves a permanent
 * record and only speeds up the next start.
 */
const IDLE_SAVE_INTERVAL_MS = 600_000;
/** A filter of event types that matches no event. Removals pass any such filter. */
const NO_EVENTS = ['$none'];

/**
 * Sends removals one at a time, and never gives one up. Each removed stream gets its own message, because a receiver
 * may act on only one aggregate.
 *
 * It sends the removals of all customers. A list of the customers that were sent would need a durable write before each
 * request, and would have to survive their removal. The processes of a forwarder elect no leader, so each of them sends
 * every removal, after its own requests in flight.
 */
export class RemovalFeed {
  readonly #parts: ForwardParts;
  readonly #settings: ForwardSettings;
  readonly #shared: SharedState;
  /** All removals before this position have been accepted. */
  #position: { readonly checkpoint: string } = { checkpoint: '' };
  #saveAtMs = performance.now() + IDLE_SAVE_INTERVAL_MS;

  constructor(parts: ForwardParts, settings: ForwardSettings, shared: SharedState) {
    this.#parts = parts;
    this.#settings = settings;
    this.#shared = shared;
  }

  /**
   * Loads the saved checkpoint, or saves a first one. This must finish before any event is sent, or a crash could lose
   * the removal of that event's customer.
   */
  async open(): Promise<void> {
    const checkpoint = await this.#shared.checkpoint(async () => {
      for await (const item of this.#subscribe('now')) return item.checkpoint;
      throw new RingfoldError('CANCELLED', 'stopped');
    });
    this.#position = { checkpoint };
  }

  /** Runs until the forwarder stops. @throws the cluster's refusal, or an abort */
  async run(): Promise<void> {
    const ended = new AbortController();
    const saving = this.#keepSaving(ended.signal);
    try {
      await this.#followAcrossRestores();
    } finally {
      ended.abort();
      await saving;
    }
  }

  #subscribe(from: SubscribeOptions['from']) {
    const { client, callOptions } = this.#parts;
    // Always include `customer` and `$identity`, because a person's id and contact data come from them.
    const aggregates = [...new Set(['customer', IDENTITY_AGGREGATE, ...this.#settings.aggregates])];
    return client.subscribe({
      from,
      aggregates,
      eventTypes: NO_EVENTS,
      removals: true,
      signal: callOptions.signal,
    });
  }

  async #followAcrossRestores(): Promise<void> {
    const { log, callOptions } = this.#parts;
    let from: SubscribeOptions['from'] = { checkpoint: this.#position.checkpoint };
    for (;;) {
      try {
        return await this.#follow(from);
      } catch (thrown) {
        if (RingfoldError.from(thrown).code !== 'INVALID_CHECKPOINT') throw thrown;
      }
      log.warn('checkpoint', 'sending all past removals, because the cluster was restored or replaced');
      from = 'beginning';
      await sleep(backOffMs(1), undefined, { signal: callOptions.signal });
    }
  }

  async #follow(from: SubscribeOptions['from']): Promise<void> {
    const subscription = this.#subscribe(from);
    let finished = { checkpoint: subscription.checkpoint };
    for await (const item of subscription) {
      if (item.kind === 'removed' && this.#concernsReceiver(item.removal)) {
        // Hold the position before this removal until it is delivered. The subscription is already past it.
        this.#position = finished;
        await this.#deliver(item.removal);
        this.#saveAtMs = 0;
      }
      finished = item;
      this.#position = subscription;
    }
  }

  /** Visitors expire in large numbers, and only their own events can have given a receiver personal data. */
  #concernsReceiver(removal: StreamRemoval): boolean {
    const { segment, aggregates } = this.#settings;
    return !isExpiry(removal) || (segment === undefined && aggregates.includes(removal.aggregate));
  }

  async #deliver(removal: StreamRemoval): Promise<void> {
    const { sender, log, callOptions } = this.#parts;
    const { signal } = callOptions;
    const message = removalMessage(this.#settings.name, removal);
    await sender.drain();
    for (let failures = 1; ; failures++) {
      const problem = await sender
        .send(async () => message)
        .then(
          (answer) => (answer?.kind === 'accepted' ? undefined : answer?.text),
          (thrown) => RingfoldError.from(thrown).message,
        );
      if (problem === undefined) return;
      signal.throwIfAborted();
      log.warn('removal', `removals wait until the receiver accepts '${message.type}': ${problem}`);
      await sleep(backOffMs(failures), undefined, { signal });
    }
  }

  async #keepSaving(ended: AbortSignal): Promise<void> {
    for (let isLast = false; !isLast;) {
      isLast = await sleep(SAVE_INTERVAL_MS, false, { signal: ended }).catch(() => true);
      if (performance.now() < this.#saveAtMs || this.#position.checkpoint === '') continue;
      this.#saveAtMs = performance.now() + IDLE_SAVE_INTERVAL_MS;
      await this.#shared.saveCheckpoint(this.#position.checkpoint).catch((thrown) => {
        this.#saveAtMs = 0;
        const { message } = RingfoldError.from(thrown);
        this.#parts.log.warn(
          'checkpoint',
          `removals may be repeated, because the position was not saved: ${message}`,
        );
      });
    }
  }
}
