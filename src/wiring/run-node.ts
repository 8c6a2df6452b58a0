/**
 * Starts a node: it opens a backend, builds the node on it, and binds its ports. This wiring chooses the adapters and
 * the engine. The node itself sees them only through ports.
 *
 * Keys and the advertised address are checked before anything is written. A new node also checks that its ports are
 * free, so that a refused start leaves no data directory behind. A node that stops closes its ports before its store,
 * so accepted calls can finish.
 */

import { readSecurity, type Security } from '../adapters/cluster-security.js';
import { directoryError } from '../adapters/data-directory/directory-error.js';
import { isDataDirectory, openDataDirectory } from '../adapters/data-directory/open-data-directory.js';
import { openMemoryStorage } from '../adapters/memory/memory-store.js';
import { PrometheusMetrics } from '../adapters/prometheus-metrics.js';
import { ReadLogFile } from '../adapters/read-log-file.js';
import { recordCollections } from '../adapters/record-collections.js';
import { sha256Digest } from '../adapters/sha256-digest.js';
import { ownAddress } from '../adapters/swim/own-address.js';
import { systemClock } from '../adapters/system-clock.js';
import { systemRandom } from '../adapters/system-random.js';
import { type Config, publishedAddressOf } from '../config.js';
import { UNLOCKED_GATE } from '../core/access/authentication-gate.js';
import type { CustomerStore } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Model } from '../core/model/index.js';
import { shrinkBufferPool } from '../lib/binary/buffer-pool.js';
import {
  advertisableHost,
  formatHostPort,
  isLoopback,
  parseHostPort,
  portAfter,
} from '../lib/network/host-port.js';
import { openFilesLimit } from '../lib/system/open-files-limit.js';
import type { Cancel } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import type { Metrics } from '../ports/metrics.js';
import { NODE_METRIC_DEFINITIONS } from '../ports/node-metrics.js';
import { ConnectionBudget } from '../server/connection-budget.js';
import { type GrpcServer, startControlServer, startGrpcServer } from '../server/grpc/grpc-server.js';
import type { HttpServer } from '../server/http/http-server.js';
import { refuseTaken } from '../server/listen.js';
import { MemoryBudget } from '../server/memory-budget.js';
import { deservesCallers } from '../server/metrics-pages.js';
import { type MetricsServer, startMetricsServer } from '../server/metrics-server.js';
import { CallMeters } from '../service/call-meters.js';
import { LongTurns } from '../service/long-turns.js';
import type { NodeParts, NodeSettings } from '../service/node.js';
import type { ShopNode } from '../service/shop/shop.js';
import {
  advertisedAddress,
  type Backend,
  type BackendOptions,
  postgresBackend,
  raftBackend,
} from './backends.js';
import {
  type HttpPorts,
  type HttpServices,
  httpAddressOf,
  portsOfNeighbours,
  requiredHttpAddresses,
  startHttpPorts,
} from './http-ports.js';
import { loopGuardFor } from './loop-guards.js';
import type { RunningNode } from './running-node.js';
import { SOFTWARE_VERSION } from './software-version.js';

/** How long calls in progress may take once the node is asked to stop. */
const STOP_GRACE_MS = 5000;
/** How long a stopping node waits for others to take over its partitions. They need some tens of milliseconds. */
const HAND_OVER_MS = 500;

/**
 * Starts a node with a model that is already loaded. It throws like `startNode`.
 * @param openMemory opens the storage of an ephemeral node
 */
