import { ServerCredentials } from '@grpc/grpc-js';
import { renewedFrom, type TlsSource } from '../lib/tls-watcher.js';

/** Without `tls` there is no encryption. */
export function serverCredentials(tls: TlsSource | undefined): ServerCredentials {
  if (tls === undefined) return ServerCredentials.createInsecure();
  const { certificate, privateKey, certificateAuthorities } = tls.current;
  const credentials = ServerCredentials.createSsl(
    certificateAuthorities ?? null,
    [{ cert_chain: certificate, private_key: privateKey }],
    certificateAuthorities !== undefined,
  );
  return renewedFrom(tls, credentials);
}
