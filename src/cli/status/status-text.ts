import type { Colors } from 'picocolors/types.js';
import { shortId } from '../../core/short-id.js';
import { counted, printable } from '../../lib/text/printable.js';
import { wrapWords } from '../../lib/text/wrap-words.js';
import { ageText } from '../../lib/time/duration.js';
import type { Session } from '../../tools/terminal/session.js';
import { type Column, renderTable } from '../output/table.js';
import type { ClusterStatus, MemberStatusView } from './cluster-status.js';
import { databaseOf, type Finding, isDegraded } from './findings.js';
import { memberState } from './member-state.js';
import { numberRanges } from './number-ranges.js';
import { partitionGroups } from './partition-groups.js';

/**
 * The most groups of partitions that the table shows. While replicas move, a cluster may have as many groups as
 * partitions.
 */
const GROUPS_SHOWN_MAX = 40;
/** The width of a group's partition numbers. Findings and `--json` are not truncated. */
const NUMBERS_LENGTH_MAX = 20;
const NOBODY = '-';

const shown = (id: string) => printable(shortId(id));

/** The status as text: findings first, then members, then partitions. */
export function statusText(
  status: ClusterStatus,
  findings: readonly Finding[],
  { colours, columnsMax = Number.POSITIVE_INFINITY }: Pick<Session, 'colours' | 'columnsMax'>,
): string {
  const sections = [heading(status, findings, colours)];
  if (findings.length > 0)
    sections.push(findings.map((finding) => findingText(finding, colours, columnsMax)).join('\n'));
  sections.push(memberTable(status, colours), partitionTable(status, colours));
  const database = databaseOf(status);
  if (database !== undefined) sections.push(`data: PostgreSQL at ${printable(database)}`);
  sections.push(...erasureText(status), backupText(status));
  return sections.join('\n\n');
}

export function heading(
  { clusterId, members, partitions }: ClusterStatus,
  findings: readonly Finding[],
  colours: Colors,
): string {
  const health = isDegraded(findings) ? colours.red(colours.bold('DEGRADED')) : colours.green('healthy');
  const present = members.filter(({ member }) => member.status !== 'removed').length;
  const details = `${counted(present, 'node')} · ${counted(partitions.length, 'partition')}`;
  return `cluster ${colours.bold(shown(clusterId))}  ${health}  ${colours.dim(details)}`;
}

/** Returns no line if nothing waits for erasure. */
function erasureText({ members }: ClusterStatus): string[] {
  const ageOf = ({ node }: MemberStatusView) => node?.erasure?.oldestAgeMs ?? 0;
  const [oldest] = members.filter((view) => ageOf(view) > 0).sort((a, b) => ageOf(b) - ageOf(a));
  if (oldest === undefined) return [];
  return [
    `oldest removal not yet erased: ${ageText(ageOf(oldest))} ago, on node ${shown(oldest.member.nodeId)}`,
  ];
}

function backupText({ lastBackup }: ClusterStatus): string {
  if (lastBackup === undefined) return 'last backup: none';
  return `last backup: ${ageText(lastBackup.ageMs)} ago, to ${printable(lastBackup.location)}`;
}

export function findingText({ severity, message }: Finding, colours: Colors, columns: number): string {
  const colour = severity === 'problem' ? colours.red : colours.yellow;
  const label = `${severity}: `;
  const lines = wrapWords(printable(message), columns - label.length);
  return `${colour(label.trim())} ${lines.join(`\n${' '.repeat(label.length)}`)}`;
}

const MEMBER_COLUMNS: readonly Column[] = [
  { head: 'node' },
  { head: 'state' },
  { head: 'zone', width: 10 },
  { head: 'clients' },
  { head: 'leads', align: 'right' },
  { head: 'replicas', align: 'right' },
  { head: 'moves', align: 'right' },
];

function memberTable(status: ClusterStatus, colours: Colors): string {
  const rows = status.members
    .filter(({ member }) => member.status !== 'removed')
    .map((view) => {
      const { nodeId, zone, addresses, leaders, replicas } = view.member;
      return [
        nodeId === status.nodeId ? colours.bold(shown(nodeId)) : shown(nodeId),
        stateText(view, colours),
        printable(zone) || NOBODY,
        printable(addresses.client),
        ...[leaders, replicas].map(String),
        view.node === undefined ? NOBODY : String(view.node.movesInProgress),
      ];
    });
  return renderTable(MEMBER_COLUMNS, rows, { colours });
}

export function stateText(view: MemberStatusView, colours: Colors): string {
  const { state, severity } = memberState(view);
  if (severity === undefined) return colours.green(state);
  return severity === 'problem' ? colours.red(state) : colours.yellow(state);
}

const PARTITION_COLUMNS: readonly Column[] = [
  { head: 'partitions' },
  { head: 'count', align: 'right' },
  { head: 'leader' },
  { head: 'voters' },
  { head: 'learners' },
  { head: 'lag', align: 'right' },
];

function partitionTable(status: ClusterStatus, colours: Colors): string {
  const groups = partitionGroups(status);
  const rows = groups.slice(0, GROUPS_SHOWN_MAX).map((group) => {
    const { partitions, leaderNodeId, voters, learners, lagEntries } = group;
    return [
      numberRanges(partitions, NUMBERS_LENGTH_MAX),
      String(partitions.length),
      leaderNodeId === undefined ? colours.red('NONE') : shown(leaderNodeId),
      voters.map(shown).join(' '),
      learners.map(shown).join(' ') || NOBODY,
      lagEntries === undefined ? '?' : lagEntries.toLocaleString('en-US'),
    ];
  });
  const table = renderTable(PARTITION_COLUMNS, rows, { colours });
  const left = groups.length - rows.length;
  return left === 0 ? table : `${table}\n… and ${counted(left, 'more group')}; --json has them all`;
}
