import type { Random } from '../../../ports/random.js';
import { Seals } from '../packet-authentication.js';
import type { ClusterKey, ClusterKeys } from './cluster-keys.js';
import { type Side, sessionSecrets } from './proofs.js';
import { PROTOCOL } from './refusal.js';

/** What a link runs over: bare TCP, or TLS with the cluster key or with certificates. */
export type Wire = 'plain' | 'key' | 'certificates';

/** How this node introduces itself on a link. */
export interface LinkIdentity {
  readonly nodeId: string;
  /** Returns this node's cluster id, which is empty until the node belongs to a cluster. */
  readonly clusterId: () => string;
  /** Whether that node gets a link if it runs older software. By default it does. */
  readonly admitsPreviousRelease?: ((nodeId: string) => boolean) | undefined;
  readonly keys: ClusterKeys;
  readonly random: Random;
}

/** The other side, as the handshake showed it. */
export interface Established {
  readonly nodeId: string;
  readonly clusterId: string;
  /** The cluster id that this node sent. */
  readonly ownClusterId: string;
  readonly carriesFrames: boolean;
  /** Authenticate the link's packets, in each direction. Undefined without a cluster key, or if TLS uses it. */
  readonly seals: SealPair | undefined;
}

export interface SealPair {
  readonly sent: Seals;
  readonly received: Seals;
}

/** TLS with certificates does not replace the seals, because a holder of a certificate need not have the key. */
export function sealPair(own: Side, wire: Wire, key: ClusterKey, transcript: Buffer): SealPair | undefined {
  if (wire === 'key') return undefined;
  const secrets = sessionSecrets(key, transcript);
  const other = own === 'opener' ? 'acceptor' : 'opener';
  return { sent: new Seals(secrets[own]), received: new Seals(secrets[other]) };
}

/** Returns the lowest protocol version that this node speaks with that one. */
export function protocolMinFor({ admitsPreviousRelease }: LinkIdentity, nodeId: string): number {
  return admitsPreviousRelease?.(nodeId) === false ? PROTOCOL.max : PROTOCOL.min;
}

/** Returns a nonce of 32 bytes, of which 244 bits are random. */
export function nonceFrom(random: Random): Buffer {
  return Buffer.concat([random.uuid(), random.uuid()]);
}

export const NONCE_BYTES = 32;

/** Nodes that are in no cluster yet may talk to any, so that they can join one. */
export function mayTalk(ownClusterId: string, otherClusterId: string): boolean {
  return ownClusterId === '' || otherClusterId === '' || ownClusterId === otherClusterId;
}
