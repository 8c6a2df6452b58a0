import { createSecureContext } from 'node:tls';
import { ServerCredentials } from '@grpc/grpc-js';
import { RingfoldError } from '../core/errors.js';
import { certificatesIn } from '../lib/pem.js';

/** The certificates of a port, all in PEM. */
export interface ServerTls {
  /** The server's certificate, followed by any intermediate ones. */
  certificate: Buffer;
  privateKey: Buffer;
  /** When given, callers must show a certificate that one of these has signed. */
  certificateAuthorities?: Buffer;
}

/**
 * Without `tls` there is no encryption.
 *
 * @throws INVALID_CONFIGURATION if the certificate or key is unusable, or they do not match
 */
export function serverCredentials(tls: ServerTls | undefined): ServerCredentials {
  if (tls === undefined) return ServerCredentials.createInsecure();
  const { certificate, privateKey, certificateAuthorities } = tls;
  checked('the certificate and its private key', () => {
    createSecureContext({ cert: certificate, key: privateKey });
  });
  if (certificateAuthorities !== undefined) {
    checked('the certificate authorities', () => certificatesIn(certificateAuthorities));
  }
  return ServerCredentials.createSsl(
    certificateAuthorities ?? null,
    [{ cert_chain: certificate, private_key: privateKey }],
    certificateAuthorities !== undefined,
  );
}

/** grpc-js would report bad certificates only at the first connection. */
function checked(what: string, read: () => void): void {
  try {
    read();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new RingfoldError('INVALID_CONFIGURATION', `${what} cannot be used: ${reason}`, { cause });
  }
}
