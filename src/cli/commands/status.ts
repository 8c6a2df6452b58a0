import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import type { AdminClient } from '../../client/admin-types.js';
import { RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/text/printable.js';
import { parseDeadline } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, quickCall, withAdmin } from '../control-session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { askClusterStatus, type ClusterStatus } from '../status/cluster-status.js';
import { type Finding, findingsOf, isDegraded } from '../status/findings.js';
import { lagByPartition } from '../status/partition-groups.js';
import { hasProgressed, type Obstacle, restartObstacles } from '../status/restart-obstacles.js';
import { statusText } from '../status/status-text.js';

interface StatusOptions extends ControlOptions {
  watch?: boolean;
  wait?: boolean;
  timeout?: number;
  interval: number;
}

/** The deadline for each node. It is short, because a running node answers at once. */
const DEADLINE_MS_DEFAULT = 2_000;
/** The shorter deadline for a node that the others report as failed. */
const MISSED_DEADLINE_MS_DEFAULT = 1_000;
const INTERVAL_MS_DEFAULT = 2_000;
/** `--wait` gives up after this long without progress. Copying one large replica shows none until it ends. */
const STALL_MS_DEFAULT = 600_000;
/** Moves the cursor to the top left and clears the screen. */
const CLEAR_SCREEN = '\u001b[H\u001b[2J';

