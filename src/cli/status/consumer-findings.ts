import type { ConsumerProgress, RetentionHold } from '../../core/cluster-admin.js';
import { longestHolds } from '../../core/retention-holds.js';
import { counted } from '../../lib/text/printable.js';
import { ageText } from './age-text.js';
import type { ClusterStatus } from './cluster-status.js';
import type { Finding } from './finding.js';

/** A running consumer lags when its oldest unhandled event is this old. */
const LAGGING_MS = 60_000;
/** A shorter hold on retention is normal, because positions are saved at intervals. */
const HELD_MS_MAX = 65_000;
/** Consumers or event types that one warning names. It counts the others. */
const NAMED_MAX = 5;

/**
 * Reports consumers that are blocked, lag behind or have parked events, and whatever holds back retention. Consumers
 * that are behind and have no process share their warnings.
 */
export function consumerFindings({ members }: ClusterStatus): Finding[] {
  // Each node reports the partitions that it leads.
  const parts = members.flatMap(({ node }) => node?.consumers ?? []);
  const consumers = [...Map.groupBy(parts, ({ name }) => name).values()].map(merged);
  const idle = consumers.filter(({ processes, behindMs }) => processes === 0 && behindMs > 0);
  const idleNames = new Set(idle.map(({ name }) => name));
  const holds = longestHolds(members.flatMap(({ node }) => node?.retentionHolds ?? []));
  const isOfIdle = ({ kind, name }: RetentionHold) => kind === 'consumer' && idleNames.has(name);
  return [
    ...consumers.flatMap(findingsOfConsumer),
    ...idleFindings(idle),
    ...idleHoldFindings(holds.filter(isOfIdle)),
    ...holds.filter((hold) => !isOfIdle(hold) && hold.heldMs > HELD_MS_MAX).map(holdFinding),
  ];
}

function merged(parts: readonly ConsumerProgress[]): ConsumerProgress {
  return parts.reduce((one, other) => ({
    name: one.name,
    processes: Math.max(one.processes, other.processes),
    appendsBehind: one.appendsBehind + other.appendsBehind,
    behindMs: Math.max(one.behindMs, other.behindMs),
    waitingCount: one.waitingCount + other.waitingCount,
    parkedCount: one.parkedCount + other.parkedCount,
    neededOptions: one.neededOptions ?? other.neededOptions,
    unserved: [...new Set([one.unserved ?? [], other.unserved ?? []].flat())],
  }));
}

function findingsOfConsumer(consumer: ConsumerProgress): Finding[] {
  const { name, processes, behindMs, waitingCount, parkedCount, neededOptions, unserved = [] } = consumer;
  const findings: Finding[] = [];
  if (waitingCount > 0) {
    const remedy =
      neededOptions === undefined
        ? 'See `ringfold consumers`'
        : `A tracked message refuses some receivers: start \`ringfold forward ${name}\` with ${neededOptions}`;
    const message = `the consumer ${name} is blocked by ${counted(waitingCount, 'failed event')}. ${remedy}`;
    findings.push({ severity: 'problem', kind: 'consumer_blocked', message });
  }
  if (unserved.length > 0) {
    const severity = behindMs >= LAGGING_MS ? 'problem' : 'warning';
    findings.push({ severity, kind: 'consumer_blocked', message: unservedText(name, unserved) });
  } else if (processes > 0 && behindMs >= LAGGING_MS) {
    const message = `the consumer ${name} is ${ageText(behindMs)} behind. Start more processes, or raise their concurrency`;
    findings.push({ severity: 'warning', kind: 'consumer_lagging', message });
  }
  if (parkedCount > 0) {
    const message = `the consumer ${name} has ${counted(parkedCount, 'parked event')}. See \`ringfold consumers\``;
    findings.push({ severity: 'warning', kind: 'consumer_parked', message });
  }
  return findings;
}

export function unservedText(name: string, unserved: readonly string[]): string {
  return (
    `the consumer ${name} has no process for ${namesText(unserved)}, so these wait and hold up later events. ` +
    `Start that process again, or run \`ringfold consumers narrow ${name}\` to skip them`
  );
}

function idleFindings(idle: readonly ConsumerProgress[]): Finding[] {
  if (idle.length === 0) return [];
  const sorted = idle.toSorted((one, other) => other.behindMs - one.behindMs);
  const names = sorted.map(({ name }) => name);
  const age = ageText(sorted[0]!.behindMs);
  const lag =
    names.length === 1
      ? `the consumer ${names[0]} is ${age} behind`
      : `${names.length} consumers are up to ${age} behind: ${namesText(names)}`;
  return [{ severity: 'warning', kind: 'consumer_lagging', message: `${lag}. ${idleRemedy(names)}` }];
}

/** @param holds longest first */
function idleHoldFindings(holds: readonly RetentionHold[]): Finding[] {
  if (holds.length === 0) return [];
  const names = [...new Set(holds.map(({ name }) => name))];
  const aggregateTypes = [...new Set(holds.map(({ aggregateType }) => aggregateType))].join(', ');
  const age = ageText(holds[0]!.heldMs);
  const hold =
    names.length === 1
      ? `the consumer ${names[0]} has held back the retention of ${aggregateTypes} for ${age}`
      : `${names.length} consumers have held back the retention of ${aggregateTypes} for up to ${age}: ${namesText(names)}`;
  return [{ severity: 'warning', kind: 'retention_held', message: `${hold}. ${idleRemedy(names)}` }];
}

function holdFinding({ kind, name, aggregateType, heldMs }: RetentionHold): Finding {
  const remedy =
    kind === 'consumer'
      ? 'Let it catch up, and retry or skip its failed events. See `ringfold consumers`'
      : 'Wait until it has caught up, or mend it if it has stopped. If the model no longer has it, it is dropped when the events are a day old';
  const message = `the ${kind} ${name} has held back the retention of ${aggregateType} for ${ageText(heldMs)}. ${remedy}`;
  return { severity: 'warning', kind: 'retention_held', message };
}

function idleRemedy(names: readonly string[]): string {
  return names.length === 1
    ? `No process runs: start one, or run \`ringfold consumers forget ${names[0]}\``
    : 'No process runs: start them, or pass their names to `ringfold consumers forget`';
}

function namesText(names: readonly string[]): string {
  const named = names.slice(0, NAMED_MAX).join(', ');
  return names.length > NAMED_MAX ? `${named} and ${names.length - NAMED_MAX} more` : named;
}
