import { WakeUp } from '../../../lib/async/wake-up.js';
import { itemCost } from './stream-receiver.js';

/** The sending end of a stream. It pulls the next item only when the other side has room for it. */
export class StreamSender {
  private readonly iterator: AsyncIterator<Uint8Array>;
  private readonly send: (item: Uint8Array) => void;
  private readonly hasRoom = new WakeUp();
  private roomBytes = 0;
  private isCancelled = false;

  constructor(items: AsyncIterable<Uint8Array>, send: (item: Uint8Array) => void) {
    this.iterator = items[Symbol.asyncIterator]();
    this.send = send;
  }

  grant(sizeBytes: number): void {
    this.roomBytes += sizeBytes;
    if (this.roomBytes > 0) this.hasRoom.ring();
  }

  /** Resolves at the end of the items, or when they are no longer wanted. */
  async sendAll(): Promise<void> {
    try {
      for (;;) {
        await this.room();
        if (this.isCancelled) return;
        const { done, value } = await this.iterator.next();
        if (done || this.isCancelled) return;
        this.roomBytes -= itemCost(value);
        this.send(value);
      }
    } catch (thrown) {
      this.letGo();
      throw thrown;
    }
  }

  cancel(): void {
    this.isCancelled = true;
    this.hasRoom.ring();
    this.letGo();
  }

  private async room(): Promise<void> {
    while (this.roomBytes <= 0 && !this.isCancelled) {
      this.hasRoom.reset();
      await this.hasRoom.rung();
    }
  }

  /** Closes the iterator, so that it releases its resources. A failure is ignored, because the call is over. */
  private letGo(): void {
    void Promise.resolve(this.iterator.return?.()).catch(() => {});
  }
}
