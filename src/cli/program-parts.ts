import type { AdminClient } from '../client/admin-types.js';
import type { Client, ConnectOptions } from '../client/types.js';
import type { Config } from '../config.js';
import type { Model } from '../core/model/model.js';
import type { RecoverOptions, RecoveryReport } from '../core/recovery-report.js';
import type { HostPort } from '../lib/host-port.js';
import type { ExitCode } from '../tools/terminal/exit-codes.js';
import type { Terminal } from '../tools/terminal/terminal.js';
import type { LaunchNode } from './local-cluster/launched-node.js';

export type Connect = (options: ConnectOptions) => Client | Promise<Client>;
export type ConnectAdmin = (options: ConnectOptions) => AdminClient | Promise<AdminClient>;

/** What the composition root puts into the command line: all that it cannot import itself. */
export interface ProgramParts {
  /** Of this package, for `--version`. */
  version: string;
  connect: Connect;
  /** To a control port. */
  connectAdmin: ConnectAdmin;
  startNode: StartNode;
  /** The model of a node that is started with these files. @throws INVALID_MODEL */
  loadModel(files: readonly string[]): Promise<Model>;
  /** Has this process wait for all others of the machine, such as a node. */
  letOthersGoFirst(): void;
  recover: Recover;
  /** In a process of its own. */
  launchNode: LaunchNode;
  /** Whether a node could have so many ports in a row, from this one on. */
  areFree(first: HostPort, portCount: number): Promise<boolean>;
  terminal: Terminal;
  /** Told once, when a command has run to its end. */
  finish(exitCode: ExitCode): void;
}

/** Starts a node. Rejects when it cannot serve. */
export type StartNode = (config: Config) => Promise<RunningNode>;

export interface RunningNode {
  /** `host:port` where clients connect; with the real port. So are the others. */
  readonly address: string;
  /** Where operators connect. */
  readonly controlAddress: string;
  /** Where other nodes connect. */
  readonly peerAddress: string;
  /** UDP: what `--join` of other nodes names. */
  readonly gossipAddress: string;
  /** HTTP, for monitoring. */
  readonly metricsAddress: string;
  /** Of the HTTP API and the console, such as `http://127.0.0.1:7405`. Undefined: that port is not served. */
  readonly httpUrl?: string;
  /** The same for operators. */
  readonly controlHttpUrl?: string;
  readonly nodeId: string;
  /** Empty while the node is still joining a cluster. */
  readonly clusterId: string;
  /** Undefined when everything is in memory. */
  readonly dataDirectory: string | undefined;
  readonly partitionCount: number;
  /** Partitions that are damaged and not served. */
  readonly quarantined: readonly { partition: number; reason: string }[];
  /** The node is alone, and its data could be upgraded to what this version can do. */
  readonly isUpgradeWaiting: boolean;
  /** Resolves when the node has stopped as asked; rejects when it had to give up by itself. */
  readonly stopped: Promise<void>;
  /** Answers what is under way, then lets go of the store. Idempotent. */
  stop(): Promise<void>;
}

/** Looks a data directory over that no node is using. */
export type Recover = (options: RecoverOptions) => Promise<RecoveryReport>;
