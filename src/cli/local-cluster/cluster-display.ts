import type { Session } from '../../tools/terminal/session.js';
import { commandPrefix } from '../output/command-prefix.js';
import { isDegraded } from '../status/findings.js';
import type { ClusterReport } from './cluster-report.js';
import type { LocalNode } from './local-cluster.js';
import { endText, reportText, restartHint, statusLine, suggestions } from './report-text.js';

/** Moves the cursor to the top left and clears the screen. */
const CLEAR_SCREEN = '\u001b[H\u001b[2J';

/** Redraws the screen on a terminal. Elsewhere it prints a line for each change. */
export class ClusterDisplay {
  /** Once set, nodes exit on request and need no restart hint. */
  private isStopping = false;
  private readonly session: Session;
  private readonly isScreen: boolean;
  private readonly ringfold: string;
  private lastStatus = '';
  private wasReady = false;

  constructor(session: Session) {
    this.session = session;
    this.isScreen = session.columnsMax !== undefined && !session.settings.json;
    this.ringfold = commandPrefix(session.terminal);
  }

  /** Reports a node that has started to serve, or has exited. */
  showNode(node: LocalNode): void {
    if (this.session.settings.json) this.write(JSON.stringify(nodeChangeJson(node)));
    else if (!this.isScreen) this.write(this.nodeLine(node));
  }

  showStopping(): void {
    this.isStopping = true;
    if (this.isScreen) this.write('Stopping all nodes …');
  }

  async show(report: ClusterReport): Promise<void> {
    const { settings, out } = this.session;
    if (this.isScreen) {
      await out.line(`${CLEAR_SCREEN}${reportText(report, this.ringfold, this.session)}`);
      return;
    }
    const text = settings.json ? JSON.stringify(statusChangeJson(report)) : statusLine(report);
    if (text !== this.lastStatus) await out.line(text);
    this.lastStatus = text;
    if (report.isReady && !this.wasReady && !settings.json)
      await out.line(`\n${suggestions(report.nodes, this.ringfold)}\n`);
    this.wasReady ||= report.isReady;
  }

  private nodeLine(node: LocalNode): string {
    const { plan, pid, announced, end } = node;
    const name = `node ${plan.number} (pid ${pid})`;
    if (end === undefined) {
      const data =
        announced?.database === undefined ? '' : `; its data is in PostgreSQL at ${announced.database}`;
      return `${name} listens on ${announced?.address}, for operators on ${announced?.controlAddress}${data}`;
    }
    const line = `${name} ${endText(end)}`;
    return this.isStopping ? line : `${line}\n${restartHint(node, this.ringfold)}`;
  }

  private write(line: string): void {
    // These lines are few, so there is no need to wait for the stream.
    this.session.out.line(line).catch(() => undefined);
  }
}

/** The JSON line for a change of a node's process. */
function nodeChangeJson({ plan, pid, announced, end }: LocalNode): object {
  const { number: node, dataDirectory, logFile } = plan;
  return end === undefined
    ? { change: 'node_started', node, pid, ...announced, dataDirectory, logFile }
    : { change: 'node_ended', node, pid, nodeId: announced?.nodeId ?? null, ...end };
}

/** The JSON line for a change of the cluster's status. */
function statusChangeJson({ status, findings, isReady }: ClusterReport): object {
  if (status === undefined) return { change: 'status', answered: false, healthy: false, ready: false };
  const { clusterId } = status;
  const memberCount = status.members.filter(({ member }) => member.status !== 'removed').length;
  return {
    change: 'status',
    answered: true,
    healthy: !isDegraded(findings),
    ready: isReady,
    clusterId,
    memberCount,
    findings,
  };
}
