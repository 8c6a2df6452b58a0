import {
  decodeLinkMessage,
  encodeProof,
  encodeWelcome,
  type LinkHello,
  type LinkMessage,
} from '../../../codec/peer-link.js';
import { shortId } from '../../../core/short-id.js';
import type { ForeignGreeting } from '../../../ports/peer-transport.js';
import { checkCluster, checkNodeId, checkNonce } from './checks.js';
import type { ClusterKey } from './cluster-keys.js';
import {
  type Established,
  type LinkIdentity,
  mayTalk,
  nonceFrom,
  protocolMinFor,
  sealPair,
  type Wire,
} from './identity.js';
import { isProofOf, isSigned, proofOf, transcriptOf } from './proofs.js';
import { HandshakeRefusal, PROTOCOL } from './refusal.js';

const SHOWN_ID_LENGTH_MAX = 40;

export interface AcceptorStep {
  readonly replies: readonly Buffer[];
  readonly established: Established | undefined;
}

interface Pending {
  readonly key: ClusterKey;
  readonly transcript: Buffer;
  readonly established: Established;
}

/**
 * The accepting side of a handshake. It checks the opener's hello message, proves that it has the key, and then checks
 * the opener's proof.
 */
export class AcceptorHandshake {
  private readonly identity: LinkIdentity;
  private readonly wire: Wire;
  private readonly onForeignGreeting: ((greeting: ForeignGreeting) => void) | undefined;
  private pending: Pending | undefined;

  constructor(identity: LinkIdentity, wire: Wire, onForeignGreeting?: (greeting: ForeignGreeting) => void) {
    this.onForeignGreeting = onForeignGreeting;
    this.identity = identity;
    this.wire = wire;
  }

  /** @throws HandshakeRefusal, NotALinkMessage */
  receive(bytes: Uint8Array): AcceptorStep {
    const message = decodeLinkMessage(bytes);
    return this.pending === undefined
      ? this.receiveHello(message, bytes)
      : this.receiveProof(message, this.pending);
  }

  private receiveHello(message: LinkMessage, bytes: Uint8Array): AcceptorStep {
    if (message.kind !== 'hello') throw unexpected(message);
    const ownClusterId = this.identity.clusterId();
    const key = this.check(message.hello, ownClusterId);
    const { nodeId, clusterId, carriesFrames } = message.hello;
    const protocol = Math.min(PROTOCOL.max, message.hello.protocolMax);
    const established = { nodeId, clusterId, ownClusterId, carriesFrames, seals: undefined };
    const welcome = encodeWelcome({
      protocol,
      clusterId: ownClusterId,
      nodeId: this.identity.nodeId,
      nonce: nonceFrom(this.identity.random),
    });
    if (key === undefined) return { replies: [welcome], established };
    const transcript = transcriptOf(bytes, welcome);
    this.pending = { key, transcript, established };
    const proof = encodeProof(proofOf('acceptor', key, transcript));
    return { replies: [welcome, proof], established: undefined };
  }

  /** Returns the key that both sides will use. */
  private check(hello: LinkHello, ownClusterId: string): ClusterKey | undefined {
    const { nodeId, expectedNodeId, clusterId } = hello;
    const own = this.identity.nodeId;
    checkNodeId(nodeId);
    checkNonce(hello.nonce);
    checkProtocol(hello, own, protocolMinFor(this.identity, nodeId));
    const key = this.keyOf(hello);
    if (nodeId === own) {
      throw new HandshakeRefusal('self', `node ${shortId(own)} reached itself, or another with its id`);
    }
    if (expectedNodeId !== '' && expectedNodeId !== own) {
      const expected = expectedNodeId.slice(0, SHOWN_ID_LENGTH_MAX);
      if (!mayTalk(ownClusterId, clusterId) && (key === undefined || isSigned(key, hello)))
        this.onForeignGreeting?.({
          clusterId: clusterId.slice(0, SHOWN_ID_LENGTH_MAX),
          expectedNodeId: expected,
        });
      throw new HandshakeRefusal(
        'node',
        `node ${shortId(own)} answers where ${shortId(nodeId)} expected ${shortId(expected)}`,
      );
    }
    checkCluster({ nodeId: own, clusterId: ownClusterId }, { nodeId, clusterId });
    if (key !== undefined && this.wire === 'plain') {
      throw new HandshakeRefusal(
        'protocol',
        `node ${shortId(nodeId)} has the cluster key, but does not encrypt its link. Stop all nodes of the older ` +
          'release, and start them with the newer one. If it has that release, let TLS through between the nodes',
      );
    }
    return key;
  }

  private keyOf({ nodeId, keyId }: LinkHello): ClusterKey | undefined {
    const { keys, nodeId: own } = this.identity;
    if (keys.used === undefined) {
      if (keyId.length === 0) return undefined;
      throw new HandshakeRefusal(
        'key',
        `node ${shortId(nodeId)} uses a cluster key, node ${shortId(own)} has none`,
      );
    }
    if (keyId.length === 0) {
      throw new HandshakeRefusal(
        'key',
        `node ${shortId(own)} demands a cluster key, node ${shortId(nodeId)} uses none`,
      );
    }
    const key = keys.find(keyId);
    if (key !== undefined) return key;
    throw new HandshakeRefusal(
      'key',
      `node ${shortId(nodeId)} uses a cluster key that node ${shortId(own)} does not accept`,
    );
  }

  private receiveProof(message: LinkMessage, { key, transcript, established }: Pending): AcceptorStep {
    if (message.kind !== 'proof') throw unexpected(message);
    if (!isProofOf('opener', key, transcript, message.proof)) {
      throw new HandshakeRefusal(
        'proof',
        `what calls itself node ${shortId(established.nodeId)} could not prove that it has the cluster key`,
      );
    }
    return {
      replies: [],
      established: { ...established, seals: sealPair('acceptor', this.wire, key, transcript) },
    };
  }
}

function checkProtocol({ nodeId, protocolMin, protocolMax }: LinkHello, own: string, ownMin: number): void {
  if (protocolMin <= PROTOCOL.max && protocolMax >= ownMin && protocolMin <= protocolMax) return;
  throw new HandshakeRefusal(
    'protocol',
    `node ${shortId(nodeId)} speaks versions ${protocolMin} to ${protocolMax} of the protocol between nodes, ` +
      `node ${shortId(own)} versions ${ownMin} to ${PROTOCOL.max}: their releases cannot share this cluster. ` +
      'Stop all nodes of the older release, and start them with the newer one',
  );
}

function unexpected(message: LinkMessage): HandshakeRefusal {
  return new HandshakeRefusal('malformed', `a ${message.kind} came where the handshake has none`);
}
