import type { PartKind } from '../../codec/peer-link.js';

/** A whole message on a link: a frame, or a part of a call. */
export interface PeerMessage {
  readonly kind: PartKind;
  /** The call's id, chosen by the side that opened the link; 0 for frames. */
  readonly id: number;
  readonly body: Uint8Array;
  /** In a request, the milliseconds left, or 0 for no deadline. In a credit, the bytes consumed. */
  readonly amount: number;
}

/**
 * Sends a message to the other side, in order.
 * @param onTaken called when the message has left the queue
 */
export type PostMessage = (message: PeerMessage, onTaken?: () => void) => void;