export async function runNode(
  config: Config & Pick<NodeSettings, 'rebuildsViews'>,
  model: Model,
  logger: Logger,
  openMemory = openMemoryStorage,
): Promise<RunningNode> {
  shrinkBufferPool();
  const addresses = addressesOf(config);
  // These checks come before anything is written, so that a refused start leaves nothing behind.
  const isOnPostgres = config.postgres !== '';
  const { control, peer, gossip, metrics } = addresses;
  const security = await readSecurity(config, isOnPostgres ? undefined : { gossip, peer });
  if (isOnPostgres) checkReachable(config, addresses);
  else await ownAddress(gossip, config.advertise || undefined);
  if (isOnPostgres || (!config.ephemeral && !isDataDirectory(config.dataDir))) {
    const ports = [config.listen, control, peer, metrics, ...requiredHttpAddresses(config)];
    await refuseTaken(ports, isOnPostgres ? [] : [gossip]);
  }
  const readLog =
    config.readLog === '' ? undefined : await ReadLogFile.open(config.readLog, systemClock, logger);
  try {
    return await openAndServe({ config, addresses, security, model, logger, readLog }, openMemory);
  } catch (error) {
    security.tls?.stop();
    await readLog?.close();
    throw error;
  }
}

async function openAndServe(known: ServeOptions, openMemory: typeof openMemoryStorage): Promise<RunningNode> {
  const { config } = known;
  if (config.postgres !== '') return await serve(known, await postgresBackend(known));
  const opened = config.ephemeral
    ? await openMemory()
    : await openDataDirectory(config.dataDir, config.storeCacheBytes, known.logger);
  try {
    return await serve(known, raftBackend(known, opened));
  } catch (error) {
    await opened.storage.close().finally(() => opened.release());
    throw config.ephemeral ? error : directoryError(config.dataDir, error);
  }
}

/** The settings that are resolved before the store is opened. */
interface ServeOptions extends BackendOptions {
  readonly config: Config;
  readonly addresses: ListenAddresses;
  readonly model: Model;
  readonly readLog: ReadLogFile | undefined;
}

