import type { Gate } from '../../core/access/gate.js';
import type { Origin } from '../../core/cluster/origin.js';
import type { ClusterAdmin, ClusterView, MemberView, NodeView } from '../../core/cluster-admin.js';
import type { EventConsumers } from '../../core/consumers.js';
import type { CustomerQueries } from '../../core/customer-queries.js';
import type { CallContext, CustomerStore } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { PartitionMap } from '../../core/partition-map.js';
import type { Admission } from '../admission.js';
import type { CallEnvironment } from '../call-environment.js';
import type { ServerTls } from '../server-tls.js';
import type { HttpLimits } from './limits.js';

/** What the handlers of an HTTP port work with. */
export interface HttpEnvironment extends CallEnvironment {
  gate: Gate;
  store: CustomerStore;
  queries: CustomerQueries;
  consumers: EventConsumers;
  model: Model;
  softwareVersion: string;
  /** Default: the ids of feeds are never compressed. */
  cluster?: { map(): PartitionMap; featureLevel(): number; origins(): readonly Origin[] };
  tls?: ServerTls;
  /** Names of this node, besides `localhost` and IP addresses. */
  hosts: readonly string[];
  /** Origins whose pages may call the API. Undefined: the port has no such option. */
  origins?: readonly string[];
  consoleDirectory: string;
  /** Only on the control plane's port. */
  control?: ControlPlane;
  /** Other ports of the node, for the links and commands that the console shows. */
  ports: { client: number; control: number; controlHttp?: number };
  limits: HttpLimits;
}

export interface ControlPlane {
  admin: ClusterAdmin;
  /** Shared with the gRPC control port. */
  admission: Admission;
  diagnose(context: CallContext): Promise<Diagnosis>;
  metrics: { text(): Promise<string> };
}

/** What `ringfold status` finds out. */
export interface Diagnosis
  extends Pick<ClusterView, 'clusterId' | 'nodeId' | 'replicationFactor' | 'partitions' | 'lastBackup'> {
  /** `node` is undefined for a member that does not answer. */
  readonly members: readonly { readonly member: MemberView; readonly node: NodeView | undefined }[];
  readonly findings: readonly { severity: 'problem' | 'warning'; kind: string; message: string }[];
}
