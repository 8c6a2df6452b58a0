import type { ChannelOptions } from '@grpc/grpc-js';

/** The largest answer: a state of 4 MiB or a step of a stream, with its envelope. */
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;
const RECONNECT_BACKOFF_MS_MIN = 50;
const RECONNECT_BACKOFF_MS_MAX = 500;
const KEEPALIVE_TIME_MS = 10_000;
const KEEPALIVE_TIMEOUT_MS = 5_000;
/**
 * The client closes a connection after this idle time. Load balancers and firewalls silently drop connections that are
 * idle for longer.
 */
const IDLE_MS_MAX = 30_000;

export const CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
  // By default grpc-js waits 1 s before the first new attempt and up to 120 s later on; a node restarts in less.
  'grpc.initial_reconnect_backoff_ms': RECONNECT_BACKOFF_MS_MIN,
  'grpc.max_reconnect_backoff_ms': RECONNECT_BACKOFF_MS_MAX,
  // By default a name is looked up every 30 s at most; a node may come back with another address at once.
  'grpc.dns_min_time_between_resolutions_ms': RECONNECT_BACKOFF_MS_MAX,
  // Keepalives reveal a node that vanished silently while a subscription waits for it.
  'grpc.keepalive_time_ms': KEEPALIVE_TIME_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  'grpc.client_idle_timeout_ms': IDLE_MS_MAX,
  // Connections of our own, so that closing the client closes them.
  'grpc.use_local_subchannel_pool': 1,
  // The client retries by itself, because it knows which errors are final.
  'grpc.enable_retries': 0,
  // The web proxy in the environment is not meant for nodes.
  'grpc.enable_http_proxy': 0,
  // The client uses no service configuration, so it does not ask DNS for the TXT record.
  'grpc.service_config_disable_resolution': 1,
  // Turn off the bookkeeping for channelz, a debug service that the client does not offer.
  'grpc.enable_channelz': 0,
};
