import type { Calls } from '../../api/calls.js';
import type { ClusterView, MemberView, NodeView } from '../../core/cluster-admin.js';
import type { CallContext } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import type { TlsSource } from '../../lib/network/tls-watcher.js';
import type { Deadlines } from '../../ports/deadlines.js';
import type { Catalog, Ownership } from '../../ports/engine.js';
import type { IdentityProvider } from '../../ports/identity-provider.js';
import type { NodeSessions } from '../../service/access/node-sessions.js';
import type { Admission } from '../admission.js';
import type { CallEnvironment } from '../call-environment.js';
import type { HttpLimits } from './limits.js';
import type { Cluster, Member } from './schemas.js';

/** What the handlers of an HTTP port work with. */
export interface HttpEnvironment extends CallEnvironment {
  /** The dispatcher's calls, as gRPC uses them. */
  calls: Calls;
  model: Model;
  softwareVersion: string;
  /** Feeds need this to compress their message ids. Without it, the ids are never compressed. */
  engine?: { catalog: Pick<Catalog, 'record'>; ownership: Pick<Ownership, 'map'> };
  tls?: TlsSource;
  /** Names of this node, besides `localhost` and IP addresses. */
  hosts: readonly string[];
  /** Origins whose pages may call the API. Undefined: the port has no such option. */
  origins?: readonly string[];
  consoleDirectory: string;
  /** Default: the port ignores cookies. */
  sessions?: NodeSessions;
  /** Default: only a token starts a session. */
  identityProvider?: IdentityProvider;
  /** Only on the control plane's port. */
  control?: ControlPlane;
  /** Other ports of the node, for the links and commands that the console shows. */
  ports: { client: number; control: number; controlHttp?: number };
  limits: HttpLimits;
  deadlines: Deadlines;
}

export interface ControlPlane {
  /** The port of the other HTTP listener, which starts later. Undefined: it is off, or has not started. */
  dataHttpPort(): number | undefined;
  /** Shared with the gRPC control port. */
  admission: Admission;
  diagnose(context: CallContext): Promise<Diagnosis>;
  metrics: { text(): Promise<string> };
}

/** What `ringfold status` finds out. */
export interface Diagnosis
  extends Pick<ClusterView, 'clusterId' | 'nodeId' | 'replicationFactor' | 'partitions' | 'lastBackup'> {
  readonly members: readonly DiagnosedMember[];
  readonly findings: Cluster['findings'];
}

interface DiagnosedMember extends Pick<Member, 'state' | 'severity'> {
  readonly member: MemberView;
  /** Undefined if the member does not answer. */
  readonly node: NodeView | undefined;
}
