/**
 * When nodes with a cluster key may use a link without TLS: only to the previous release, which cannot encrypt with the
 * key, and only while the cluster can still go back to that release.
 *
 * The other side's protocol version shows its release, and the proofs cover that version. Nobody without the key can
 * therefore talk two nodes of this release into a plain link, even if one of them has no record and knows no level.
 */

import { FEATURE_LEVELS } from '../../../core/feature-levels.js';
import { shortId } from '../../../core/short-id.js';
import type { LinkIdentity, Wire } from './identity.js';
import { HandshakeRefusal } from './refusal.js';

/** Software that speaks this version of the protocol can encrypt with the key. */
const ENCRYPTING_PROTOCOL = 2;

export function allowsPlainLinks(identity: LinkIdentity): boolean {
  return identity.keys.used === undefined || identity.featureLevel() < FEATURE_LEVELS.encryptedLinks;
}

/**
 * Call it in the handshake, and again for each packet, because the level can rise.
 * @param other `protocol` is the highest version that it speaks
 * @throws HandshakeRefusal
 */
export function checkWire(
  identity: LinkIdentity,
  wire: Wire,
  other: { readonly nodeId: string; readonly protocol: number },
): void {
  if (wire !== 'plain' || identity.keys.used === undefined) return;
  if (other.protocol >= ENCRYPTING_PROTOCOL) {
    throw new HandshakeRefusal(
      'protocol',
      `nodes ${shortId(identity.nodeId)} and ${shortId(other.nodeId)} can both encrypt, so they use no plain link. ` +
        'If this repeats, check that the network between them lets TLS through',
    );
  }
  if (allowsPlainLinks(identity)) return;
  throw new HandshakeRefusal(
    'protocol',
    `node ${shortId(other.nodeId)} runs an older release, which cannot encrypt its links, and the cluster has been ` +
      'upgraded. Stop that node, and start it with the new release',
  );
}
