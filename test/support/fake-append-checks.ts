/**
 * `checkAppends` for a fake client. Each item is appended with an expected revision that
 * no stream has. The fake validates the events and looks up the append id before it compares revisions, so its answer
 * reveals both, and nothing is stored. Rules do not run.
 */
import type {
  AppendCheck,
  AppendItem,
  AppendOutcome,
  CallOptions,
  Client,
  StreamHead,
} from '../../src/client/types.js';
import { RingfoldError } from '../../src/core/errors.js';
import { IMPOSSIBLE_REVISION } from '../../src/core/stream/expected-revision.js';
import { mapInBatches } from '../../src/lib/async/batches.js';
import { firstRevisionOf, streamOf } from '../../src/tools/import/imported-append.js';
import { firstCountedRevision } from '../../src/tools/import/truncated-events.js';

const READS_AT_ONCE_MAX = 64;
const NO_STREAM: StreamHead = { status: 'not_found', revision: undefined };

export async function probeAppends(
  client: Client,
  items: readonly AppendItem[],
  options?: CallOptions,
): Promise<AppendCheck[]> {
  const probes = items.map((item) => ({ ...item, expected: IMPOSSIBLE_REVISION }));
  const outcomes = await client.appendMany(probes, options);
  const heads = outcomes.map(headIn);
  const removedHeads = await readRemovedHeads(
    client,
    items.filter((_, at) => heads[at] === NO_STREAM),
    options,
  );
  const revisions = outcomes.map(firstRevisionOf);
  const firstCounted = await readFirstRevisions(
    client,
    items.filter((_, at) => revisions[at] !== undefined),
    options,
  );
  return outcomes.map((outcome, at) => {
    const [stream, head, revision] = [streamOf(items[at]!), heads[at], revisions[at]];
    if (head !== undefined)
      return { status: 'new', head: removedHeads.get(stream) ?? head, rules: undefined };
    if (!outcome.ok && outcome.error.code !== 'APPEND_ID_REUSED')
      return { status: 'refused', error: outcome.error };
    const wasFiltered = outcome.ok && outcome.lastRevision < outcome.firstRevision;
    const isRemoved =
      revision !== undefined && !wasFiltered && revision < (firstCounted.get(stream) ?? revision + 1n);
    return { status: isRemoved ? 'removed' : 'stored', outcome };
  });
}

/** Returns undefined unless the probe has failed because of its revision alone. */
function headIn(outcome: AppendOutcome): StreamHead | undefined {
  if (outcome.ok || outcome.error.code !== 'REVISION_CONFLICT') return undefined;
  const revision = String(outcome.error.details.actualRevision ?? 'none');
  return revision === 'none' ? NO_STREAM : { status: 'found', revision: BigInt(revision) };
}

/**
 * Looks up which streams were removed, because a revision conflict does not tell a removed stream from a new one. Finds
 * none for an account that may only append.
 */
async function readRemovedHeads(client: Client, items: readonly AppendItem[], options?: CallOptions) {
  const heads = new Map<string, StreamHead>();
  for (const [aggregate, some] of Map.groupBy(items, (item) => item.aggregate)) {
    const ids = [...new Set(some.map(({ customerId }) => customerId))];
    const lookups = await client.getMany(ids, { ...options, aggregate }).catch((thrown) => {
      if (RingfoldError.from(thrown).code === 'PERMISSION_DENIED') return [];
      throw thrown;
    });
    for (const [at, lookup] of lookups.entries())
      if (lookup.status === 'removed') heads.set(streamOf({ aggregate, customerId: ids[at]! }), lookup);
  }
  return heads;
}

async function readFirstRevisions(client: Client, items: readonly AppendItem[], options?: CallOptions) {
  const revisions = new Map<string, bigint | undefined>();
  await mapInBatches([...Map.groupBy(items, streamOf)], READS_AT_ONCE_MAX, async ([stream, [item]]) => {
    revisions.set(stream, await firstCountedRevision(client, item!, options));
  });
  return revisions;
}
