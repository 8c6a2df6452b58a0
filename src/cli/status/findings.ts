import { successionAdvice } from '../../core/backup-admin.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import { PORT_PROTECTIONS, unprotectedText } from '../../core/port-protection.js';
import { shortId } from '../../core/short-id.js';
import { keyOfView, viewsText } from '../../core/view-builds.js';
import { counted, printable } from '../../lib/text/printable.js';
import { parentOf } from '../../tools/backup/files/locations.js';
import { ageText } from './age-text.js';
import { buildFindings } from './build-findings.js';
import { clockFindings } from './clock-findings.js';
import { type ClusterStatus, isSick, type MemberStatusView } from './cluster-status.js';
import { consumerFindings } from './consumer-findings.js';
import { erasureFindings } from './erasure-findings.js';
import type { Finding, FindingKind } from './finding.js';
import { healthFindings } from './health-findings.js';
import { lossFindings } from './loss-findings.js';
import { modelFindings } from './model-findings.js';
import { partitionNames } from './number-ranges.js';
import { oldCopyFindings } from './old-copy-findings.js';
import { tlsFindings } from './tls-findings.js';
import { isThere, secondVoterAdvice, tolerance, voters, withoutMajority } from './voter-findings.js';
import { criticalZoneWarnings } from './zone-findings.js';

export type { Finding, FindingKind };

/** Returns the cluster's problems, followed by its warnings. */
export function findingsOf(status: ClusterStatus): Finding[] {
  const outages = withoutMajority(status);
  const isOnDatabase = databaseOf(status) !== undefined;
  const found = [
    ...outages,
    ...leaderless(status),
    ...restoring(status),
    ...members(status),
    ...healthFindings(status),
    ...damaged(status),
    ...oldCopyFindings(status),
    ...stalledJobs(status),
    ...erasureFindings(status),
    ...UNFINISHED.flatMap((subject) => unfinished(status, subject)),
    ...modelFindings(status),
    ...lossFindings(status),
    ...buildFindings(status),
    ...derived(status),
    ...consumerFindings(status),
    ...(isOnDatabase ? database(status) : voters(status)),
    ...(outages.length === 0 && !isOnDatabase ? tolerance(status) : []),
    ...zones(status, isOnDatabase),
    ...ports(status),
    ...tlsFindings(status),
    ...clockFindings(status),
    ...upgrades(status),
    ...otherBackups(status),
  ];
  return found.toSorted((a, b) => Number(b.severity === 'problem') - Number(a.severity === 'problem'));
}

export function isDegraded(findings: readonly Finding[]): boolean {
  return findings.some(({ severity }) => severity === 'problem');
}

function leaderless({ partitions }: ClusterStatus): Finding[] {
  const numbers = partitions.filter((row) => row.leaderNodeId === undefined).map((row) => row.partition);
  if (numbers.length === 0) return [];
  const message = `no leader for ${partitionNames(numbers)}: appends and reads there fail`;
  return [{ severity: 'problem', kind: 'no_leader', message, partitions: numbers }];
}

function restoring({ members }: ClusterStatus): Finding[] {
  const replicas = members.flatMap(({ node }) => node?.replicas ?? []);
  if (!replicas.some(({ role, isBeingRestored }) => role === 'leader' && isBeingRestored)) return [];
  const message =
    'a backup is being restored: appends and reads fail until that is done. If the restore broke off, run the same ' +
    '`ringfold restore` again';
  return [{ severity: 'problem', kind: 'being_restored', message }];
}

function members({ members, featureLevel, nodeId: askedId }: ClusterStatus): Finding[] {
  return members.flatMap((view): Finding[] => {
    const { nodeId, health, status, featureLevelMax } = view.member;
    const id = shortId(nodeId);
    if (status === 'removed') return [];
    // The record lags while a store is raised, but the node that reports the level certainly knows it.
    if (featureLevelMax < featureLevel && nodeId !== askedId) {
      const message = `node ${id} has an older version than the cluster. Start it with the new version, or drain it`;
      const kind = status === 'dead' ? 'member_dead' : 'member_failed';
      return [{ severity: 'problem', kind, message, nodeIds: [nodeId] }];
    }
    if (status === 'dead') {
      const message = `node ${id} is dead, and other nodes replace it. If it will not come back, drain it`;
      return [{ severity: 'problem', kind: 'member_dead', message, nodeIds: [nodeId] }];
    }
    if (health === 'failed' || health === 'left') {
      const message =
        health === 'left' ? `node ${id} was stopped` : `node ${id} does not answer the other nodes`;
      return [{ severity: 'problem', kind: 'member_failed', message, nodeIds: [nodeId] }];
    }
    if (view.error !== undefined) return [silent(view, id)];
    if (health !== 'suspect') return [];
    const message = `node ${id} is suspect: other nodes have trouble reaching it`;
    return [{ severity: 'warning', kind: 'member_suspect', message, nodeIds: [nodeId] }];
  });
}

