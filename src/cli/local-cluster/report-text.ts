import type { Colors } from 'picocolors/types.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { shellCommand, shellWord } from '../output/shell-command.js';
import { type Column, renderTable } from '../output/table.js';
import { isDegraded } from '../status/findings.js';
import { statusText } from '../status/status-text.js';
import type { ClusterReport } from './cluster-report.js';
import type { NodeEnd } from './launched-node.js';
import type { LocalNode } from './local-cluster.js';

const COLUMNS: readonly Column[] = [
  { head: 'node' },
  { head: 'pid', align: 'right' },
  { head: 'clients' },
  { head: 'operators' },
  { head: 'process' },
];

const REFUSED = "the nodes run; to see their status here, start with an operator's RINGFOLD_TOKEN";

/** The whole screen for a terminal, redrawn at each poll. */
export function reportText(
  report: ClusterReport,
  ringfold: string,
  session: Pick<Session, 'colours' | 'columnsMax'>,
): string {
  const { colours } = session;
  const sections = [processTable(report, colours)];
  const { status, findings } = report;
  sections.push(
    status === undefined
      ? colours.dim(report.isRefused ? REFUSED : 'no node answers yet')
      : statusText(status, findings, session),
  );
  const ended = report.nodes.filter((node) => node.end !== undefined && !isBack(report, node));
  if (ended.length > 0) sections.push(ended.map((node) => restartHint(node, ringfold)).join('\n'));
  if (report.isReady) sections.push(suggestions(report.nodes, ringfold));
  else if (status !== undefined && ended.length === 0)
    sections.push(colours.dim('Not ready yet: new nodes are getting their replicas.'));
  sections.push(colours.dim('Ctrl-C stops all nodes.'));
  return sections.join('\n\n');
}

function processTable(report: ClusterReport, colours: Colors): string {
  const rows = report.nodes.map((node) => {
    const { plan, pid, announced } = node;
    return [
      String(plan.number),
      isBack(report, node) ? '-' : String(pid),
      announced?.address ?? '-',
      announced?.controlAddress ?? '-',
      processState(report, node, colours),
    ];
  });
  return renderTable(COLUMNS, rows, { colours });
}

function processState(report: ClusterReport, node: LocalNode, colours: Colors): string {
  const { announced, end } = node;
  if (end !== undefined)
    return isBack(report, node) ? colours.green('running again') : colours.red(endText(end));
  return announced === undefined ? colours.yellow('starting') : colours.green('running');
}

function isBack({ back }: ClusterReport, { announced, end }: LocalNode): boolean {
  return end !== undefined && announced !== undefined && back.has(announced.nodeId);
}

export function endText({ exitCode, signal }: NodeEnd): string {
  if (exitCode === EXIT.removed) return 'was removed from the cluster, and has ended';
  return signal === null ? `ended with exit code ${exitCode}` : `ended by ${signal}`;
}

export function restartHint({ plan, words, end }: LocalNode, ringfold: string): string {
  const isRemoved = end?.exitCode === EXIT.removed;
  const first = isRemoved ? `Delete ${plan.dataDirectory}: nothing can be started with it any more.` : '';
  // Without `--join`, a new node would found its own cluster.
  if (isRemoved && !words.includes('--join')) return printable(first);
  const what = isRemoved ? `${first} To start a new node` : `To start node ${plan.number} again`;
  return `${printable(what)}, in another terminal:\n  ${shellCommand(ringfold, words)}`;
}

export function suggestions(nodes: readonly LocalNode[], ringfold: string): string {
  const announced = nodes.flatMap((node) => node.announced ?? []);
  const [first, last] = [announced[0], announced.at(-1)];
  if (first === undefined || last === undefined) return '';
  const lines = [
    'Try, in another terminal:',
    `  ${ringfold} append alice tagged '{"tag":"vip"}' --address ${shellWord(first.address)}`,
    `  ${ringfold} get alice --address ${shellWord(last.address)}`,
    `  ${ringfold} status --control ${shellWord(first.controlAddress)}`,
  ];
  const victim = nodes.at(-1);
  if (nodes.length > 1 && victim !== undefined) lines.push(`  kill -9 ${victim.pid}`);
  if (first.controlHttpUrl !== undefined) lines.push(`The console is at ${first.controlHttpUrl}`);
  return lines.join('\n');
}

/** The status without its tables, for a log. */
export function statusLine({ status, findings, isReady, isRefused }: ClusterReport): string {
  if (isRefused) return `status: ${REFUSED}`;
  if (status === undefined) return 'status: no node answers';
  const health = isDegraded(findings)
    ? 'DEGRADED'
    : isReady
      ? 'healthy, all nodes are members'
      : 'healthy, but not all nodes are members';
  return [`status: ${health}`, ...findings.map(({ severity, message }) => `  ${severity}: ${message}`)]
    .map(printable)
    .join('\n');
}
