import { CLUSTER_ADMIN_SERVICE_NAME, CONTROL_CALLS } from '../api/control-calls.js';
import type { AccessAdmin } from '../core/access/access-admin.js';
import type { ClusterAdmin } from '../core/cluster-admin.js';
import { RingfoldError } from '../core/errors.js';
import { Admission, type AdmissionLimits, CONTROL_LIMITS } from './admission.js';
import { clusterAdminHandlers } from './cluster-admin-service.js';
import { type GrpcServer, type ListenOptions, type Plane, startPlane } from './plane.js';

export interface ControlServerOptions extends ListenOptions {
  admin: ClusterAdmin;
  /** Default: there are none, and none can be granted. */
  accounts?: AccessAdmin;
  /** Default: `CONTROL_LIMITS`. */
  limits?: Partial<AdmissionLimits>;
}

export interface ControlServer extends GrpcServer {
  /** The control plane's HTTP port shares it. */
  readonly admission: Admission;
}

/**
 * Serves the control plane: the cluster's administration, health and reflection.
 *
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION
 */
export async function startControlServer(options: ControlServerOptions): Promise<ControlServer> {
  const { admin, accounts = NO_ACCOUNTS, limits, ...listenOptions } = options;
  const admission = new Admission({ ...CONTROL_LIMITS, ...limits }, options.clock);
  const plane = {
    purpose: 'operators',
    serviceName: CLUSTER_ADMIN_SERVICE_NAME,
    service: CONTROL_CALLS,
    handlers: (environment) => clusterAdminHandlers(admin, accounts, admission, environment),
  } satisfies Plane;
  return { ...(await startPlane(plane, listenOptions)), admission };
}

const NO_ACCOUNTS: AccessAdmin = {
  listAccounts: async () => [],
  changeAccess: () => Promise.reject(new RingfoldError('INVALID_ARGUMENT', 'this server keeps no accounts')),
};
