import { createHash, hkdfSync } from 'node:crypto';
import { RingfoldError } from '../../../core/errors.js';
import { asBuffer } from '../../../lib/binary/bytes.js';

const CLUSTER_KEY_BYTES = 32;
const KEY_ID_BYTES = 8;
const KEY_ID_LABEL = 'ringfold peer key id';
const TLS_LABEL = 'ringfold peer tls';

export interface ClusterKey {
  /** Identifies the key without revealing it. */
  readonly id: Buffer;
  readonly secret: Uint8Array;
  /** The pre-shared key for TLS. It is derived, so that no two protocols use the same secret. */
  readonly tlsSecret: Buffer;
}

/** The keys that a node accepts; it uses the first. To rotate: accept the new one everywhere, then use it. */
export class ClusterKeys {
  readonly all: readonly ClusterKey[];

  /** @throws INVALID_CONFIGURATION for a key that does not have 32 bytes */
  constructor(secrets: readonly Uint8Array[]) {
    this.all = secrets.map((secret) => {
      if (secret.length !== CLUSTER_KEY_BYTES) {
        throw new RingfoldError(
          'INVALID_CONFIGURATION',
          `a cluster key has ${CLUSTER_KEY_BYTES} bytes, this one has ${secret.length}; make one with: openssl rand -base64 32`,
        );
      }
      const tlsSecret = Buffer.from(hkdfSync('sha256', secret, '', TLS_LABEL, CLUSTER_KEY_BYTES));
      return { id: keyIdOf(secret), secret, tlsSecret };
    });
  }

  /** Undefined if the node has no key. Then its peers must have none either. */
  get used(): ClusterKey | undefined {
    return this.all[0];
  }

  find(id: Uint8Array): ClusterKey | undefined {
    return this.all.find((key) => key.id.equals(id));
  }
}

function keyIdOf(secret: Uint8Array): Buffer {
  return createHash('sha256')
    .update(KEY_ID_LABEL)
    .update(asBuffer(secret))
    .digest()
    .subarray(0, KEY_ID_BYTES);
}
