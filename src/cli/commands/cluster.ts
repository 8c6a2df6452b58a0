import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { parseCount } from '../../tools/input/arguments.js';
import { fileError } from '../../tools/input/text-file.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { ClusterDisplay } from '../local-cluster/cluster-display.js';
import { reportOf } from '../local-cluster/cluster-report.js';
import { endOf, lastErrorIn } from '../local-cluster/last-logged-error.js';
import { LocalCluster } from '../local-cluster/local-cluster.js';
import { environmentOfNodes, NODES_MAX, type NodePlan, planNodes } from '../local-cluster/node-plan.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { DEFAULT_ADDRESS } from '../settings.js';
import { askClusterStatus, type ClusterStatus } from '../status/cluster-status.js';

interface ClusterOptions {
  nodes: number;
  dataDir: string;
  listen: string;
}

const POLL_INTERVAL_MS = 1_000;
/** The deadline for each node. It is short, because a running node answers at once. */
const DEADLINE_MS = 1_500;
/** This file marks a data directory that a node has used before. */
const STORE_MARK = 'ringfold.json';

export function addClusterCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('cluster')
    .description('Start a cluster on this machine. Ctrl-C stops it.')
    .addOption(
      new Option('--nodes <count>', `number of nodes, 1 to ${NODES_MAX}`)
        .argParser(parseNodeCount)
        .default(3),
    )
    .option('--data-dir <path>', 'directory for the data and logs of the nodes', './ringfold-cluster')
    .option(
      '--listen <host:port>',
      'address of the first node; each further node is 10 ports higher. Port 0 picks free ports',
      DEFAULT_ADDRESS,
    )
    .argument('[options...]', 'options of `ringfold start` for all nodes; put `--` before them')
    .addHelpText('after', EXAMPLES);
  setAction<ClusterOptions, [string[]]>(command, parts, (session, options, extra) =>
    runCluster(session, parts, options, extra),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold cluster
  $ ringfold cluster --nodes 5 --data-dir /tmp/five --listen 127.0.0.1:9000
  $ ringfold cluster -- --model ./my-model.ts --partitions 16

Run it again with the same directory to continue with the same cluster. If a
node exits, the command shows how to restart it. With RINGFOLD_POSTGRES, the
nodes join the cluster in that database, and the directory has only their logs.
Press Ctrl-C twice to stop without waiting for the nodes. Without a terminal,
and with --json, the command prints one line for each change.`;

function parseNodeCount(text: string): number {
  const count = parseCount(text);
  if (count > NODES_MAX) throw new InvalidArgumentError(`There can be ${NODES_MAX} at most.`);
  return count;
}

async function runCluster(
  session: Session,
  parts: ProgramParts,
  { nodes: nodeCount, dataDir: directory, listen }: ClusterOptions,
  extra: readonly string[],
): Promise<ExitCode> {
  const plans = planNodes({ nodeCount, directory, listen });
  await makeDirectory(directory);
  const display = new ClusterDisplay(session);
  const logsBegin = new Map(plans.map(({ logFile }) => [logFile, endOf(logFile)]));
  const cluster = new LocalCluster({
    plans,
    extra,
    launch: parts.launchNode,
    environment: environmentOfNodes(session.terminal.environment),
    hasStore: ({ dataDirectory }: NodePlan) => existsSync(join(dataDirectory, STORE_MARK)),
    reasonOf: ({ logFile }) => lastErrorIn(logFile, logsBegin.get(logFile)!),
    onChange: (node) => display.showNode(node),
  });
  // Not awaited, so that Ctrl-C can stop the first nodes while the others start.
  const starting = cluster.start();
  try {
    await Promise.race([starting, untilStopped(session)]);
    return await watch(session, parts, cluster, display, nodeCount);
  } finally {
    display.showStopping();
    await Promise.all([cluster.stop(), starting.catch(() => undefined)]);
    // Stop the nodes that were launched during the first call.
    await cluster.stop();
  }
}

async function watch(
  session: Session,
  parts: ProgramParts,
  cluster: LocalCluster,
  display: ClusterDisplay,
  nodeCount: number,
): Promise<ExitCode> {
  while (!session.stopped.aborted) {
    if (cluster.living.length === 0) {
      throw new RingfoldError('UNAVAILABLE', 'all nodes have ended; their logs say why');
    }
    const status = await pollStatus(session, parts, cluster);
    if (session.stopped.aborted) break;
    await display.show(reportOf(cluster.nodes, nodeCount, status));
    await sleep(POLL_INTERVAL_MS, undefined, { signal: session.stopped }).catch(() => undefined);
  }
  return EXIT.ok;
}

/** Returns the status from the first node that answers, or undefined if none does. */
async function pollStatus(
  session: Session,
  { connectAdmin }: ProgramParts,
  cluster: LocalCluster,
): Promise<ClusterStatus | 'refused' | undefined> {
  const callOptions = { signal: session.stopped, deadlineMs: DEADLINE_MS };
  const connect = async (address: string) => connectAdmin(await session.connectOptions(address));
  for (const { announced } of cluster.living) {
    if (announced === undefined) continue;
    try {
      const admin = await connect(announced.controlAddress);
      try {
        return await askClusterStatus({ admin, connect, callOptions });
      } finally {
        await admin.close();
      }
    } catch (thrown) {
      const { code } = RingfoldError.from(thrown);
      if (code === 'INVALID_ARGUMENT') throw thrown;
      if (code === 'UNAUTHENTICATED' || code === 'PERMISSION_DENIED') return 'refused';
      // The node may be joining, stopping or gone. Ask the next one.
    }
  }
  return undefined;
}

async function untilStopped({ stopped }: Session): Promise<void> {
  if (stopped.aborted) return;
  await new Promise<void>((resolve) => stopped.addEventListener('abort', () => resolve(), { once: true }));
}

async function makeDirectory(path: string): Promise<void> {
  try {
    await mkdir(path, { recursive: true });
  } catch (thrown) {
    throw fileError(path, thrown);
  }
}