export function addStatusCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('status')
    .description('Show the nodes and partitions of the cluster, and its problems.');
  addControlOption(command)
    .option('--watch', 'repeat until Ctrl-C')
    .addOption(new Option('--wait', 'wait until the next node may restart').conflicts('watch'))
    .addOption(
      new Option('--timeout <duration>', 'wait, but give up after this long without progress (default: 10m)')
        .argParser(parseDeadline)
        .implies({ wait: true })
        .conflicts('watch'),
    )
    .addOption(
      new Option('--interval <duration>', 'with --watch or --wait: time between updates, like 500ms')
        .argParser(parseDeadline)
        .default(INTERVAL_MS_DEFAULT, '2s'),
    )
    .addHelpText('after', EXAMPLES);
  setAction<StatusOptions>(command, parts, (session, options) =>
    options.wait
      ? awaitRestart(session, parts, options)
      : withAdmin(session, parts, options, (admin) =>
          options.watch ? watchStatus(session, parts, options, admin) : showStatus(session, parts, admin),
        ),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold status
  $ ringfold status --control 10.0.0.5:7401 --watch
  $ ringfold status --control 10.0.0.5:7401 --wait
  $ ringfold status --json | jq -r '.findings[].message'
  $ ringfold status > /dev/null || echo "the cluster has a problem"

The command asks each node at its control port. If it cannot reach a node, it
asks through the node at --control. --deadline applies to each answer
(default: 2s).

The columns leads, replicas and moves count partitions. lag is the number of
log entries that the slowest replica still needs. In --json, a partition's
placement names the nodes that should hold it.

Examples of problems:
  - A node is down, or a larger cluster has shrunk to two nodes.
  - A partition lacks a leader or a majority, or a replica does not work.
  - A consumer is blocked.
On PostgreSQL, a node that is down is a problem only until the others take over,
and a cluster of two nodes is healthy.

Exit code 7: the cluster has a problem. Warnings do not change the exit code.
With --wait, 7 means only that a node, a replica or a build is still not ready.
Exit code 5: the node at --control does not answer, or is still joining.`;

async function showStatus(session: Session, parts: ProgramParts, admin: AdminClient): Promise<ExitCode> {
  const status = await askStatus(session, parts, admin);
  const { text, degraded } = rendered(session, status);
  await session.out.line(text);
  return degraded ? EXIT.degraded : EXIT.ok;
}

async function watchStatus(
  session: Session,
  parts: ProgramParts,
  { interval }: StatusOptions,
  admin: AdminClient,
): Promise<ExitCode> {
  const clear = session.columnsMax !== undefined && !session.settings.json ? CLEAR_SCREEN : '';
  for (;;) {
    try {
      const { text } = rendered(session, await askStatus(session, parts, admin));
      await session.out.line(`${clear}${text}`);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Keep watching while a node restarts.
      if (!error.retryable) throw error;
      await session.notes.release();
      await session.notes.line(`${clear}${session.colours.red('error:')} ${printable(error.message)}`);
    }
    await pause(session, interval);
  }
}

async function awaitRestart(
  session: Session,
  parts: ProgramParts,
  options: StatusOptions,
): Promise<ExitCode> {
  const { interval, timeout = STALL_MS_DEFAULT } = options;
  // Connect in each round, because connecting fails while the node is down.
  const ask = () => withAdmin(session, parts, options, (admin) => askStatus(session, parts, admin));
  const progress = startProgress(session, 'waiting:');
  const seen = new Set<string>();
  let progressAtMs = performance.now();
  const isOverdue = () => performance.now() - progressAtMs >= timeout;
  let status: ClusterStatus | undefined;
  let obstacles: Obstacle[] = [];
  try {
    for (; ; await pause(session, interval)) {
      const earlier = status;
      status = await ask().catch((thrown: unknown) => {
        const error = RingfoldError.from(thrown);
        if (!error.retryable || isOverdue()) throw error;
        progress.update(0, printable(error.message));
        return undefined;
      });
      if (status === undefined || earlier === undefined) continue;
      obstacles = restartObstacles(status, earlier);
      if (obstacles.length === 0) break;
      if (hasProgressed(status, obstacles, seen)) progressAtMs = performance.now();
      else if (isOverdue()) break;
      progress.update(0, obstacles[0]!.message);
    }
  } finally {
    progress.stop();
  }
  const waitsFor = obstacles.map(({ message }) => message);
  await session.out.line(rendered(session, status, { waitsFor }).text);
  const verdict =
    waitsFor.length === 0
      ? 'The next node may restart.'
      : `Do not restart the next node. There was no progress for ${timeout / 1000} s (--timeout):`;
  if (!session.settings.json) await session.out.prose(`\n${[verdict, ...waitsFor].join('\n- ')}`);
  return waitsFor.length === 0 ? EXIT.ok : EXIT.degraded;
}

export function askStatus(session: Session, parts: ProgramParts, admin: AdminClient): Promise<ClusterStatus> {
  const callOptions = quickCall(session, DEADLINE_MS_DEFAULT);
  return askClusterStatus({
    admin,
    callOptions,
    missedDeadlineMs: session.settings.deadlineMs ?? MISSED_DEADLINE_MS_DEFAULT,
    connect: async (address) => parts.connectAdmin(await session.connectOptions(address)),
  });
}

function rendered(
  session: Session,
  status: ClusterStatus,
  moreJson = {},
): { text: string; degraded: boolean } {
  const findings = findingsOf(status);
  const text = session.settings.json
    ? JSON.stringify({ ...statusJson(status, findings), ...moreJson })
    : statusText(status, findings, session);
  return { text, degraded: isDegraded(findings) };
}

/** @throws CANCELLED when the command is stopped */
async function pause({ stopped }: Session, durationMs: number): Promise<void> {
  try {
    await sleep(durationMs, undefined, { signal: stopped });
  } catch (cause) {
    throw new RingfoldError('CANCELLED', 'stopped while waiting', { cause });
  }
}

/** The output of `--json`. */
function statusJson(status: ClusterStatus, findings: readonly Finding[]): object {
  const lags = lagByPartition(status.members);
  const { clusterId, nodeId, replicationFactor, featureLevel } = status;
  return {
    clusterId,
    nodeId,
    replicationFactor,
    featureLevel,
    healthy: !isDegraded(findings),
    findings,
    lastBackup: status.lastBackup ?? null,
    members: status.members.map((view) => ({
      ...view.member,
      answered: view.node !== undefined,
      ...(view.node !== undefined && {
        softwareVersion: view.node.softwareVersion,
        movesInProgress: view.node.movesInProgress,
        replicaStatus: view.node.replicas,
        modelLacks: view.modelLacks ?? null,
        modelStatus: view.node.modelStatus,
        erasure: view.node.erasure ?? null,
      }),
      ...(view.error !== undefined && { error: { code: view.error.code, message: view.error.message } }),
    })),
    partitions: status.partitions.map((row) => ({
      ...row,
      leaderNodeId: row.leaderNodeId ?? null,
      lagEntries: lags.get(row.partition) ?? null,
    })),
  };
}
