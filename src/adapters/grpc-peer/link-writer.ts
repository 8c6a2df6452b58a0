import { encodePacket, encodePacketToSeal } from '../../codec/peer-link.js';
import type { Clock } from '../../ports/clock.js';
import type { Seals } from './packet-authentication.js';
import type { PacketQueue } from './packet-queue.js';

/** Two packets may be in flight, so that one is built while the other is sent. Further messages wait in the queue. */
const PACKETS_IN_FLIGHT_MAX = 2;

/** @param onTaken called when the transport has room for more */
export type WriteMessage = (message: Buffer, onTaken: () => void) => void;

/**
 * Sends a queue's messages as fast as the transport takes them. Messages queued in one turn of the event loop travel
 * together.
 */
export class LinkWriter {
  private readonly queue: PacketQueue;
  private readonly write: WriteMessage;
  private readonly clock: Clock;
  private seals: Seals | undefined;
  private isOpen = false;
  private isScheduled = false;
  private inFlight = 0;

  constructor(queue: PacketQueue, clock: Clock, write: WriteMessage) {
    this.queue = queue;
    this.clock = clock;
    this.write = write;
  }

  /** Starts sending. Until the handshake is over, everything waits. */
  open(seals: Seals | undefined): void {
    this.seals = seals;
    this.isOpen = true;
    this.flush();
  }

  /** Schedules a flush for the end of this turn of the event loop. Call it after adding to the queue. */
  wake(): void {
    if (!this.isOpen || this.isScheduled || this.inFlight >= PACKETS_IN_FLIGHT_MAX) return;
    this.isScheduled = true;
    this.clock.defer(() => {
      this.isScheduled = false;
      this.flush();
    });
  }

  close(): void {
    this.isOpen = false;
  }

  /** Like `wake`, but it does not wait for more messages. */
  flush(): void {
    while (this.isOpen && this.inFlight < PACKETS_IN_FLIGHT_MAX && !this.queue.isEmpty) {
      this.inFlight++;
      this.write(this.nextPacket(), this.onTaken);
    }
  }

  private readonly onTaken = (): void => {
    this.inFlight--;
    this.flush();
  };

  private nextPacket(): Buffer {
    const parts = this.queue.take();
    if (this.seals === undefined) return encodePacket(parts);
    const packet = encodePacketToSeal(parts);
    this.seals.seal(packet);
    return packet;
  }
}
