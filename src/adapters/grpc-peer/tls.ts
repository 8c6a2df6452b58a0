import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { assert } from '../../lib/assert.js';
import { boundConnecting } from '../../lib/connecting.js';
import { type NodePem, renewedFrom, type TlsSource } from '../../lib/tls-watcher.js';

export interface LinkCredentials {
  readonly channelCredentials: ChannelCredentials;
  readonly serverCredentials: ServerCredentials;
}

/**
 * Both sides show a certificate (mTLS); the accepting one's must name the address under which it is reached. The
 * authorities must be the cluster's own, because any holder of one of their certificates is accepted as a node.
 */
export function linkCredentials(tls: TlsSource | undefined): LinkCredentials {
  if (tls === undefined) {
    return {
      channelCredentials: boundConnecting(ChannelCredentials.createInsecure()),
      serverCredentials: ServerCredentials.createInsecure(),
    };
  }
  const { certificate, privateKey, certificateAuthorities } = tls.current;
  assert(certificateAuthorities !== undefined, 'links use TLS only with certificate authorities');
  const pair = { private_key: privateKey, cert_chain: certificate };
  let latest = openingWith(tls.current);
  tls.follow((pem) => {
    latest = openingWith(pem);
  });
  return {
    channelCredentials: boundConnecting(latest, () => latest),
    serverCredentials: renewedFrom(tls, ServerCredentials.createSsl(certificateAuthorities, [pair], true)),
  };
}

function openingWith({ certificateAuthorities, privateKey, certificate }: NodePem): ChannelCredentials {
  return ChannelCredentials.createSsl(certificateAuthorities, privateKey, certificate);
}
