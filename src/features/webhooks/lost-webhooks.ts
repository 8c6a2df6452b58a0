/**
 * Keeps the losses of webhooks until an operator dismisses them. A loss often happens because the store is down, so it
 * goes to this node's memory first, and from there to the cluster's list. One append is under way at a time, and is
 * repeated with the same append id, so a loss is stored once.
 *
 * Only an operator can make up for a loss, and a line in the log is often gone before anybody looks. The list has no
 * payload, customer or order, because a removal would have to find them. A dismissal names an id and not a time, which
 * would also cover a loss that another node stores late. The finding is only a warning, because scripts for rolling
 * restarts wait until no problem is left.
 */
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { type LossCause, lossText, type WebhookLoss, type WebhookLosses } from '../../core/webhook-losses.js';
import { hexText } from '../../lib/binary/bytes.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';
import type { Random } from '../../ports/random.js';
import { ANY, InnerContext, type ReservedStreams } from '../base/reserved-streams.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';
import { LOSS_LIST_ID, lossList, withLoss } from './loss-list.js';

const CALL_MS_MAX = 2000;
/** `ringfold status` gives a node half a second to answer, also during an outage. */
const REFRESH_MS_MAX = 200;
const RETRY_MS_MIN = 500;
const ID_BYTES = 6;

export interface LostWebhooksParts {
  readonly streams: ReservedStreams;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface Batch {
  readonly losses: readonly WebhookLoss[];
  readonly appendId: Uint8Array;
}

export class LostWebhooks {
  readonly #parts: LostWebhooksParts;
  #list: Pick<WebhookLosses, 'stored' | 'version'> = { stored: [], version: 0 };
  #waiting: readonly WebhookLoss[] = [];
  /** The append whose outcome is not known yet. */
  #batch: Batch | undefined;
  #storing: Promise<void> | undefined;
  #retryMs = RETRY_MS_MIN;
  #retryAtMs = 0;

  constructor(parts: LostWebhooksParts) {
    this.#parts = parts;
  }

  /** Undefined if this node has never heard of a loss. */
  get status(): WebhookLosses | undefined {
    const unstored = this.#unstored;
    return this.#list.version === 0 && unstored.length === 0 ? undefined : { ...this.#list, unstored };
  }

  /**
   * Records a lost webhook. Its signature must have been checked.
   * @param fromMs when its record has changed at the vendor
   */
  record(keyName: string, cause: LossCause, fromMs: number, site?: string): void {
    const { clock, logger } = this.#parts;
    const untilMs = Math.ceil(clock.nowMs());
    const period = { fromMs: Math.floor(Math.min(fromMs, untilMs)), untilMs };
    const loss = { id: this.#newId(), keyName, cause, count: 1, ...period, ...(site && { site }) };
    const isKnown = (one: WebhookLoss) => one.keyName === keyName && one.cause === cause;
    if (!this.#list.stored.some(isKnown) && !this.#unstored.some(isKnown)) logger.warn({}, lossText(loss));
    this.#waiting = withLoss(this.#waiting, loss);
  }

  /** Stores the recorded losses, unless an attempt has failed lately. It waits only for a while, and never rejects. */
  async store(): Promise<void> {
    const { clock } = this.#parts;
    // An append that is under way may lack the latest loss.
    await this.#storing;
    if (this.#unstored.length === 0 || clock.monotonicMs() < this.#retryAtMs) return;
    this.#storing ??= this.#storeBatch().finally(() => {
      this.#storing = undefined;
    });
    await this.#storing;
  }

  /** Makes a last attempt before the node stops, and logs the losses that it is about to forget. */
  async close(): Promise<void> {
    await this.#storing;
    this.#retryAtMs = 0;
    // The first append may only repeat a batch that has failed before.
    await this.store();
    await this.store();
    for (const loss of this.#unstored)
      this.#parts.logger.warn(
        {},
        `${lossText(loss)}. \`ringfold status\` will not show this after the restart`,
      );
  }

  /** Reads the cluster's list for `status`. If that fails or is slow, the last one stays. */
  async refresh(): Promise<void> {
    await within(this.#parts.clock, REFRESH_MS_MAX, this.#read(this.#ownContext())).catch(() => undefined);
  }

  /**
   * Dismisses the loss with this id. Nothing changes if it has grown since, because it then has another id.
   * @throws UNAVAILABLE
   */
  async dismiss(id: string, caller: CallContext): Promise<void> {
    const hasId = (loss: WebhookLoss) => loss.id === id;
    if (this.#unstored.some(hasId)) {
      if (this.#batch !== undefined)
        throw new RingfoldError(
          'UNAVAILABLE',
          'the loss is being stored; dismiss it when the cluster is back',
        );
      this.#waiting = this.#waiting.filter((loss) => !hasId(loss));
      return;
    }
    const context = new InnerContext(caller);
    await this.#read(context);
    if (!this.#list.stored.some(hasId)) return;
    const events = [{ type: 'dismissed', data: { id } }] as const;
    await this.#parts.streams.append(LOSS_LIST_ID, lossList, { events, expected: ANY }, context);
    await this.#read(context);
  }

  /** A scrape cannot wait, so it reads the list for the next one. */
  scrape(report: Report): void {
    for (const { keyName: key, cause, count } of this.#unstored.reduce(withLoss, this.#list.stored))
      report(NODE_METRICS.lostWebhooks, count, { key, cause });
    void this.refresh();
  }

  get #unstored(): readonly WebhookLoss[] {
    return this.#batch === undefined ? this.#waiting : this.#waiting.reduce(withLoss, this.#batch.losses);
  }

  async #storeBatch(): Promise<void> {
    const { clock, random } = this.#parts;
    if (this.#batch === undefined) {
      this.#batch = { losses: this.#waiting, appendId: random.uuid() };
      this.#waiting = [];
    }
    if (await within(clock, CALL_MS_MAX, this.#append(this.#batch)).catch(() => false)) {
      this.#batch = undefined;
      this.#retryMs = RETRY_MS_MIN;
    } else {
      this.#retryAtMs = clock.monotonicMs() + this.#retryMs;
      this.#retryMs = Math.min(2 * this.#retryMs, WEBHOOK_LIMITS.lossRetryMsMax);
    }
  }

  async #append({ losses, appendId }: Batch): Promise<true> {
    const context = this.#ownContext();
    // A stored loss gets a new id, because it may join the losses of other nodes.
    const prefix = hexText(appendId.subarray(-ID_BYTES));
    const events = losses.map((loss, at) => ({ type: 'lost', data: { ...loss, id: prefix + at } }) as const);
    await this.#parts.streams.append(LOSS_LIST_ID, lossList, { events, expected: ANY, appendId }, context);
    // Read before the batch is dropped, so that `status` shows the loss without a gap.
    await this.#read(context);
    return true;
  }

  async #read(context: CallContext): Promise<void> {
    const found = await this.#parts.streams.get(LOSS_LIST_ID, lossList, context);
    if (found !== undefined && found.revision >= this.#list.version)
      this.#list = { stored: found.state.losses, version: found.revision + 1 };
  }

  #ownContext(): CallContext {
    return { principal: '', deadlineMs: this.#parts.clock.monotonicMs() + CALL_MS_MAX };
  }

  #newId(): string {
    return hexText(this.#parts.random.uuid().subarray(-ID_BYTES));
  }
}
