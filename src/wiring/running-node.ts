/// <reference lib="esnext.disposable" preserve="true" />
// A program that compiles against this file may have a target without `Symbol.asyncDispose`.
import type { ClusterAdmin } from '../core/cluster-admin.js';
import type { CustomerStore } from '../core/customer-store.js';

/** A node that serves. */
export interface RunningNode extends AsyncDisposable {
  /** `host:port` where clients connect, with the port that was really bound. */
  readonly address: string;
  /** Where operators connect. */
  readonly controlAddress: string;
  /** HTTP, for monitoring. */
  readonly metricsAddress: string;
  /** The URL of the HTTP API and the console, such as `http://127.0.0.1:7405`. Undefined: that port is not served. */
  readonly httpUrl?: string;
  /** The URL of the operators' HTTP port. Undefined if that port is not served. */
  readonly controlHttpUrl?: string;
  /** The URL of the tracking API. Undefined: that port is not served. */
  readonly trackingUrl?: string;
  /** Where other nodes connect. */
  readonly peerAddress: string;
  /** The UDP address that other nodes name in `join`. Empty on PostgreSQL. */
  readonly gossipAddress: string;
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
  /** The node's store in this process, with all rights. */
  readonly store: CustomerStore;
  /** What the node knows of its cluster. */
  readonly admin: ClusterAdmin;
  /** Partitions that are damaged and not served. */
  readonly quarantined: readonly { partition: number; reason: string }[];
  /** The node has a changed model, and serves nothing until a majority has confirmed it. */
  readonly isModelUnconfirmed: boolean;
  /** The node is alone, and `admin.upgrade` can raise its data to this version's feature level. */
  readonly isUpgradeWaiting: boolean;
  /**
   * Resolves when the node has stopped on request. Rejects after a fatal error. If the cluster has removed the node
   * (NODE_REMOVED) or refused its model (INVALID_MODEL), the node also stops by itself.
   */
  readonly stopped: Promise<void>;
  /** Answers the calls in progress, then releases the store. Idempotent. */
  stop(): Promise<void>;
}
