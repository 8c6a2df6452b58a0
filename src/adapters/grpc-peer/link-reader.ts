import { decodeLinkMessage } from '../../codec/peer-link.js';
import { receivedRefusal } from './handshake/opener-handshake.js';
import type { PeerMessage } from './message.js';
import { LinkViolation, MessageAssembler } from './message-assembler.js';
import type { Seals } from './packet-authentication.js';

/** Decodes the data of an established link: it checks the seal, and turns packets into whole messages. */
export class LinkReader {
  private readonly seals: Seals | undefined;
  private readonly inbox: MessageAssembler;

  constructor(seals: Seals | undefined, messageBytesMax: number) {
    this.seals = seals;
    this.inbox = new MessageAssembler(messageBytesMax);
  }

  /**
   * Decodes a packet, and passes each message that it completes to `take`, in order.
   * @throws LinkViolation, HandshakeRefusal, NotALinkMessage
   */
  read(bytes: Uint8Array, take: (message: PeerMessage) => void): void {
    // Check the seal first, so that a forged packet is never delivered.
    if (this.seals !== undefined && !this.seals.check(bytes)) throw notSealed(bytes);
    const message = decodeLinkMessage(bytes);
    if (message.kind === 'refusal') throw receivedRefusal(message.refusal);
    if (message.kind !== 'packet') throw new LinkViolation(`sent a ${message.kind} after the handshake`);
    for (const part of message.parts) {
      const whole = this.inbox.add(part);
      if (whole !== undefined) take(whole);
    }
  }
}

/**
 * Returns the error for a message without a valid seal. A refusal needs no seal, because a side that rejects our proof
 * has no session keys. Anyone who can forge a refusal could also break the connection.
 */
function notSealed(bytes: Uint8Array): Error {
  const message = decodeLinkMessage(bytes);
  if (message.kind === 'refusal') return receivedRefusal(message.refusal);
  return new LinkViolation('sent a message whose seal is wrong: it was changed, repeated or made by another');
}
