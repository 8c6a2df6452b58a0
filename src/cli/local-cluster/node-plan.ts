import { join } from 'node:path';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort, HOST_PORT_RANGE, PORT_MAX, parseHostPort } from '../../lib/network/host-port.js';
import { PORTS_APART, PORTS_OF_A_NODE } from '../output/node-banner.js';

/** @limit command Nodes of `ringfold cluster`. The option is refused. */
export const NODES_MAX = 9;

/** The settings of a local node, which stay the same across restarts. */
export interface NodePlan {
  /** Counts from 1. */
  readonly number: number;
  readonly dataDirectory: string;
  readonly logFile: string;
  readonly listen: string;
}

export interface ClusterPlanOptions {
  readonly nodeCount: number;
  /** Each node gets a subdirectory in it. */
  readonly directory: string;
  /** The first node's address; the others follow it. With port 0 the system chooses all ports. */
  readonly listen: string;
}

/** @throws INVALID_ARGUMENT if the address is invalid, or too few ports follow it */
export function planNodes({ nodeCount, directory, listen }: ClusterPlanOptions): NodePlan[] {
  const first = parseHostPort(listen);
  if (first === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', `--listen must be ${HOST_PORT_RANGE}, but is '${listen}'`);
  const lastPort = first.port + (nodeCount - 1) * PORTS_APART + PORTS_OF_A_NODE - 1;
  if (lastPort > PORT_MAX) {
    const most = PORT_MAX - (lastPort - first.port);
    throw new RingfoldError('INVALID_ARGUMENT', `--listen: ${nodeCount} nodes need a port up to ${most}`);
  }
  return Array.from({ length: nodeCount }, (_, at) => ({
    number: at + 1,
    dataDirectory: join(directory, `node-${at + 1}`),
    logFile: join(directory, `node-${at + 1}.log`),
    listen: formatHostPort({ ...first, port: first.port === 0 ? 0 : first.port + at * PORTS_APART }),
  }));
}

/**
 * Chooses the node that starts first and that the others join. It prefers one with a store, so that a cluster that has
 * lost a directory is not founded a second time.
 */
export function firstOf(plans: readonly NodePlan[], hasStore: (plan: NodePlan) => boolean): NodePlan {
  return plans.find(hasStore) ?? plans[0]!;
}

/** The arguments of `ringfold start`, both for launching a node and for hints. */
export function startWords(
  { dataDirectory, listen }: NodePlan,
  join: string | undefined,
  extra: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): string[] {
  const isOnPostgres = environment.RINGFOLD_POSTGRES || extra.some((word) => /^--postgres(=|$)/.test(word));
  const place = isOnPostgres ? [] : ['--data-dir', dataDirectory];
  const joining = join === undefined ? [] : ['--join', join];
  return ['start', ...place, '--listen', listen, ...joining, ...extra];
}

/** These options must differ between nodes, so nodes do not inherit them from the environment. */
const OWN_VARIABLES = [
  'RINGFOLD_DATA_DIR',
  'RINGFOLD_EPHEMERAL',
  'RINGFOLD_LISTEN',
  'RINGFOLD_CONTROL_LISTEN',
  'RINGFOLD_PEER_LISTEN',
  'RINGFOLD_GOSSIP_LISTEN',
  'RINGFOLD_METRICS_LISTEN',
  'RINGFOLD_HTTP_LISTEN',
  'RINGFOLD_CONTROL_HTTP_LISTEN',
  'RINGFOLD_TRACKING_LISTEN',
  'RINGFOLD_JOIN',
  'RINGFOLD_BOOTSTRAP',
  'RINGFOLD_ZONE',
];

export function environmentOfNodes<Value>(
  environment: Readonly<Record<string, Value>>,
): Record<string, Value> {
  const isShared = ([name, value]: [string, Value]) =>
    !OWN_VARIABLES.includes(name) || (name.endsWith('HTTP_LISTEN') && value === 'off');
  const kept = Object.entries(environment).filter(isShared);
  return Object.fromEntries(kept);
}
