/**
 * Declares each option of a node once, with its kind, default and description. A kind (`option-kinds.ts`) parses the
 * value and describes its range, so help, docs and validation cannot disagree. Parsed sizes are in bytes, and durations
 * in milliseconds. Checks that span several options are in `conflicts.ts`.
 */

import type { z } from 'zod';
import {
  address,
  addressList,
  addressOrOff,
  addressPairList,
  cacheSize,
  choice,
  duration,
  durationOrOff,
  hostNameList,
  integer,
  list,
  type OptionKind,
  oddInteger,
  optionalAddress,
  optionalHost,
  optionalSecureUrl,
  optionalText,
  originList,
  secureDirectoryUrlList,
  size,
  sizeOrNone,
  sqlName,
  text,
  toggle,
} from './option-kinds.js';

export const POSTGRES_PARTITIONS = 64;

/**
 * Every option of a node. Flags, variables, the file, `--help` and docs/reference/configuration.md derive from this table.
 * A flag is the name in kebab case, an environment variable is RINGFOLD_ and the name in capitals.
 */
export const OPTIONS = {
  dataDir: text(
    'path',
    './ringfold-data',
    'Directory for the data. Created if it does not exist. Not used with --postgres.',
  ),
  ephemeral: toggle(
    'Keep all data in memory and lose it when the node stops. Meant for tests; ignores --data-dir.',
  ),
  postgres: optionalText(
    'URL',
    'Keep the data in this PostgreSQL database, and nothing on disk: postgres://user@host/database. Nodes with the same database and schema form a cluster. Options for replicas, elections, gossip and splits then have no effect. Prefer the environment variable, because other users can see flags.',
  ),
  postgresSchema: sqlName('ringfold', "Schema for Ringfold's tables in the --postgres database."),
  listen: address('127.0.0.1:7400', 'Address for clients. Port 0 picks a free port.'),
  controlListen: optionalAddress(
    'the --listen address with its port + 1',
    'Address for operator commands, such as `ringfold status`.',
  ),
  peerListen: optionalAddress('the --listen address with its port + 2', 'Address for other nodes.'),
  gossipListen: optionalAddress(
    'the --listen address with its port + 3',
    'UDP address for discovery. Other nodes pass it to --join.',
  ),
  metricsListen: optionalAddress(
    'the --listen address with its port + 4',
    'HTTP address for monitoring: /metrics, /healthz, /readyz.',
  ),
  httpListen: addressOrOff(
    'the --listen address with its port + 5',
    'Address of the HTTP API and the console, or off.',
  ),
  controlHttpListen: addressOrOff(
    'the --control-listen host with the --listen port + 6',
    'Address of the HTTP API and the console for operators, or off.',
  ),
  trackingListen: addressOrOff(
    'off',
    "Address of the tracking API, which takes events from Segment's libraries and webhooks from shops.",
  ),
  webhookSecrets: optionalText(
    'path',
    "Directory with the vendors' signing secrets: one file for each webhook key, named like the key. Changes need no restart. Secrets can also be in RINGFOLD_WEBHOOK_SECRET_NAME.",
  ),
  httpHost: hostNameList(
    'Host names that HTTP clients use for this node. Needed only if both access control and TLS are off.',
  ),
  httpCorsOrigin: originList('Origins of web pages that may call the API at --http-listen.'),
  advertise: optionalHost(
    'Host name or IP address that other machines use for this node, if it differs from the one it listens on.',
  ),
  publishedAddress: addressPairList(
    "Each node's advertised client address, and the address at which clients outside a container network reach it. A client that connects to a published address gets the others too. Set the same list on all nodes. It can also name their other ports.",
  ),
  join: addressList(
    'Gossip addresses of the cluster to join. Without this option, a new node creates its own cluster.',
  ),
  bootstrap: toggle(
    'Create a cluster on the first start, once all nodes in --join are up and none of them belongs to a cluster.',
  ),
  zone: optionalText(
    'zone',
    'Rack or data centre of this node. The replicas of a partition are spread over zones. Default: its host.',
  ),
  replicationFactor: oddInteger(
    1,
    9,
    3,
    'Number of replicas per partition, given enough nodes. Used only to create a cluster. To change it later, run `ringfold replication-factor`.',
  ),
  gossipKey: list(
    'key',
    'Cluster key: 32 bytes in base64 (openssl rand -base64 32), the same on all nodes. It encrypts the traffic between them. With several keys, the node sends with the first and accepts all. Prefer the environment variable, because other users can see flags.',
  ),
  tlsCert: optionalText(
    'path',
    'Certificate of this node (PEM), for the client, control and HTTP ports. The peer port uses it only with --tls-ca. Renewed files need no restart.',
  ),
  tlsKey: optionalText('path', 'Private key of --tls-cert (PEM).'),
  tlsCa: optionalText(
    'path',
    'Certificate authorities (PEM). Clients, operators and other nodes must then present a certificate from one of them.',
  ),
  insecure: toggle(
    'Serve other machines while there are no accounts, and open the gossip and peer ports without a key. Anyone who reaches such a port can read and change everything.',
  ),
  unlock: toggle(
    'Accept calls without a token on the control port, so that you can replace a lost token. The port must be on loopback.',
  ),
  readLog: optionalText('path', 'Audit file with one line of JSON per read: who read what, and when.'),
  oidcIssuer: optionalSecureUrl(
    'Issuer of the OpenID Connect provider at which people sign in to the console.',
  ),
  oidcClientId: optionalText('text', "Ringfold's client id at that provider."),
  oidcClientSecret: optionalText(
    'secret',
    'Secret of that client, unless it is a public one. Prefer the environment variable, because other users can see flags.',
  ),
  oidcGroupsClaim: text('name', 'groups', "The claim that lists a person's groups, such as cognito:groups."),
  oidcTrustedDomain: hostNameList(
    'Email domains whose addresses count as verified even if the provider has not verified them. Anyone who can choose their own address at the provider can then sign in as anyone in these domains.',
  ),
  consoleUrl: secureDirectoryUrlList(
    'Addresses at which people open the console. Register each as a redirect URI at the provider.',
  ),
  heartbeatMs: duration('10ms', '10s', '150ms', 'Interval at which leaders contact their followers.'),
  electionTimeoutMs: duration(
    '50ms',
    '1m',
    '600ms',
    'Time without contact before followers elect a new leader, plus a random delay of up to 50 %. Must be at least 3 times --heartbeat-ms.',
  ),
  confirmEveryRead: toggle(
    'Ask a majority, or the --postgres database, before every linearizable read instead of using leases, so that reads do not depend on clocks. Set it on all nodes.',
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
    'Maximum data per second that this node sends when it copies replicas to other nodes.',
  ),
  concurrentMoves: integer(
    1,
    1000,
    4,
    'Maximum number of simultaneous replica moves for the partitions that this node leads.',
  ),
  splitSizeBytes: sizeOrNone(
    '1MiB',
    '1TiB',
    '1GiB',
    'Size on disk at which this node splits a partition that it leads in half. 0 turns this off.',
  ),
  model: list(
    'file',
    'TypeScript or JavaScript files with your model. An aggregate replaces a built-in one of the same type.',
  ),
  previousModel: list(
    'file',
    'For the first step of a rollout: the files of the model that --model replaces, or `built-in` if there were none. The node stores only what that model can read.',
  ),
  acceptChange: list(
    'name',
    'Start although the model has changed or lost this aggregate, stage, index or projection. Stored results stay as they are. It is needed once, on one node. If all nodes restart together, give it to each.',
  ),
  partitions: integer(
    1,
    4096,
    8,
    `Number of partitions in a new cluster. Splits add more later. With --postgres they never do, and the default is ${POSTGRES_PARTITIONS}.`,
  ),
  foldCacheBytes: cacheSize(
    { divisor: 16, atMost: '512MiB' },
    'Memory for caching states. Lookups of cached customers are fastest.',
  ),
  customerCacheBytes: cacheSize(
    { divisor: 32, atMost: '256MiB' },
    'Memory for caching the customer metadata that appends need. If all active customers fit, appends do not read from disk.',
  ),
  storeCacheBytes: cacheSize(
    { divisor: 32, atMost: '1GiB' },
    'Memory for caching blocks of the data files, or rows of the --postgres database.',
  ),
  mailboxRequestsMax: integer(
    1,
    1_000_000,
    1000,
    'Maximum number of queued requests per partition. Further requests get RESOURCE_EXHAUSTED, and the client retries.',
  ),
  appendBytesMax: size(
    '1MiB',
    '1TiB',
    '256MiB',
    'Maximum total size of the appends in progress. Further appends get RESOURCE_EXHAUSTED, and the client retries.',
  ),
  batchBytesMax: size(
    '1MiB',
    '256MiB',
    '8MiB',
    'Maximum size of one write to disk. Appends that arrive during a write share the next one, so a larger value raises both throughput and latency under load.',
  ),
  tailBytesPerPartition: size(
    '16KiB',
    '1GiB',
    '256KiB',
    'Memory per partition for recent events, which subscribers, consumers and indexes read. It grows up to 16 times while one of them catches up. Older events are read from disk.',
  ),
  logTailBytesPerPartition: size(
    '16KiB',
    '1GiB',
    '2MiB',
    'Size of the recent log entries that each replica keeps for others that lag. It grows up to 16 times while a replica is being copied. A replica that falls further behind gets a full copy.',
  ),
  scanConcurrency: integer(
    1,
    64,
    2,
    'Maximum number of simultaneous long reads from disk. Each takes one of four I/O threads, which appends also need.',
  ),
  eraseWithinMs: duration(
    '1s',
    '1d',
    '60s',
    'Time within which removed data is erased from the files on disk. With --postgres, its rows are deleted, but the database keeps copies for longer.',
  ),
  expireVisitorsMs: durationOrOff(
    '1s',
    '3650d',
    'Quiet time, such as 90d, after which a device is erased if it was never linked and has only activity. Give every node the same value.',
  ),
  deriveIntervalMs: duration(
    '10ms',
    '1h',
    '1s',
    'Longest time between updates of indexes and projections. A shorter time causes more writes. Queries are always up to date.',
  ),
  slowMs: duration(
    '1ms',
    '1d',
    '1s',
    'Requests that take longer, or miss their deadline, are logged at the level info, with the time of each phase.',
  ),
  logLevel: choice(['debug', 'info', 'warn', 'error', 'silent'], 'info', 'Lowest severity that is logged.'),
  logFormat: choice(
    ['auto', 'text', 'json'],
    'auto',
    'Format of the log. With auto, it is text on a terminal and JSON elsewhere.',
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
  name: name as OptionName,
  flag: flagOf(name),
  environment: environmentOf(name),
  kind: option.kind,
  placeholder: option.placeholder,
  range: option.range,
  default: option.default,
  meaning: option.meaning,
}));

/** `--data-dir` for `dataDir` */
export function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function environmentOf(name: string): string {
  return `RINGFOLD_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}
