import { PART } from '../../../codec/peer-link.js';
import { encodeErrorForPeer } from '../../../codec/wire/error-detail.js';
import { CallStarts } from '../../../core/call-starts.js';
import { RingfoldError } from '../../../core/errors.js';
import { shortId } from '../../../core/short-id.js';
import { Cancellation } from '../../../lib/async/cancellation.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import { ChurningMap } from '../../../lib/collections/churning-map.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { PeerCallContext, PeerHandlers } from '../../../ports/peer-transport.js';
import type { PeerBounds } from '../link-limits.js';
import type { PeerMessage, PostMessage } from '../message.js';
import { LinkViolation } from '../message-assembler.js';
import { RETRY_AFTER_MS } from './outgoing-calls.js';
import { StreamSender } from './stream-sender.js';

export interface IncomingCallsOptions {
  readonly fromNodeId: string;
  readonly handlers: Pick<PeerHandlers, 'onCall' | 'onStream'>;
  readonly post: PostMessage;
  /** Whether the unsent answers have reached their size limit. */
  readonly isFull: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly bounds: PeerBounds;
}

/** A call in progress, which is also its handler's context. */
class UnderWay extends Cancellation implements PeerCallContext {
  readonly id: number;
  readonly fromNodeId: string;
  readonly deadlineMs: number;
  items: StreamSender | undefined;

  constructor({ id, amount }: PeerMessage, { fromNodeId, clock }: IncomingCallsOptions) {
    super();
    this.id = id;
    this.fromNodeId = fromNodeId;
    this.deadlineMs = amount === 0 ? Number.POSITIVE_INFINITY : clock.monotonicMs() + amount;
  }

  get cancellation(): Cancellation {
    return this;
  }
}

/** The calls of another node that this one answers, over one link. */
export class IncomingCalls {
  private readonly options: IncomingCallsOptions;
  private readonly underWay = new ChurningMap<number, UnderWay>();
  /** The number of calls in progress, including those with unsent answers and cancelled ones that still run. */
  private count = 0;
  private lastId = 0;
  readonly #starts: CallStarts;

  constructor(options: IncomingCallsOptions) {
    this.options = options;
    this.#starts = new CallStarts(options.clock);
  }

  /** @throws LinkViolation */
  receive(message: PeerMessage): void {
    switch (message.kind) {
      case PART.request:
      case PART.streamRequest:
        this.begin(message);
        break;
      case PART.cancel:
        this.cancel(message.id);
        break;
      case PART.credit:
        this.underWay.get(message.id)?.items?.grant(message.amount);
        break;
      default:
        throw new LinkViolation(`sent a message of kind ${message.kind} the wrong way`);
    }
  }

  /** Cancels all calls, because the link is gone. */
  cancelAll(): void {
    for (const { id } of this.underWay.values()) this.cancel(id);
  }

  private begin(message: PeerMessage): void {
    const { id } = message;
    if (id <= this.lastId) throw new LinkViolation('used the number of a call twice');
    this.lastId = id;
    const { bounds, isFull } = this.options;
    const isRefused = this.count >= bounds.callsMax || isFull();
    this.count++;
    if (isRefused) this.refuse(id);
    else this.run(message);
  }

  private run(message: PeerMessage): void {
    const call = new UnderWay(message, this.options);
    this.underWay.set(message.id, call);
    const answering =
      message.kind === PART.request ? this.answer(message, call) : this.answerMany(message, call);
    void answering.catch((thrown: unknown) => this.fail(message.id, thrown));
  }

  private async answer(message: PeerMessage, call: UnderWay): Promise<void> {
    const toStart = this.#starts.wait(call);
    if (toStart !== undefined) await toStart;
    const answer = await this.options.handlers.onCall(message.body, call);
    this.checkSize(answer);
    this.finish(message.id, PART.response, answer);
  }

  private async answerMany(message: PeerMessage, call: UnderWay): Promise<void> {
    const { id } = message;
    const items = this.options.handlers.onStream(message.body, call);
    call.items = new StreamSender(items, (item) => {
      this.checkSize(item);
      this.options.post({ kind: PART.item, id, body: item, amount: 0 });
    });
    // Wait only now, because credit may arrive meanwhile.
    const toStart = this.#starts.wait(call);
    if (toStart !== undefined) await toStart;
    await call.items.sendAll();
    this.finish(id, PART.end, NO_BYTES);
  }

  /** @throws INTERNAL */
  private checkSize(body: Uint8Array): void {
    const { messageBytesMax } = this.options.bounds;
    if (body.length <= messageBytesMax) return;
    throw new RingfoldError(
      'INTERNAL',
      `an answer to another node has at most ${messageBytesMax} bytes, this one has ${body.length}`,
    );
  }

  private finish(
    id: number,
    kind: typeof PART.response | typeof PART.end | typeof PART.error,
    body: Uint8Array,
  ) {
    if (this.underWay.delete(id)) this.postLast(id, kind, body);
    // Nobody waits for the answer to a call that was cancelled.
    else this.count--;
  }

  private postLast(id: number, kind: PeerMessage['kind'], body: Uint8Array): void {
    this.options.post({ kind, id, body, amount: 0 }, () => {
      this.count--;
    });
  }

  private fail(id: number, thrown: unknown): void {
    const error = RingfoldError.from(thrown);
    if (error.code === 'INTERNAL') {
      this.options.logger.error({ error }, `a call of node ${shortId(this.options.fromNodeId)} failed`);
    }
    this.finish(id, PART.error, encodeErrorForPeer(error));
  }

  private refuse(id: number): void {
    const error = new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `more than ${this.options.bounds.callsMax} calls of node ${shortId(this.options.fromNodeId)} are under way; try again`,
      { retryAfterMs: RETRY_AFTER_MS },
    );
    this.postLast(id, PART.error, encodeErrorForPeer(error));
  }

  private cancel(id: number): void {
    const call = this.underWay.get(id);
    if (call === undefined) return;
    this.underWay.delete(id);
    call.cancel();
    call.items?.cancel();
  }
}
