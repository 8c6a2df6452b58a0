import type { ChannelOptions, ServerOptions } from '@grpc/grpc-js';
import { PEER_LINK_PATH } from '../../codec/peer-link.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { WIRE_MESSAGE_BYTES_MAX } from './link-limits.js';

/** A node that vanishes is noticed after the keepalive time plus its timeout, and its link is then reopened. */
const KEEPALIVE_TIME_MS = 5_000;
const KEEPALIVE_TIMEOUT_MS = 3_000;
/** A low limit is enough, because a link uses one stream and has its own connection. */
const STREAMS_PER_CONNECTION_MAX = 4;

const SHARED_OPTIONS = {
  'grpc.max_receive_message_length': WIRE_MESSAGE_BYTES_MAX,
  'grpc.max_send_message_length': WIRE_MESSAGE_BYTES_MAX,
  'grpc.keepalive_time_ms': KEEPALIVE_TIME_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  // Turn off the bookkeeping for channelz, a debug service that nodes do not offer.
  'grpc.enable_channelz': 0,
} satisfies ChannelOptions;

export const PEER_SERVER_OPTIONS: ServerOptions = {
  ...SHARED_OPTIONS,
  'grpc.max_concurrent_streams': STREAMS_PER_CONNECTION_MAX,
};

export const PEER_CHANNEL_OPTIONS: ChannelOptions = {
  ...SHARED_OPTIONS,
  // Otherwise all links to a node would share one connection, and heartbeats would queue behind snapshots.
  'grpc.use_local_subchannel_pool': 1,
  // A link is never retried on its channel: each attempt has a channel of its own, see ReconnectingLink.
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 500,
  'grpc.enable_retries': 0,
  // Connect to other nodes directly, even if the environment names an HTTP proxy.
  'grpc.enable_http_proxy': 0,
  // Do not look up a gRPC service configuration in DNS TXT records.
  'grpc.service_config_disable_resolution': 1,
};

/** Passes messages through grpc-js as bytes. The link decodes them itself, so that it can report a malformed one. */
export const asIs = (bytes: Buffer | Uint8Array): Buffer => asBuffer(bytes);

export const PEER_SERVICE = {
  link: {
    path: PEER_LINK_PATH,
    requestStream: true,
    responseStream: true,
    requestSerialize: asIs,
    requestDeserialize: asIs,
    responseSerialize: asIs,
    responseDeserialize: asIs,
  },
} as const;
