import { isDeepStrictEqual } from 'node:util';
import type { CallOptions, RecordedEvent } from '../../../client/types.js';
import type { ImportStore } from '../import-store.js';
import type { ImportedAppend } from '../imported-append.js';

/**
 * Finds the exported appends whose events are already stored exactly. The append id is not enough: the node compares
 * requests, and the original request may have omitted the version and time that the export states. An export keeps a
 * customer's lines together, so consecutive appends are checked with one read.
 * @param appends each has an `exportedRevision`
 */
export async function alreadyRecorded<Append extends ImportedAppend>(
  client: ImportStore,
  appends: readonly Append[],
  callOptions: CallOptions,
): Promise<ReadonlySet<Append>> {
  const found = new Set<Append>();
  for (const run of runsOf(appends)) {
    const recorded = await read(client, run, callOptions);
    let at = 0;
    for (const append of run) {
      const part = recorded.slice(at, at + append.events.length);
      if (isSame(part, append)) found.add(append);
      at += append.events.length;
    }
  }
  return found;
}

/** Groups appends into runs that have one stream and consecutive revisions. */
function runsOf<Append extends ImportedAppend>(appends: readonly Append[]): Append[][] {
  const runs: Append[][] = [];
  for (const append of appends) {
    const run = runs.at(-1);
    if (run !== undefined && follows(run.at(-1)!, append)) run.push(append);
    else runs.push([append]);
  }
  return runs;
}

function follows(before: ImportedAppend, append: ImportedAppend): boolean {
  return (
    append.exportedRevision === before.exportedRevision! + before.events.length &&
    append.customerId === before.customerId &&
    append.aggregate === before.aggregate
  );
}

async function read(
  client: ImportStore,
  run: readonly ImportedAppend[],
  callOptions: CallOptions,
): Promise<RecordedEvent[]> {
  const { customerId, aggregate, exportedRevision } = run[0]!;
  const limit = run.reduce((sum, { events }) => sum + events.length, 0);
  const recorded: RecordedEvent[] = [];
  const options = { ...callOptions, aggregate, fromRevision: exportedRevision, limit };
  for await (const event of client.read(customerId, options)) recorded.push(event);
  return recorded;
}

function isSame(recorded: readonly RecordedEvent[], { events, appendId }: ImportedAppend): boolean {
  return isDeepStrictEqual(
    recorded.map(comparable),
    events.map((event) => ({ ...event, metadata: event.metadata ?? {}, appendId })),
  );
}

function comparable({ type, version, data, metadata, occurredAt, appendId }: RecordedEvent) {
  return { type, version, data, metadata, occurredAt, appendId };
}
