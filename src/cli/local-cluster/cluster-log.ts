import { shortId } from '../../core/short-id.js';
import type { Session } from '../../tools/terminal/session.js';
import { commandPrefix } from '../output/command-prefix.js';
import { isDegraded } from '../status/findings.js';
import type { ClusterDisplay, ClusterReport } from './cluster-report.js';
import type { LocalNode } from './local-cluster.js';
import { endText, restartHint, statusLine, suggestions } from './report-text.js';

/** Prints a line for each change. Scripts read these lines, so they keep the number of a node's directory. */
export class ClusterLog implements ClusterDisplay {
  readonly canRestart = false;
  /** Once set, nodes exit on request and need no restart hint. */
  #isStopping = false;
  readonly #session: Session;
  readonly #ringfold: string;
  #lastStatus = '';
  #wasReady = false;

  constructor(session: Session) {
    this.#session = session;
    this.#ringfold = commandPrefix(session.terminal);
  }

  showNode(node: LocalNode): void {
    if (this.#session.settings.json) this.#write(JSON.stringify(nodeChangeJson(node)));
    else this.#write(this.#nodeLine(node));
  }

  showStopping(): void {
    this.#isStopping = true;
  }

  async show(report: ClusterReport): Promise<void> {
    const { settings, out } = this.#session;
    const text = settings.json ? JSON.stringify(statusChangeJson(report)) : statusLine(report);
    if (text !== this.#lastStatus) await out.line(text);
    this.#lastStatus = text;
    if (report.isReady && !this.#wasReady && !settings.json)
      await out.line(`\n${suggestions(report.nodes, this.#ringfold)}\n`);
    this.#wasReady ||= report.isReady;
  }

  #nodeLine(node: LocalNode): string {
    const { plan, pid, announced, end } = node;
    const name = `node ${plan.number} (pid ${pid})`;
    if (end === undefined) {
      const data =
        announced?.database === undefined ? '' : `; its data is in PostgreSQL at ${announced.database}`;
      return `${name} listens on ${announced?.address}, for operators on ${announced?.controlAddress}${data}\n  its id is ${shortId(node.nodeId!)}`;
    }
    const line = `${name} ${endText(end)}`;
    return this.#isStopping ? line : `${line}\n${restartHint(node, `node ${plan.number}`, this.#ringfold)}`;
  }

  #write(line: string): void {
    // These lines are few, so there is no need to wait for the stream.
    this.#session.out.line(line).catch(() => undefined);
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
