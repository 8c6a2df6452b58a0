/**
 * The handshake of a link. The opener introduces itself, the acceptor answers with its proof of the cluster's key
 * (`acceptor-handshake.ts`), and the opener then sends its own proof. Nodes without a key skip the proofs. Neither
 * class does any I/O.
 *
 * The key itself is never sent. Each proof covers a fresh nonce from both sides and names its role, so it can be
 * neither replayed nor reflected. The same exchange yields the keys that authenticate the link's later packets,
 * unless TLS with the cluster key does that.
 */

import {
  decodeLinkMessage,
  encodeHello,
  encodeProof,
  type LinkMessage,
  type LinkRefusal,
  type LinkWelcome,
} from '../../../codec/peer-link.js';
import { shortId } from '../../../core/short-id.js';
import { assert } from '../../../lib/assert.js';
import { shorten } from '../../../lib/text/shorten.js';
import { checkCluster, checkNodeId, checkNonce } from './checks.js';
import {
  type Established,
  type LinkIdentity,
  nonceFrom,
  protocolMinFor,
  sealPair,
  type Wire,
} from './identity.js';
import { isProofOf, proofOf, signatureOf, transcriptOf } from './proofs.js';
import { HandshakeRefusal, PROTOCOL, refusalReasonOf } from './refusal.js';

export interface OpenerStep {
  readonly replies: readonly Buffer[];
  /** Set once the link is established. Send `replies` before any other message. */
  readonly established: Established | undefined;
}

const REFUSAL_MESSAGE_LENGTH_MAX = 400;

/**
 * The opening side of a handshake. It names itself and the node that it wants, checks the other side's proof, and then
 * sends its own.
 */
export class OpenerHandshake {
  private readonly identity: LinkIdentity;
  private readonly wire: Wire;
  private readonly expectedNodeId: string;
  private readonly carriesFrames: boolean;
  private readonly ownClusterId: string;
  private readonly protocolMin: number;
  readonly hello: Buffer;
  private welcome: { readonly content: LinkWelcome; readonly transcript: Buffer } | undefined;

  /** @param expectedNodeId empty to accept any node */
  constructor(identity: LinkIdentity, wire: Wire, expectedNodeId: string, carriesFrames: boolean) {
    this.identity = identity;
    this.wire = wire;
    this.expectedNodeId = expectedNodeId;
    this.carriesFrames = carriesFrames;
    this.ownClusterId = identity.clusterId();
    this.protocolMin = protocolMinFor(identity, expectedNodeId);
    const key = identity.keys.used;
    const hello = {
      protocolMin: this.protocolMin,
      protocolMax: PROTOCOL.max,
      clusterId: this.ownClusterId,
      nodeId: identity.nodeId,
      expectedNodeId,
      nonce: nonceFrom(identity.random),
      keyId: key?.id ?? Buffer.alloc(0),
      carriesFrames,
    };
    this.hello = encodeHello({ ...hello, signature: key && signatureOf(key, hello) });
  }

  /** @throws HandshakeRefusal, NotALinkMessage */
  receive(bytes: Uint8Array): OpenerStep {
    const message = decodeLinkMessage(bytes);
    if (message.kind === 'refusal') throw receivedRefusal(message.refusal);
    if (this.welcome === undefined) return this.receiveWelcome(message, bytes);
    return this.receiveProof(message, this.welcome);
  }

  private receiveWelcome(message: LinkMessage, bytes: Uint8Array): OpenerStep {
    if (message.kind !== 'welcome') throw unexpected(message);
    this.check(message.welcome);
    const welcome = { content: message.welcome, transcript: transcriptOf(this.hello, bytes) };
    this.welcome = welcome;
    const isProofAwaited = this.identity.keys.used !== undefined;
    return { replies: [], established: isProofAwaited ? undefined : this.establish(welcome.content) };
  }

  private check({ protocol, nodeId, clusterId, nonce }: LinkWelcome): void {
    checkNodeId(nodeId);
    checkNonce(nonce);
    if (protocol < this.protocolMin || protocol > PROTOCOL.max) {
      throw new HandshakeRefusal(
        'malformed',
        `node ${shortId(nodeId)} chose version ${protocol} of the protocol`,
      );
    }
    if (nodeId === this.identity.nodeId) {
      throw new HandshakeRefusal('self', `node ${shortId(nodeId)} reached itself, or another with its id`);
    }
    if (this.expectedNodeId !== '' && nodeId !== this.expectedNodeId) {
      throw new HandshakeRefusal(
        'node',
        `node ${shortId(nodeId)} answers where ${shortId(this.expectedNodeId)} was expected`,
      );
    }
    const own = { nodeId: this.identity.nodeId, clusterId: this.ownClusterId };
    checkCluster(own, { nodeId, clusterId });
  }

  private receiveProof(
    message: LinkMessage,
    { content, transcript }: NonNullable<OpenerHandshake['welcome']>,
  ): OpenerStep {
    if (message.kind !== 'proof') throw unexpected(message);
    const key = this.identity.keys.used;
    assert(key !== undefined, 'a proof is awaited only with a key');
    if (!isProofOf('acceptor', key, transcript, message.proof)) {
      throw new HandshakeRefusal(
        'proof',
        `what calls itself node ${shortId(content.nodeId)} could not prove that it has the cluster key`,
      );
    }
    const proof = encodeProof(proofOf('opener', key, transcript));
    return {
      replies: [proof],
      established: { ...this.establish(content), seals: sealPair('opener', this.wire, key, transcript) },
    };
  }

  private establish({ nodeId, clusterId }: LinkWelcome): Established {
    const { ownClusterId, carriesFrames } = this;
    return { nodeId, clusterId, ownClusterId, carriesFrames, seals: undefined };
  }
}

/** Turns the other side's refusal into an error. A refusal is not authenticated, so use it only for reporting. */
export function receivedRefusal({ reason, message }: LinkRefusal): HandshakeRefusal {
  return new HandshakeRefusal(refusalReasonOf(reason), shorten(message, REFUSAL_MESSAGE_LENGTH_MAX));
}

function unexpected(message: LinkMessage): HandshakeRefusal {
  return new HandshakeRefusal('malformed', `a ${message.kind} came where the handshake has none`);
}
