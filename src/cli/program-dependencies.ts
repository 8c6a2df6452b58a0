import type { AdminClient } from '../client/admin-types.js';
import type { Client, ConnectOptions } from '../client/types.js';
import type { Config } from '../config.js';
import type { RingfoldError } from '../core/errors.js';
import type { Model } from '../core/model/model.js';
import type { ModelChange } from '../core/model/model-changes.js';
import type { ModelOutline } from '../core/model/model-outline.js';
import type { Projection } from '../core/model/view-types.js';
import type { RecoverOptions, RecoveryReport } from '../core/recovery-report.js';
import type { HostPort } from '../lib/network/host-port.js';
import type { ExitCode } from '../tools/terminal/exit-codes.js';
import type { Terminal } from '../tools/terminal/terminal.js';
import type { LaunchNode } from './local-cluster/launched-node.js';

export type Connect = (options: ConnectOptions) => Client | Promise<Client>;
export type ConnectAdmin = (options: ConnectOptions) => AdminClient | Promise<AdminClient>;

/** Everything that the command line cannot import itself. `main.ts` supplies it. */
export interface ProgramParts {
  /** The package's version, for `--version`. */
  version: string;
  connect: Connect;
  /** Connects to a control port. */
  connectAdmin: ConnectAdmin;
  startNode: StartNode;
  startWatchedNode(config: Config): Promise<WatchedNode>;
  /** Loads the model that a node would have with these files. @throws INVALID_MODEL */
  loadModel(files: readonly string[]): Promise<Model>;
  loadSegmentCheck(): Promise<SegmentCheck>;
  /** Lowers this process's priority, in favour of a node on the same machine. */
  lowerPriority(): void;
  /** Sets a flag of V8, unless the operator has given it a value. */
  setV8Flag(flag: string): void;
  recover: Recover;
  /** The SQL that creates the schema with this name. */
  postgresSchema(name: string, isForCitus: boolean): Promise<string>;
  /** Starts a node in a child process. */
  launchNode: LaunchNode;
  /** Whether `portCount` ports in a row are free. */
  areFree(first: HostPort, portCount: number): Promise<boolean>;
  terminal: Terminal;
  /** Called once, when a command has run to its end. */
  finish(exitCode: ExitCode): void;
}

/** Says why a segment that fits the `earlier` model would fail with `model`. The condition is a JSON text. */
export type SegmentCheck = (
  segment: { name: string; condition: string },
  model: Model,
  earlier?: { aggregates: ModelOutline },
) => string | undefined;

/** Starts a node. Rejects when it cannot serve. */
export type StartNode = (config: Config & { aggregates?: readonly Projection[] }) => Promise<RunningNode>;

export interface RunningNode {
  /** `host:port` where clients connect. All addresses have the port that was really bound. */
  readonly address: string;
  /** Where operators connect. */
  readonly controlAddress: string;
  /** Where other nodes connect. */
  readonly peerAddress: string;
  /** The UDP address that other nodes name in `--join`. Empty on PostgreSQL. */
  readonly gossipAddress: string;
  /** HTTP, for monitoring. */
  readonly metricsAddress: string;
  /** The URL of the HTTP API and the console, such as `http://127.0.0.1:7405`. Undefined if that port is not served. */
  readonly httpUrl?: string;
  /** The URL of the operators' HTTP port. Undefined if that port is not served. */
  readonly controlHttpUrl?: string;
  /** The URL of the tracking API, if it is served. */
  readonly trackingUrl?: string;
  readonly nodeId: string;
  /** Empty while the node is still joining a cluster. */
  readonly clusterId: string;
  /** Undefined when everything is in memory, or in PostgreSQL. */
  readonly dataDirectory: string | undefined;
  /** The PostgreSQL hosts, database and schema, if the data is there. */
  readonly database?: string;
  readonly partitionCount: number;
  /** The aggregates of the node's model, including the built-in ones. */
  readonly aggregateTypes: readonly string[];
  /** Partitions that are damaged and not served. */
  readonly quarantined: readonly { partition: number; reason: string }[];
  /** The node has a changed model, and serves nothing until a majority has confirmed it. */
  readonly isModelUnconfirmed: boolean;
  /** The node is alone, and its data can be upgraded to this version's feature level. */
  readonly isUpgradeWaiting: boolean;
  /** Resolves when the node has stopped on request. Rejects when it stops after a fatal error. */
  readonly stopped: Promise<void>;
  /** Answers the calls in progress, then releases the store. Idempotent. */
  stop(): Promise<void>;
}

/** A node that follows its model files. */
export interface WatchedNode {
  /** The current node. Each restart replaces it. */
  readonly node: RunningNode;
  /** Restarts the node after each change, until `stopped`. Throws the error that ends the node. */
  reloads(stopped: AbortSignal): AsyncIterable<ModelReload>;
}

/** After a failure, the node runs with the model that it had. `staleFiles` have changed, but were not read again. */
export type ModelReload =
  | { readonly failure: RingfoldError }
  | { readonly changes: readonly ModelChange[]; readonly staleFiles: readonly string[] };

/** Checks, and can repair, a data directory that no node is using. */
export type Recover = (options: RecoverOptions) => Promise<RecoveryReport>;
