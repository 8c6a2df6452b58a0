/**
 * Fills a timeline from the partitions' logs. A write takes effect when the first replica applies it: no read can show
 * it earlier, and no linearizable read that begins later may miss it. So the timeline also has the writes whose calls
 * have failed, and each half of a link.
 */
import type { AppendEntry, LogEntry, RedactEntry } from '../../../src/core/stream/log-entry.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { AppendedStream, Outcome } from '../../../src/partition/write/outcome.js';
import type { PartitionStateMachine } from '../../../src/partition/write/state-machine.js';
import { AGGREGATE_TYPES, type AggregateType, type Timeline } from './timeline.js';

/**
 * Returns a function that stands between an engine and a state machine that it drives. A replica's observer would not do,
 * because it hears of an entry only when its rows are on disk, which can be long after a read has shown them.
 */
export function appliedWritesWatcher(timeline: Timeline): (machine: PartitionStateMachine) => void {
  // A partition that is split off continues its parent's indexes, so a customer's indexes only grow.
  const lastIndexes = new Map(timeline.customerIds.map((id) => [id, 0]));
  return (machine) => {
    const apply = machine.apply.bind(machine);
    machine.apply = (entry, index, batch) => {
      const outcome = apply(entry, index, batch);
      const lastIndex = lastIndexes.get(entry.customerId);
      if (lastIndex !== undefined && index > lastIndex && outcome.kind !== 'refused') {
        lastIndexes.set(entry.customerId, index);
        record(timeline, entry, outcome);
      }
      return outcome;
    };
  };
}

function record(timeline: Timeline, entry: LogEntry, outcome: Outcome): void {
  if (entry.kind === 'append' && outcome.kind === 'appended' && !outcome.repeated)
    recordAppend(timeline, entry, outcome.streams);
  if (entry.kind === 'redact' && outcome.kind === 'redacted' && outcome.isApplied)
    recordRedaction(timeline, entry);
  if (entry.kind === 'remove' && outcome.kind === 'removed' && outcome.removedStreams > 0) {
    const types = AGGREGATE_TYPES.filter((type) => type === (entry.aggregateType ?? type));
    if (types.length > 0) timeline.remove(entry.customerId, types);
  }
}

function recordAppend(timeline: Timeline, entry: AppendEntry, appended: readonly AppendedStream[]): void {
  const { customerId, stampedAtMs } = entry;
  const streams = entry.streams.flatMap(({ aggregateType, events }, at) => {
    if (!isWatched(aggregateType)) return [];
    const stored = events.map(({ type, data, occurredAtMs = stampedAtMs }, offset) => {
      const revision = appended[at]!.firstRevision + offset;
      return { customerId, revision, type, occurredAtMs, data: JSON.parse(utf8Text(data)) };
    });
    return [[aggregateType, stored]];
  });
  if (streams.length > 0) timeline.append(customerId, Object.fromEntries(streams));
}

function recordRedaction(timeline: Timeline, { customerId, redaction }: RedactEntry): void {
  const { aggregateType, revision, replacements } = redaction;
  if (!isWatched(aggregateType)) return;
  const stream = timeline.customers[customerId]![aggregateType];
  const data = { ...stream.find((event) => event.revision === revision)!.data };
  // The writers redact only whole fields of the data.
  for (const { path, json } of replacements) data[path[1]!] = JSON.parse(json);
  timeline.redact(customerId, aggregateType, revision, data);
}

function isWatched(aggregateType: string): aggregateType is AggregateType {
  return AGGREGATE_TYPES.some((type) => type === aggregateType);
}
