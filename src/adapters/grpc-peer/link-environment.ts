import type { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import type { TlsSource } from '../../lib/network/tls-watcher.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { PeerTraffic } from '../../ports/peer-transport.js';
import type { LinkIdentity, Wire } from './handshake/identity.js';
import type { PeerBounds } from './link-limits.js';
import type { ThrottledWarnings } from './throttled-warnings.js';

/** What all links of a node share. */
export interface LinkEnvironment {
  readonly identity: LinkIdentity;
  readonly bounds: PeerBounds;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly warnings: ThrottledWarnings;
  /** What this node's links run over. */
  readonly wire: Wire;
  readonly tls?: TlsSource;
  /** These two serve every wire but `key`. */
  readonly channelCredentials: ChannelCredentials;
  readonly serverCredentials: ServerCredentials;
  readonly traffic: PeerTraffic;
}
