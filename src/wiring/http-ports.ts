/** Puts a node's two HTTP ports together: one for the data plane, one for operators. */

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Calls } from '../api/calls.js';
import type { Config } from '../config.js';
import type { Member } from '../core/cluster/cluster-record.js';
import type { CallContext } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import { formatHostPort, parseHostPort, portAfter } from '../lib/network/host-port.js';
import type { Clock } from '../ports/clock.js';
import type { IdentityProvider } from '../ports/identity-provider.js';
import type { ControlPlane, Diagnosis } from '../server/http/environment.js';
import { type HttpServer, type HttpServerOptions, startHttpServer } from '../server/http/http-server.js';
import { SOFTWARE_VERSION } from './software-version.js';

/** The options of the two HTTP ports. Each one's default is the client port plus `offset`. */
const PORTS = {
  data: { option: 'httpListen', flag: '--http-listen', offset: 5, hostOf: 'listen' },
  control: { option: 'controlHttpListen', flag: '--control-http-listen', offset: 6, hostOf: 'controlListen' },
} as const;
/** This deadline is short, because a running member answers at once. */
const MEMBER_DEADLINE_MS = 2000;

export type HttpServices = Pick<
  HttpServerOptions,
  | 'gate'
  | 'calls'
  | 'model'
  | 'ports'
  | 'tls'
  | 'clock'
  | 'logger'
  | 'budget'
  | 'connectionBudget'
  | 'engine'
  | 'monitoring'
  | 'sessions'
> &
  Omit<ControlPlane, 'diagnose' | 'dataHttpPort'>;

/** A port is absent if it is turned off, or its default is taken. */
export interface HttpPorts {
  readonly data?: HttpServer;
  readonly control?: HttpServer;
}

/** Returns the given or the default address of an HTTP port, or undefined if the port is off. */
export function httpAddressOf(config: Config, plane: keyof typeof PORTS): string | undefined {
  const { option, offset, hostOf } = PORTS[plane];
  if (config[option] === 'off') return undefined;
  const { host } = parseHostPort(config[hostOf] || config.listen)!;
  const { port } = portAfter(parseHostPort(config.listen)!, offset);
  return config[option] || formatHostPort({ host, port });
}

/** Returns the HTTP addresses that were set explicitly. The node must not start if it cannot bind one of them. */
export function requiredHttpAddresses({ httpListen, controlHttpListen, trackingListen }: Config): string[] {
  return [httpListen, controlHttpListen, trackingListen].filter(
    (address) => address !== '' && address !== 'off',
  );
}

/**
 * Returns the ports of all members on this node's host. Nodes of the first release used only five ports, so a neighbour
 * may occupy this node's default HTTP ports.
 */
export function portsOfNeighbours(members: readonly Member[], nodeId: string): number[] {
  const addressesOf = ({ addresses }: Member) =>
    Object.values(addresses).flatMap((address) => parseHostPort(address) ?? []);
  const own = members.filter((member) => member.nodeId === nodeId).flatMap(addressesOf);
  return members
    .filter(({ status }) => status !== 'removed')
    .flatMap(addressesOf)
    .filter(({ host }) => own.some((address) => address.host === host))
    .map(({ port }) => port);
}

/**
 * Call this after the node's other ports are bound, because those may be configured on the default HTTP ports.
 * @param reservedPorts never used as a default, even if they are free at the moment
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION for an address that was given
 */
export async function startHttpPorts(
  config: Config,
  { admission, metrics, ...services }: HttpServices,
  reservedPorts: readonly number[] = [],
): Promise<HttpPorts> {
  const packageRoot = dirname(createRequire(import.meta.url).resolve('ringfold/package.json'));
  const common = {
    ...services,
    hosts: [
      config.advertise,
      ...config.httpHost,
      ...config.consoleUrl.map((url) => new URL(url).hostname),
    ].filter((host) => host !== ''),
    softwareVersion: SOFTWARE_VERSION,
    identityProvider: await identityProviderOf(config),
    consoleDirectory: join(packageRoot, 'dist', 'console'),
  };
  let data: HttpServer | undefined;
  const control = await startPort(config, 'control', reservedPorts, {
    ...common,
    control: {
      admission,
      metrics,
      dataHttpPort: () => data?.port,
      diagnose: (context) => diagnose(services.calls, services.clock, context),
    },
  });
  try {
    data = await startPort(config, 'data', reservedPorts, {
      ...common,
      origins: config.httpCorsOrigin,
      ports: { ...services.ports, controlHttp: control?.port },
    });
    return { data, control };
  } catch (error) {
    await control?.close(0);
    throw error;
  }
}

/** Returns the OpenID provider, if one is configured. Only then is its library loaded. */
async function identityProviderOf(config: Config): Promise<IdentityProvider | undefined> {
  if (config.oidcIssuer === '') return undefined;
  const { OpenIdProvider } = await import('../adapters/openid/openid-provider.js');
  return new OpenIdProvider(config);
}

async function startPort(
  config: Config,
  plane: keyof typeof PORTS,
  reservedPorts: readonly number[],
  options: Omit<HttpServerOptions, 'listen'>,
): Promise<HttpServer | undefined> {
  const { option, flag } = PORTS[plane];
  const listen = httpAddressOf(config, plane);
  if (listen === undefined) return undefined;
  if (config[option] !== '') return await startHttpServer({ ...options, listen });
  // A default port past 65535 is not available either.
  const port = parseHostPort(listen)?.port ?? Number.NaN;
  const isReserved = reservedPorts.includes(port) || requiredHttpAddresses(config).includes(listen);
  try {
    if (port === 0 || !isReserved) return await startHttpServer({ ...options, listen });
  } catch (error) {
    if (!(error instanceof RingfoldError)) throw error;
  }
  options.logger.warn(
    { address: listen },
    `${listen} is not available for HTTP; set ${flag} to another address, or to off`,
  );
  return undefined;
}

/** Diagnoses the cluster for the console. It uses the rules of `ringfold status`, so that the two never disagree. */
async function diagnose(calls: Calls, clock: Clock, context: CallContext): Promise<Diagnosis> {
  const [{ askMembers }, { diagnosisOf }] = await Promise.all([
    import('../cli/status/cluster-status.js'),
    import('../cli/status/diagnosis.js'),
  ]);
  const [memberList, { partitions }] = await Promise.all([
    calls.listMembers({}, context),
    calls.listPartitions({}, context),
  ]);
  const cluster = { ...memberList, partitions };
  const members = await askMembers(cluster.members, async ({ nodeId }) => {
    const deadlineMs = Math.min(context.deadlineMs, clock.monotonicMs() + MEMBER_DEADLINE_MS);
    return await calls.describeNode({ nodeId }, { ...context, deadlineMs });
  });
  return diagnosisOf({ ...cluster, members });
}