async function serve(options: ServeOptions, backend: Backend): Promise<RunningNode> {
  const { config, security, model, logger, readLog } = options;
  const { promise: stopped, resolve: hasStopped, reject: hasFailed } = Promise.withResolvers<void>();
  // The embedding program need not await `stopped`, and an unhandled rejection would end the process.
  stopped.catch(() => undefined);
  let servers: Servers | undefined;
  let refusal: RingfoldError | undefined;
  let stop: (() => Promise<void>) | undefined;
  const onFatal = async (error: RingfoldError): Promise<void> => {
    if (servers !== undefined) setServing(servers, false);
    if (error.code === 'NODE_REMOVED' || error.code === 'INVALID_MODEL') refusal = error;
    await backend.recordFailure?.(error);
    // A node without peers does not end after losing its files, because whatever restarts it would begin an empty store
    // in their place.
    if (error.details.lostPath !== undefined && servers !== undefined && !hasPeers()) return;
    hasFailed(error);
    // A node that the cluster has removed or refused stops itself, even when it is embedded in another program.
    if (error === refusal) await stop?.();
  };
  const parts = {
    clock: systemClock,
    random: systemRandom,
    cacheSeed: Buffer.from(systemRandom.uuid()).readInt32LE(),
    digest: sha256Digest,
    logger,
    model,
    loopGuard: await loopGuardFor(model, logger),
    publicPorts: publicPortsOf(config, security),
    admitsOtherMachines: config.insecure || security.tls?.isMutual === true,
    controlAddress: namedControlAddress(config),
    tls: security.tls,
    softwareVersion: SOFTWARE_VERSION,
    onFatal: (error: RingfoldError) => void onFatal(error).catch(() => undefined),
  };
  const opened = await backend.open(parts, parts.onFatal);
  const { node } = opened;
  const hasPeers = () =>
    node.record?.members.some(({ nodeId, status }) => nodeId !== node.nodeId && status !== 'removed') ??
    config.join.length > 0;
  security.tls?.start(logger, {
    host: parseHostPort(advertisedAddress(config, options.addresses.peer))!.host,
    exist: hasPeers,
  });
  const running = await startServers(node, options);
  servers = running;
  try {
    await node.start({
      client: advertisedAddress(config, running.data.address),
      control: advertisedAddress(config, running.control.address),
    });
    const ports = { client: running.data.port, control: running.control.port };
    const reservedPorts = portsOfNeighbours(node.record?.members ?? [], node.nodeId);
    running.http = await startHttpPorts(config, { ...running.services, model, ports }, reservedPorts);
    await node.admission.verdict();
    if (refusal !== undefined) throw refusal;
    void node.joined.then(() => node.admission.whenAdmitted(() => setServing(running, true)));
  } catch (error) {
    await shutDown(node, running, backend);
    throw error;
  }
  let stopping: Promise<void> | undefined;
  const stopServing = async () => {
    setServing(running, false);
    security.tls?.stop();
    await node.handOver(HAND_OVER_MS);
    await shutDown(node, running, backend).finally(() => readLog?.close());
  };
  stop = () => {
    stopping ??= stopServing().then(hasStopped);
    return stopping;
  };
  return {
    address: running.data.address,
    controlAddress: running.control.address,
    metricsAddress: running.metrics.address,
    httpUrl: running.http.data?.url,
    controlHttpUrl: running.http.control?.url,
    trackingUrl: running.tracking?.url,
    ...opened.addresses(),
    nodeId: node.nodeId,
    get clusterId() {
      return node.clusterId;
    },
    dataDirectory: backend.dataDirectory,
    database: node.engine.admin.database?.location,
    get partitionCount() {
      return opened.partitionCount() || config.partitions;
    },
    aggregateTypes: model.aggregates.map(({ type }) => type),
    store: running.store,
    admin: node.admin,
    get quarantined() {
      return node.quarantined;
    },
    get isModelUnconfirmed() {
      return !node.admission.isOpen;
    },
    get isUpgradeWaiting() {
      return node.isUpgradeWaiting;
    },
    stopped,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

interface Servers {
  store: CustomerStore;
  data: GrpcServer;
  control: GrpcServer;
  metrics: MetricsServer;
  /** Empty until the node has started. */
  http: HttpPorts;
  tracking: HttpServer | undefined;
  services: Omit<HttpServices, 'model' | 'ports'>;
  stopWatchingTurns: Cancel;
}

/** Sets the answer to gRPC health checks. */
function setServing({ data, control }: Servers, isServing: boolean): void {
  data.setServing(isServing);
  control.setServing(isServing);
}

function watchTurns(logger: Logger, metrics: Metrics): Cancel {
  const longTurns = new LongTurns(systemClock, logger, metrics);
  const stopRecording = recordCollections(systemClock.scheduler);
  return () => {
    longTurns.close();
    stopRecording();
  };
}

async function startServers(
  node: ShopNode,
  { config, addresses, security: { tls }, model, logger, readLog }: ServeOptions,
): Promise<Servers> {
  const started: { close(graceMs: number): Promise<void> }[] = [];
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: true });
  const meters = new CallMeters(metrics, systemClock);
  node.meter(metrics);
  const { gate, engine, watches, slowRequests } = node;
  const dispatcher = node.dispatcher({ access: { gate, model, readLog }, meters });
  const trusted = node.dispatcher({ access: undefined, meters });
  const connectionBudget = new ConnectionBudget(openFilesLimit());
  metrics.onScrape((report) => connectionBudget.scrape(report));
  const common = {
    gate,
    logger,
    clock: engine.clock,
    tls,
    budget: new MemoryBudget(systemClock, logger),
    connectionBudget,
    monitoring: { metrics, slowRequests, clock: systemClock },
  };
  const isReady = () => deservesCallers(node.readiness);
  const operators = config.unlock ? { gate: UNLOCKED_GATE, dispatcher: trusted } : { dispatcher };
  if (config.unlock) logger.warn({}, '--unlock: anybody on this machine can use the control port');
  try {
    const data = await startGrpcServer({
      ...common,
      isReady,
      dispatcher,
      watches,
      catalog: engine.catalog,
      listen: config.listen,
      publishedAddresses: config.publishedAddress,
    });
    started.push(data);
    const control = await startControlServer({ ...common, ...operators, isReady, listen: addresses.control });
    started.push(control);
    let tracking: HttpServer | undefined;
    if (config.trackingListen !== '' && config.trackingListen !== 'off') {
      const { startTrackingServer } = await import('../server/tracking/tracking-server.js');
      const { people, sales, admission, deliveryParts, writeKeys: keys } = node.features;
      const parts = {
        store: trusted.calls,
        people,
        sales,
        admission,
        keys,
        digest: sha256Digest,
      };
      tracking = await startTrackingServer({
        ...common,
        ...parts,
        metrics,
        deliveryParts,
        time: engine.clock,
        secretSources: { environment: process.env, directory: config.webhookSecrets },
        listen: config.trackingListen,
      });
      started.push(tracking);
    }
    const pages = await startMetricsServer({
      listen: addresses.metrics,
      metrics,
      gate,
      readiness: () => node.readiness,
      logger,
    });
    const services = {
      ...common,
      calls: dispatcher.calls,
      engine,
      metrics,
      admission: control.admission,
      sessions: node.sessions,
    };
    const stopWatchingTurns = watchTurns(logger, metrics);
    return {
      store: trusted.calls,
      data,
      control,
      metrics: pages,
      http: {},
      tracking,
      services,
      stopWatchingTurns,
    };
  } catch (error) {
    await Promise.all(started.map((server) => server.close(0)));
    await node.close();
    throw error;
  }
}

