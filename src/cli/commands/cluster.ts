import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { parseCount } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { ClusterControl } from '../local-cluster/cluster-control.js';
import { ClusterLog } from '../local-cluster/cluster-log.js';
import type { ClusterDisplay } from '../local-cluster/cluster-report.js';
import { ClusterScreen } from '../local-cluster/cluster-screen.js';
import { LocalCluster } from '../local-cluster/local-cluster.js';
import { makeDirectory } from '../local-cluster/node-directory.js';
import { environmentOfNodes, NODES_MAX } from '../local-cluster/node-plan.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { DEFAULT_ADDRESS } from '../settings.js';

interface ClusterOptions {
  nodes: number;
  dataDir: string;
  listen: string;
}

const POLL_INTERVAL_MS = 1_000;

export function addClusterCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('cluster')
    .description('Start a cluster on this machine. Ctrl-C stops it.')
    .addOption(
      new Option('--nodes <count>', `number of nodes to begin with, 1 to ${NODES_MAX}`)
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

On the screen, the arrow keys select a node. Press k to kill it, r to restart
it, d to drain it, and a to add a node. Run the command again with the same
directory to continue: added nodes come back, and drained ones do not. With
RINGFOLD_POSTGRES, the nodes join the cluster in that database.
Press Ctrl-C twice to stop without waiting for the nodes. Without a terminal,
and with --json, the command prints one line for each change. In JSON, a change
is node_started, node_ended or status.

Each node's log is beside its subdirectory. If the cluster has accounts, the
status and d need an operator's RINGFOLD_TOKEN. On PostgreSQL, a restarted node
gets a new id.
Exit code 5: one of the first nodes cannot start, or the command reads no keys
and all nodes have exited.`;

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
  const { terminal, settings } = session;
  const cluster = new LocalCluster({
    nodeCount,
    directory,
    listen,
    extra,
    parts,
    environment: environmentOfNodes(terminal.environment),
    onChange: (node) => display.showNode(node),
  });
  await makeDirectory(directory);
  const control = new ClusterControl(session, parts.connectAdmin, cluster);
  terminal.interruptOnHangUp?.();
  const display: ClusterDisplay =
    terminal.stdout.isTTY && !settings.json && !(await terminal.isBackgroundJob?.())
      ? new ClusterScreen(session, cluster, control)
      : new ClusterLog(session);
  try {
    await Promise.race([cluster.start(), untilStopped(session)]);
    await watch(session, cluster, control, display);
    return EXIT.ok;
  } finally {
    display.showStopping();
    await cluster.stop();
  }
}

async function watch(
  { stopped }: Session,
  cluster: LocalCluster,
  control: ClusterControl,
  display: ClusterDisplay,
): Promise<void> {
  while (!stopped.aborted) {
    if ((display.canRestart ? cluster.nodes : cluster.living).length === 0)
      throw new RingfoldError('UNAVAILABLE', 'all nodes have ended; their logs say why');
    const report = await control.poll();
    if (stopped.aborted) return;
    await display.show(report);
    await sleep(POLL_INTERVAL_MS, undefined, { signal: stopped }).catch(() => undefined);
  }
}

async function untilStopped({ stopped }: Session): Promise<void> {
  if (stopped.aborted) return;
  await new Promise<void>((resolve) => stopped.addEventListener('abort', () => resolve(), { once: true }));
}