function silent({ member, error }: MemberStatusView, id: string): Finding {
  const message = `node ${id} does not answer: ${error?.message}`;
  return { severity: 'problem', kind: 'member_silent', message, nodeIds: [member.nodeId] };
}

function damaged(status: ClusterStatus): Finding[] {
  return status.members.flatMap(({ member, node }) => {
    const replicas = node?.replicas.filter(({ role, problem }) => role === 'quarantined' || problem !== '');
    const reasons = Map.groupBy(replicas ?? [], ({ problem }) => problem || 'quarantined');
    return [...reasons].map(([reason, of]): Finding => {
      const replicas = of.length === 1 ? 'replica' : 'replicas';
      const numbers = of.map(({ partition }) => partition);
      const message =
        `node ${shortId(member.nodeId)} cannot use its ${replicas} of ${partitionNames(numbers)}: ${reason}` +
        secondVoterAdvice(status, numbers, member.nodeId);
      return { severity: 'problem', kind: 'replica_problem', message, nodeIds: [member.nodeId] };
    });
  });
}

function stalledJobs({ members }: ClusterStatus): Finding[] {
  return members.flatMap(({ member, node }) =>
    [...Map.groupBy(node?.stalledJobs ?? [], ({ job }) => job)].map(([job, stalls]): Finding => {
      const oldest = stalls.reduce((one, other) => (other.failingMs > one.failingMs ? other : one));
      const numbers = stalls.map(({ partition }) => partition);
      const message =
        `the job '${job}' on node ${shortId(member.nodeId)} has made no progress for ${ageText(oldest.failingMs)} ` +
        `in ${partitionNames(numbers)}: ${printable(oldest.message)}`;
      return { severity: 'problem', kind: 'job_stalled', message, nodeIds: [member.nodeId] };
    }),
  );
}

const UNFINISHED = [
  {
    kind: 'sales_unfinished',
    field: 'unfinishedSales',
    text: (count: number) => `${counted(count, 'unfinished sale')} may count twice`,
  },
  {
    kind: 'consents_unfinished',
    field: 'unfinishedConsents',
    text: (count: number) => `opt-outs may not count yet for ${counted(count, 'customer')}`,
  },
] as const;

function unfinished(
  { members }: ClusterStatus,
  { kind, field, text }: (typeof UNFINISHED)[number],
): Finding[] {
  const all = members
    .flatMap(({ node }) => node?.[field] ?? [])
    .sort((one, other) => other.oldestAgeMs - one.oldestAgeMs);
  if (all.length === 0) return [];
  const count = all.reduce((sum, one) => sum + one.count, 0);
  const cause = all.find((one) => one.cause !== '')?.cause ?? 'the cluster is finishing them';
  const message = `${text(count)}, the oldest for ${ageText(all[0]!.oldestAgeMs)}: ${printable(cause)}`;
  return [{ severity: 'warning', kind, message }];
}

function zones(status: ClusterStatus, isOnDatabase: boolean): Finding[] {
  return criticalZoneWarnings(status, isOnDatabase).map((message) => ({
    severity: 'warning',
    kind: 'critical_zone',
    message,
  }));
}

/** Where the nodes keep their data, if that is PostgreSQL. */
export function databaseOf({ members }: ClusterStatus): string | undefined {
  return members.find(({ node }) => node?.database)?.node?.database?.location;
}

/**
 * Checks a cluster on PostgreSQL. The database replicates the data, so one more node is enough to survive a failure.
 */
function database({ members }: ClusterStatus): Finding[] {
  const failing = members.filter(({ node }) => node?.database?.problem);
  const problems = [...Map.groupBy(failing, ({ node }) => node!.database!.problem)].map(
    ([problem, of]): Finding => {
      const nodeIds = of.map(({ member }) => member.nodeId);
      const ids = nodeIds.map(shortId).join(', ');
      const message = `${of.length === 1 ? 'node' : 'nodes'} ${ids} cannot use ${problem}`;
      return { severity: 'problem', kind: 'database_unavailable', message, nodeIds };
    },
  );
  const warnings = [...new Set(members.flatMap(({ node }) => node?.database?.warnings ?? []))].map(
    (warning): Finding => ({
      severity: 'warning',
      kind: 'database_unsafe',
      message: `PostgreSQL: ${warning}`,
    }),
  );
  if (members.filter(isThere).length === 1 && !members.some(isSick)) {
    const message =
      'there is only one node. If it fails, nobody answers. Start another one with the same --postgres';
    warnings.push({ severity: 'warning', kind: 'no_tolerance', message });
  }
  return [...problems, ...warnings];
}

