import { randomUUID } from 'node:crypto';
import { grpcPeerTransport } from '../../src/adapters/grpc-peer/grpc-peer-transport.js';
import { makeHashringRing } from '../../src/adapters/hashring-ring.js';
import { connectionSettings } from '../../src/adapters/postgres/connection-url.js';
import { PgDatabase } from '../../src/adapters/postgres/pg-database.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { declarationOf } from '../../src/core/model/declare-model.js';
import { customerModel } from '../../src/core/model/index.js';
import { PostgresEngine, type PostgresSettings } from '../../src/engines/postgres/postgres-engine.js';
import { schemaScript } from '../../src/engines/postgres/schema.js';
import type { PeerTransport } from '../../src/ports/peer-transport.js';
import type { SqlDatabase } from '../../src/ports/sql-database.js';
import { type NodeSettings, RingfoldNode } from '../../src/service/node.js';
import type { FeatureSet, NodeFeatures } from '../../src/service/node-features.js';
import { SHOP, type ShopNode } from '../../src/service/shop/shop.js';
import { nobody } from './nobody.js';
import { silentLogger, type TestNodeOptions, testSettings } from './open-node.js';
import { seededRandom } from './seeds.js';

export interface PostgresNodeOptions
  extends Pick<TestNodeOptions, 'model' | 'clock' | 'logger' | 'onFatal' | 'jobObserver'> {
  url: string;
  schema: string;
  settings?: Partial<NodeSettings & PostgresSettings>;
  /** Whether the node listens for other nodes. Default: it does. */
  hasPeers?: boolean;
  /** Gets the node's transport, so that a test can close it. */
  onTransport?: (transport: PeerTransport) => void;
  /** Stands between the node and its connections. */
  wrap?: (database: SqlDatabase) => SqlDatabase;
}

export function newSchemaName(): string {
  return `test_${randomUUID().replaceAll('-', '')}`;
}

export function connectDatabase(url: string): PgDatabase {
  return new PgDatabase(connectionSettings(url, process.env));
}

const distributedSchemas = new Map<string, Promise<unknown>>();

/** Creates a schema once, as the administrator of a Citus coordinator does. */
async function distribute({ url, schema }: PostgresNodeOptions): Promise<void> {
  if (!distributedSchemas.has(schema)) {
    const database = connectDatabase(url);
    const created = database.writes.query(schemaScript(schema, true)).finally(() => database.close());
    distributedSchemas.set(schema, created);
  }
  await distributedSchemas.get(schema);
}

const NO_SERVERS = { client: '127.0.0.1:1', control: '127.0.0.1:1' };

/** A started node on PostgreSQL in this process, without servers for clients. */
export async function startPostgresNode(options: PostgresNodeOptions): Promise<ShopNode> {
  const node = await openPostgresNode(options);
  await node.start(NO_SERVERS);
  return node;
}

/** As `startPostgresNode`, but only the engine is started. The node serves, and runs no jobs until its own `start`. */
export function openPostgresNode(options: PostgresNodeOptions): Promise<ShopNode> {
  return openPostgresNodeWith(SHOP, options);
}

export async function openPostgresNodeWith<Features extends NodeFeatures>(
  featureSet: FeatureSet<Features>,
  options: PostgresNodeOptions,
): Promise<RingfoldNode<Features>> {
  const {
    clock = systemClock,
    logger = silentLogger,
    hasPeers = true,
    wrap = (database) => database,
  } = options;
  const settings = {
    ...testSettings,
    storeCacheBytes: 1024 * 1024,
    postgresSchema: options.schema,
    ...options.settings,
  };
  if (process.env.RINGFOLD_TEST_CITUS !== undefined) await distribute(options);
  const system = { clock, logger, random: seededRandom };
  const engine = await PostgresEngine.create(
    {
      ...system,
      database: wrap(connectDatabase(options.url)),
      peers: (self, key) => {
        const transport = hasPeers
          ? grpcPeerTransport({ ...system, listen: '127.0.0.1:0', self, keys: [key] })
          : nobody;
        options.onTransport?.(transport);
        return transport;
      },
      advertised: (address) => address,
      makeRing: makeHashringRing,
      onFatal:
        options.onFatal ??
        ((error) => {
          throw error;
        }),
    },
    settings,
  );
  const parts = {
    ...system,
    model: options.model ?? customerModel,
    digest: sha256Digest,
    softwareVersion: 'test',
    jobObserver: options.jobObserver,
  };
  const node = await RingfoldNode.open(engine, featureSet, parts, settings);
  const declaration = declarationOf(parts.model, settings.acceptChange);
  await engine
    .start(NO_SERVERS, settings.rebuildsViews ? { ...declaration, definitions: [] } : declaration)
    .catch(async (error: unknown) => {
      await node.close();
      throw error;
    });
  engine.start = async () => undefined;
  await node.admission.verdict();
  return node;
}
