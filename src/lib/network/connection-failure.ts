/** Extracts the cause from a connection error of grpc-js. */
export function connectionFailure(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (Error: )?/, '')
    .replace(/\.? Resolution note: *$/, '');
}

/** What grpc-js reports if a connection is closed before HTTP/2 begins, as happens when a certificate is refused. */
const CLOSED_AT_ONCE =
  /^(Failed to connect|Connection closed before starting HTTP|(read|write) (ECONNRESET|EPIPE) \()/;

/** What a node without `--tls-ca` causes: an alert if it has a cluster key, and otherwise a closed connection. */
const NO_CERTIFICATE = /alert handshake failure|disconnected before secure TLS connection/;

/** Like `connectionFailure`, with the likely TLS cause. @param tls undefined if this node's links use no certificates */
export function peerConnectionFailure(details: string, tls: { readonly doubt?: string } | undefined): string {
  const failure = connectionFailure(details);
  if (tls !== undefined && NO_CERTIFICATE.test(failure))
    return 'it ended the TLS handshake without a certificate. If it has none, set --tls-ca on all nodes or on none';
  if (!CLOSED_AT_ONCE.test(failure)) return failure;
  if (tls === undefined)
    return 'it closed the connection at once. If it has --tls-ca, this node needs that too';
  const cause = tls.doubt ?? "if it refuses this node's certificate, its log says why";
  return `it closed the connection after the TLS handshake; ${cause}`;
}