/** Checks indexes and projections. Each node reports the partitions that it leads. */
function derived({ members, featureLevel }: ClusterStatus): Finding[] {
  const reported = members.flatMap(({ node }) => node?.derived ?? []);
  return [...Map.groupBy(reported, keyOfView).values()].flatMap((parts): Finding[] => {
    const definition = viewsText([parts[0]!]).text;
    const findings: Finding[] = [];
    const add = (kind: FindingKind, message: string, severity: Finding['severity'] = 'warning') =>
      findings.push({ severity, kind, message: `${definition} ${message}` });
    const isUnique = members.some(({ node }) => node?.modelStatus?.uniqueIndexes.includes(parts[0]!.name));
    const [reads, severity] =
      isUnique && featureLevel >= FEATURE_LEVELS.uniqueKeys
        ? (['reads and all writes with a new key', 'problem'] as const)
        : (['reads', 'warning'] as const);
    const { stoppedBy } = parts.find((part) => part.stoppedBy !== '') ?? {};
    if (stoppedBy !== undefined) {
      const message = `${printable(stoppedBy)}. Until then, its ${reads} fail and no events that it needs are truncated`;
      findings.push({ severity: 'problem', kind: 'derived_stopped', message });
    }
    if (parts.some((part) => part.isPartial))
      add(
        'derived_partial',
        `is partial, so its ${reads} fail: a restore, an import or a recovery has brought truncated streams, and it ` +
          'has only their remaining events. If that will do, set `retainedOnly: true` in its definition',
        severity,
      );
    const failures = parts.reduce((sum, part) => sum + part.failures, 0);
    const { lastFailure = '' } = parts.find((part) => part.lastFailure !== '') ?? {};
    if (failures > 0)
      add(
        'derived_failing',
        `left out ${failures === 1 ? 'an event or a customer' : `${failures} events or customers`}, so its ${isBuiltInViewVersion(parts[0]!.version) ? 'totals' : reads} fail. One failure: ${printable(lastFailure)}`,
        severity,
      );
    if (parts.some((part) => part.isChanged))
      add(
        'derived_changed',
        'was changed, but its version was not. Raise it, so that everything is counted again',
      );
    const slowestMs = Math.max(...parts.map((part) => part.slowestMs));
    if (slowestMs > 0)
      add(
        'derived_slow',
        `took ${slowestMs} ms for one event, while the node could do nothing else. Make its functions do less`,
      );
    // Take the maximum, not the sum: two nodes may report the clashes while the counting moves between them.
    const { clashes = 0, clashingKey = '' } = parts.toSorted((a, b) => b.clashes - a.clashes)[0] ?? {};
    if (clashes > 0)
      add(
        'derived_clashing',
        `is unique, but customers share ${counted(clashes, 'key')}, such as ${printable(clashingKey)}. They existed ` +
          'already, or a history, a backup, a redaction or a new version has made them. `ringfold totals` counts the ' +
          'holders of each key, and `ringfold find` lists them. Give all but one another key, or remove them',
      );
    return findings;
  });
}

function ports({ members }: ClusterStatus): Finding[] {
  return PORT_PROTECTIONS.flatMap((lack): Finding[] => {
    const ids = members
      .filter(({ node }) => node?.portsLack?.includes(lack))
      .map(({ member }) => shortId(member.nodeId));
    const nodes = `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`;
    const message = unprotectedText(nodes, lack);
    return ids.length === 0 ? [] : [{ severity: 'warning', kind: 'ports_unprotected', message }];
  });
}

/**
 * Warns if all nodes are ready for a higher feature level, according to the cluster record. `ringfold upgrade` asks the
 * nodes themselves.
 */
function upgrades({ featureLevel, members }: ClusterStatus): Finding[] {
  const present = members.filter(({ member }) => member.status === 'active' || member.status === 'draining');
  const known = Math.min(...present.map(({ member }) => member.featureLevelMax));
  if (present.length === 0 || known <= featureLevel) return [];
  const risk =
    featureLevel < FEATURE_LEVELS.recordedModel
      ? 'Until you upgrade, a changed or forgotten model is not refused. '
      : '';
  const message =
    `all nodes are ready for feature level ${known}, and the cluster uses ${featureLevel}. ${risk}` +
    'See `ringfold upgrade --check`';
  return [{ severity: 'warning', kind: 'upgrade_waits', message }];
}

/** Returns a warning for each other cluster that has backups in the repository of the last backup. */
function otherBackups({ lastBackup }: ClusterStatus) {
  if (lastBackup?.otherClusterIds === undefined) return [];
  const repository = parentOf(lastBackup.location);
  return lastBackup.otherClusterIds.map((clusterId) => {
    const message =
      `${repository} also has backups of cluster ${clusterId}. Customers that you remove here stay in them, and ` +
      `--keep does not delete them. ${successionAdvice(repository, clusterId)}`;
    return { severity: 'warning', kind: 'backups_left', message } as const;
  });
}
