import type { z } from 'zod';
import {
  address,
  addressList,
  addressOrOff,
  cacheSize,
  choice,
  duration,
  hostNameList,
  integer,
  list,
  type OptionKind,
  oddInteger,
  optionalAddress,
  optionalHost,
  optionalText,
  originList,
  size,
  sizeOrNone,
  text,
  toggle,
} from './option-kinds.js';

/**
 * Every option of a node, told once: flags, environment, file, `--help` and docs/reference/configuration.md come from here.
 * A flag is the name in kebab case, an environment variable is RINGFOLD_ and the name in capitals.
 */
export const OPTIONS = {
  dataDir: text('path', './ringfold-data', 'Directory of the store. Created if it does not exist.'),
  ephemeral: toggle(
    'Keep everything in memory, and lose it when the node stops. For tests; --data-dir is not used.',
  ),
  listen: address('127.0.0.1:7400', 'Address for clients. Port 0 picks a free port.'),
  controlListen: optionalAddress(
    'the host of --listen, its port + 1',
    'Address for operators (`ringfold status`).',
  ),
  peerListen: optionalAddress('the host of --listen, its port + 2', 'Address for other nodes.'),
  gossipListen: optionalAddress(
    'the host of --listen, its port + 3',
    'UDP address at which nodes find each other. Other nodes name it in --join.',
  ),
  metricsListen: optionalAddress(
    'the host of --listen, its port + 4',
    'HTTP address for monitoring: /metrics, /healthz, /readyz.',
  ),
  httpListen: addressOrOff(
    'the host of --listen, its port + 5',
    'Address of the HTTP API and the console, or off.',
  ),
  controlHttpListen: addressOrOff(
    'the host of --control-listen, the port of --listen + 6',
    'Address of the HTTP API and the console for operators, or off.',
  ),
  httpHost: hostNameList(
    'Host names that HTTP clients use for this node. Needed only without access control and TLS.',
  ),
  httpCorsOrigin: originList('Origins of web pages that may call the API at --http-listen.'),
  advertise: optionalHost(
    'Host name or IP address that other machines use for this node, if it differs from the one it listens on.',
  ),
  join: addressList(
    'Gossip addresses of nodes in the cluster to join. Without it a new node creates a cluster.',
  ),
  bootstrap: toggle(
    'For a first start with --join: create the cluster as soon as all nodes named there are up and none has a cluster.',
  ),
  zone: optionalText(
    'zone',
    'Rack or data centre of this node. The replicas of a partition are spread over zones. Default: a zone of its own.',
  ),
  replicationFactor: oddInteger(
    1,
    9,
    3,
    'Replicas of each partition, if there are enough nodes. Fixed when the cluster is created.',
  ),
  gossipKey: list(
    'key',
    'Cluster key: 32 bytes in base64 (openssl rand -base64 32), the same on all nodes. If there are several, the node uses the first and accepts all. Prefer the environment variable: other users can see flags.',
  ),
  tlsCert: optionalText(
    'path',
    'Certificate of this node (PEM), for the client, control and HTTP ports. The peer port uses it only with --tls-ca.',
  ),
  tlsKey: optionalText('path', 'Private key of --tls-cert (PEM).'),
  tlsCa: optionalText(
    'path',
    'Certificate authorities (PEM). Clients, operators and other nodes must then show a certificate from one of them. Without it, traffic between nodes is not encrypted.',
  ),
  insecure: toggle(
    'Allow other machines to reach the gossip and peer ports without a key. Anyone who reaches them can read and change everything.',
  ),
  unlock: toggle('Let the control port ask for no token, to replace a lost one. It must listen on loopback.'),
  readLog: optionalText('path', 'File that gets a line of JSON for each read: who read what, and when.'),
  heartbeatMs: duration('10ms', '10s', '150ms', 'Interval at which leaders contact their followers.'),
  electionTimeoutMs: duration(
    '50ms',
    '1m',
    '600ms',
    'Followers elect a new leader after one to one and a half times this time without contact. At least 3 times --heartbeat-ms.',
  ),
  replaceAfterMs: duration(
    '1s',
    '30d',
    '5m',
    'Time after which a silent node is declared dead and its replicas are rebuilt on other nodes.',
  ),
  snapshotBytesPerSecond: size(
    '64KiB',
    '100GiB',
    '64MiB',
    'Maximum rate at which this node copies replicas to other nodes, per second.',
  ),
  concurrentMoves: integer(
    1,
    1000,
    4,
    'Partitions led by this node that can move a replica at the same time.',
  ),
  splitSizeBytes: sizeOrNone(
    '1MiB',
    '1TiB',
    '1GiB',
    'Size on disk from which a partition is split in the middle, by the node that leads it. 0: never.',
  ),
  model: list(
    'file',
    'TypeScript or JavaScript files with aggregates. They replace built-in ones of the same type.',
  ),
  partitions: integer(1, 4096, 8, 'Partitions of a new cluster. There are more once some are split.'),
  foldCacheBytes: cacheSize(
    { divisor: 16, atMost: '512MiB' },
    'Memory for folded states. Lookups of cached customers are fastest.',
  ),
  customerCacheBytes: cacheSize(
    { divisor: 32, atMost: '256MiB' },
    'Memory for what an append needs to know about its customer. If the active customers fit, appends do not read the disk.',
  ),
  storeCacheBytes: cacheSize(
    { divisor: 32, atMost: '1GiB' },
    'Memory for blocks read from the files of the store.',
  ),
  mailboxRequestsMax: integer(
    1,
    1_000_000,
    1000,
    'Requests that can wait in one partition. Further ones are refused with RESOURCE_EXHAUSTED, and the client retries.',
  ),
  appendBytesMax: size(
    '1MiB',
    '1TiB',
    '256MiB',
    'Size of all appends waiting for an answer. Further ones are refused with RESOURCE_EXHAUSTED, and the client retries.',
  ),
  batchBytesMax: size(
    '1MiB',
    '256MiB',
    '8MiB',
    'Largest write to the store. Appends that arrive during a write share the next one: a larger value gives more throughput under load, and longer waits.',
  ),
  tailBytesPerPartition: size(
    '16KiB',
    '1GiB',
    '256KiB',
    'Latest events that a partition keeps in memory for subscribers, consumers and indexes; 16 times as much while one catches up. Older events come from disk.',
  ),
  logTailBytesPerPartition: size(
    '16KiB',
    '1GiB',
    '2MiB',
    'Latest log entries that each replica keeps; up to 16 times as much while a replica is copied. A replica that missed more is copied as a whole.',
  ),
  scanConcurrency: integer(
    1,
    64,
    2,
    'Long reads of the store that can run at the same time. Each uses one of four I/O threads, which appends need too.',
  ),
  eraseWithinMs: duration('1s', '1d', '60s', 'Time after a removal within which the data leaves the files.'),
  deriveIntervalMs: duration(
    '10ms',
    '1h',
    '1s',
    'Longest time between updates of indexes and projections. Shorter: more writes. Queries are always up to date.',
  ),
  logLevel: choice(
    ['debug', 'info', 'warn', 'error', 'silent'],
    'info',
    'Least severe level that is logged.',
  ),
  logFormat: choice(
    ['auto', 'text', 'json'],
    'auto',
    'Format of log lines: text for people, JSON for programs. auto is text on a terminal, else JSON.',
  ),
};

type Options = typeof OPTIONS;
export type OptionName = keyof Options;
/** All options with their values; sizes in bytes, durations in milliseconds. */
export type Config = { readonly [Name in OptionName]: z.output<Options[Name]['schema']> };

/** An option as help and docs show it. */
export interface ConfigOption extends Omit<OptionKind, 'schema'> {
  readonly name: OptionName;
  /** `--data-dir` */
  readonly flag: string;
  /** `RINGFOLD_DATA_DIR` */
  readonly environment: string;
}

export const CONFIG_OPTIONS: readonly ConfigOption[] = Object.entries(OPTIONS).map(([name, option]) => ({
  ...{ name: name as OptionName, flag: flagOf(name), environment: environmentOf(name) },
  ...{ kind: option.kind, placeholder: option.placeholder, range: option.range },
  ...{ default: option.default, meaning: option.meaning },
}));

/** `--data-dir` for `dataDir` */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function environmentOf(name: string): string {
  return `RINGFOLD_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}
