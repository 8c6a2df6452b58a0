import type { DuckDBAppender } from '@duckdb/node-api';
import type { ReadableModel } from '../../core/readable-model.js';
import { counted } from '../../lib/text/printable.js';
import { quoted } from './parse-sql.js';
import { appendText, jsonText, type Workspace } from './update-context.js';

/** A page is looked up in several batches, so that the node folds one while this process stores another. */
const BATCH_STATES = 250;

/**
 * Looks up the states of the changed streams.
 * @param hasFolded whether `FeedFolds` has filled `states`. Such a state is kept if `changed` lists its stream only
 * once. Its customer is then added to the temporary table `folded`.
 */
export async function loadStates(work: Workspace, model: ReadableModel, hasFolded: boolean): Promise<void> {
  const { report } = work.source;
  const isOneOf = (aggregates: ReadableModel['aggregates']) =>
    `list_contains([${aggregates.map(({ type }) => quoted(type)).join(', ')}], aggregate)`;
  const isInModel = isOneOf(model.aggregates);
  const isHidden = isOneOf(model.aggregates.filter(({ lacksMask }) => lacksMask));
  const outdated = hasFolded
    ? '(select customer_id, aggregate from changed group by customer_id, aggregate having count(*) > 1)'
    : 'changed';
  await work.run(`delete from states s using ${outdated} c
    where s.customer_id = c.customer_id and s.aggregate = c.aggregate`);
  if (hasFolded) await work.run('insert into folded select customer_id from states');
  // Look up streams in the feed's order, which is that of the nodes' keys, so neighbours read the same blocks.
  const streams = `select customer_id, aggregate from changed c anti join states using (customer_id, aggregate)
    where ${isInModel} and not ${isHidden} group by all order by min(c.rowid)`;
  let count = 0;
  await work.append('states', async (states) => {
    for await (const page of work.pages<[string, string]>(streams)) {
      const batches = [...Map.groupBy(page, ([, type]) => type)].flatMap(([aggregate, rows]) =>
        Array.from({ length: Math.ceil(rows.length / BATCH_STATES) }, (_, at) => ({
          aggregate,
          ids: rows.slice(at * BATCH_STATES, (at + 1) * BATCH_STATES).map(([customerId]) => customerId),
        })),
      );
      // All batches must have ended before the appender is closed.
      const results = await Promise.allSettled(
        batches.map(({ aggregate, ids }) => load(work, states, aggregate, ids)),
      );
      for (const result of results) if (result.status === 'rejected') throw result.reason;
      count += page.length;
      report(counted(count, 'state'));
    }
  });
  await warnOfFailedFolds(work);
  await addUnfoldedStreams(work, isInModel, isHidden);
}

async function load(work: Workspace, states: DuckDBAppender, aggregate: string, ids: readonly string[]) {
  const lookups = await work.source.client.getMany(ids, { ...work.lookupOptions, aggregate });
  for (const [at, lookup] of lookups.entries()) {
    if (lookup.status === 'failed' && lookup.error.code !== 'FOLD_FAILED') throw lookup.error;
    if (lookup.status === 'failed') appendState(states, ids[at]!, aggregate, undefined);
    else if (lookup.status === 'found')
      appendState(states, ids[at]!, aggregate, { revision: lookup.revision, json: jsonText(lookup.state) });
  }
}

/** @param folded undefined if the fold fails */
export function appendState(
  states: DuckDBAppender,
  customerId: string,
  aggregate: string,
  folded: { revision: bigint; json: string } | undefined,
): void {
  states.appendVarchar(customerId);
  states.appendVarchar(aggregate);
  if (folded === undefined) states.appendNull();
  else states.appendBigInt(folded.revision);
  appendText(states, folded?.json);
  states.endRow();
}

async function warnOfFailedFolds(work: Workspace): Promise<void> {
  const [first] = await work.rows<[string, string, bigint]>(
    'select customer_id, aggregate, count(*) over () from states where revision is null limit 1',
  );
  if (first === undefined) return;
  const [customerId, aggregate, count] = first;
  work.source.warn(
    `The fold fails for ${counted(Number(count), 'stream')}, such as '${aggregate}' of ${customerId}. ` +
      'Such a state is NULL, and `ringfold get` shows why.',
  );
}

/** Gives each stream of an unknown or hidden aggregate a NULL state, so that a count of the streams stays right. */
async function addUnfoldedStreams(work: Workspace, isInModel: string, isHidden: string): Promise<void> {
  // Every update has deleted these rows, because it takes NULL states as changed.
  await work.run(`insert into states select distinct customer_id, aggregate, null, null from events
    where not ${isInModel} or ${isHidden}`);
  const lacking = await work.rows<[string]>(
    `select distinct aggregate from states where not ${isInModel} order by all`,
  );
  if (lacking.length === 0) return;
  work.source.warn(
    `The node's model lacks ${lacking.map(([type]) => `'${type}'`).join(', ')}, so these states are NULL. ` +
      'To fold them, start the nodes with the right --model.',
  );
}
