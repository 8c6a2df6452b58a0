import { join } from 'node:path';
import { RingfoldError } from '../../core/errors.js';
import { formatHostPort, HOST_PORT_RANGE, PORT_MAX, parseHostPort } from '../../lib/network/host-port.js';
import { PORT_RANGES_TRIED_MAX, PORTS_APART, PORTS_OF_A_NODE } from '../output/node-banner.js';
import type { ProgramParts } from '../program-dependencies.js';
import { hasStore, isRemoved, memberIdOf, nodeNumbersIn } from './node-directory.js';

/** Nodes of `ringfold cluster`. Past this limit, the option or the key is refused. */
export const NODES_MAX = 12;
/** Each added node takes a new number, and with it the next ports. */
const NUMBER_MAX = 999;

/** The settings of a local node, which stay the same across restarts. */
export interface NodePlan {
  /** Counts from 1, and decides the directory and the ports. People see the node's id instead. */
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
 * Returns the requested nodes and the others of earlier runs, without the removed ones.
 * @throws INVALID_ARGUMENT for an unusable address or directory
 */
export function plansToStart(options: ClusterPlanOptions): NodePlan[] {
  const { nodeCount, directory } = options;
  const known = nodeNumbersIn(directory);
  const plans = planNodes({ ...options, nodeCount: Math.max(nodeCount, ...known) }).filter(
    (plan) => (plan.number <= nodeCount || known.includes(plan.number)) && !isRemoved(plan),
  );
  if (plans.length === 0)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `all nodes in ${directory} were drained. Choose another --data-dir`,
    );
  return plans;
}

/** Plans one more node, and skips ports that are taken. @throws INVALID_ARGUMENT if none are left */
export async function planAnother(
  options: ClusterPlanOptions,
  areFree: ProgramParts['areFree'],
): Promise<NodePlan> {
  const highest = Math.max(options.nodeCount, ...nodeNumbersIn(options.directory));
  for (
    let nodeCount = highest + 1;
    nodeCount <= Math.min(highest + PORT_RANGES_TRIED_MAX, NUMBER_MAX);
    nodeCount++
  ) {
    const plan = planNodes({ ...options, nodeCount }).at(-1)!;
    const first = parseHostPort(plan.listen)!;
    if (first.port === 0 || (await areFree(first, PORTS_OF_A_NODE))) return plan;
  }
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    'the next ports are taken. Start with another --listen address',
  );
}

/**
 * The first node starts without `--join`, and founds a cluster if it has none. So known members come first, and then
 * the other nodes with a store.
 */
export function inStartOrder(plans: readonly NodePlan[]): NodePlan[] {
  const rank = (plan: NodePlan) => Number(hasStore(plan)) + Number(memberIdOf(plan) !== undefined);
  return plans.toSorted((a, b) => rank(b) - rank(a));
}

/** The arguments of `ringfold start`, both for launching a node and for hints. */
export function startWords(
  { dataDirectory, listen }: NodePlan,
  seeds: readonly string[],
  extra: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): string[] {
  const isOnPostgres = environment.RINGFOLD_POSTGRES || extra.some((word) => /^--postgres(=|$)/.test(word));
  const place = isOnPostgres ? [] : ['--data-dir', dataDirectory];
  const joining = seeds.flatMap((seed) => ['--join', seed]);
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
