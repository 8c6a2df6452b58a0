import { type LinkPart, PART } from '../../codec/peer-link.js';
import { Queue } from '../../lib/collections/queue.js';
import { PACKET_BODY_BYTES_MAX, PART_OVERHEAD_BYTES, type PeerBounds } from './link-limits.js';
import type { PeerMessage } from './message.js';

/**
 * The unsent messages of one link. Frames and calls have separate lanes, so neither delays the other by more than a
 * packet.
 */
export class PacketQueue {
  private readonly bounds: PeerBounds;
  private readonly frames = new Lane();
  private readonly calls = new Lane();
  private isCallsTurn = false;

  constructor(bounds: PeerBounds) {
    this.bounds = bounds;
  }

  get isEmpty(): boolean {
    return this.frames.count === 0 && this.calls.count === 0;
  }

  /** The number of frames that are not completely sent. */
  get framesWaiting(): number {
    return this.frames.count;
  }

  /** Queues a frame. Returns false if the waiting frames would exceed their limit in number or size. */
  pushFrame(frame: Uint8Array, onTaken?: () => void): boolean {
    const { queueBytesMax, queueFramesMax } = this.bounds;
    if (this.frames.count >= queueFramesMax || this.frames.sizeBytes + frame.length > queueBytesMax) {
      return false;
    }
    this.frames.push({ kind: PART.frame, id: 0, body: frame, amount: 0 }, onTaken);
    return true;
  }

  /** Whether the waiting messages of calls have reached their size limit. */
  get isFullOfCalls(): boolean {
    return this.calls.sizeBytes >= this.bounds.callBytesMax;
  }

  /** Queues a message of a call, without any limit. Check `isFullOfCalls` before starting a new call. */
  pushCall(message: PeerMessage, onTaken?: () => void): void {
    this.calls.push(message, onTaken);
  }

  /** The next packet's parts; none when nothing waits. */
  take(): LinkPart[] {
    const parts: LinkPart[] = [];
    const [one, other] = this.isCallsTurn ? [this.calls, this.frames] : [this.frames, this.calls];
    this.isCallsTurn = !this.isCallsTurn;
    const leftBytes = one.fill(parts, PACKET_BODY_BYTES_MAX);
    other.fill(parts, leftBytes);
    return parts;
  }
}

interface Waiting {
  readonly message: PeerMessage;
  readonly onTaken: (() => void) | undefined;
}

/** Unsent messages in order. They are divided into parts to fill the packets. */
class Lane {
  private readonly waiting = new Queue<Waiting>();
  /** The bytes of the first message that are already sent. */
  private sentBytes = 0;
  private queuedBytes = 0;

  get sizeBytes(): number {
    return this.queuedBytes;
  }

  get count(): number {
    return this.waiting.size;
  }

  push(message: PeerMessage, onTaken?: () => void): void {
    this.waiting.push({ message, onTaken });
    this.queuedBytes += message.body.length;
  }

  /** Appends to `parts` what fits into `roomBytes`; returns what is left of it. */
  fill(parts: LinkPart[], roomBytes: number): number {
    let left = roomBytes;
    while (this.count > 0 && left > PART_OVERHEAD_BYTES) {
      const { message, onTaken } = this.waiting.first!;
      const restBytes = message.body.length - this.sentBytes;
      const partBytes = Math.min(restBytes, left - PART_OVERHEAD_BYTES);
      parts.push(this.part(message, partBytes));
      left -= partBytes + PART_OVERHEAD_BYTES;
      this.queuedBytes -= partBytes;
      this.sentBytes += partBytes;
      if (partBytes === restBytes) {
        this.waiting.shift();
        this.sentBytes = 0;
        onTaken?.();
      }
    }
    return left;
  }

  private part(message: PeerMessage, partBytes: number): LinkPart {
    const { kind, id, body, amount } = message;
    if (partBytes === body.length) return { kind, id, body, amount, isContinued: false };
    const endBytes = this.sentBytes + partBytes;
    return {
      kind,
      id,
      body: body.subarray(this.sentBytes, endBytes),
      amount,
      isContinued: endBytes < body.length,
    };
  }
}