interface ListenAddresses {
  control: string;
  peer: string;
  gossip: string;
  metrics: string;
}

/** Ports that are not configured follow the client port. */
function addressesOf(config: Config): ListenAddresses {
  const client = parseHostPort(config.listen)!;
  const after = (given: string, offset: number) => given || formatHostPort(portAfter(client, offset));
  return {
    control: after(config.controlListen, 1),
    peer: after(config.peerListen, 2),
    gossip: after(config.gossipListen, 3),
    metrics: after(config.metricsListen, 4),
  };
}

/** Refuses a wildcard address without `--advertise`, because others find this node by its addresses in the database. */
function checkReachable({ listen, advertise }: Config, { peer }: ListenAddresses): void {
  const hidden = [listen, peer].find(
    (address) => advertisableHost(parseHostPort(address)!.host) === undefined,
  );
  if (advertise !== '' || hidden === undefined) return;
  throw new RingfoldError(
    'INVALID_CONFIGURATION',
    `--advertise is missing: other machines cannot use ${hidden}. Set it to a name or IP address by which they reach this one`,
  );
}

function publicPortsOf(config: Config, { tls }: Security): NodeParts['publicPorts'] {
  const { control, peer } = addressesOf(config);
  // The operators' ports serve data too, and so does a peer port without a key.
  const addresses = [config.listen, control, httpAddressOf(config, 'data'), httpAddressOf(config, 'control')];
  if (config.postgres === '' && config.gossipKey.length === 0) addresses.push(peer);
  const isLocal = (address?: string) => address !== undefined && isLoopback(parseHostPort(address)!.host);
  const isClosed = (bound?: string) => !bound || isLocal(bound) || isLocal(publishedAddressOf(config, bound));
  if (addresses.every(isClosed)) return undefined;
  return { hasTls: tls !== undefined, isOpenWithoutAccounts: config.insecure && tls?.isMutual !== true };
}

/** Returns the control port's address, unless a command on this machine finds it by default. */
function namedControlAddress(config: Config): string | undefined {
  const { host, port } = parseHostPort(addressesOf(config).control)!;
  const address = formatHostPort({ host: advertisableHost(host) ?? '127.0.0.1', port });
  return port === 0 || address === '127.0.0.1:7401' ? undefined : address;
}

/** Closes the ports first, so that accepted calls finish before the store closes. */
async function shutDown(node: ShopNode, servers: Servers, backend: Backend): Promise<void> {
  const { data, control, metrics, http, tracking } = servers;
  node.features.admission.close();
  servers.stopWatchingTurns();
  try {
    await Promise.all(
      [data, control, http.data, http.control, tracking].map((server) => server?.close(STOP_GRACE_MS)),
    );
    await metrics.close();
  } finally {
    await node.close().finally(() => backend.release?.());
  }
}
