import { decodeFoldedState } from '../../codec/rows.js';
import type { StateBefore } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { Model } from '../../core/model/model.js';
import { newestState } from '../../core/model/upgrade-state.js';
import type { FoldedState, StreamHead } from '../../core/stream/records.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { type CustomerAddress, parseStreamKey, parseTruncationVersionKey } from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import type { RowReader } from '../rows/row-reader.js';

/**
 * The stored state before a stream's first event, or undefined if the stream was not truncated. It may belong to a
 * later truncation that readers are about to see.
 */
export function stateBefore(
  source: RowReader,
  address: CustomerAddress,
  { aggregateType, firstRevision }: StreamHead,
): FoldedState | undefined {
  if (firstRevision === 0) return undefined;
  const row = source.get(source.keys.cut(address, aggregateType));
  const cut = row && decodeFoldedState(row);
  // The state of a removed stream stays on disk for a while.
  return cut !== undefined && cut.revision >= firstRevision - 1 ? cut : undefined;
}

/** Returns the aggregates of which the partition has ever had a truncated stream. */
export async function truncatedAggregates(source: RowReader): Promise<Set<string>> {
  const truncated = new Set<string>();
  const versions = new RowCursor(source, source.keys.all('cutVersion'));
  for (let row = await versions.next(); row !== undefined; row = await versions.next())
    truncated.add(parseTruncationVersionKey(row.key).aggregateType);
  return truncated;
}

/** The state as the model has it now. @throws MODEL_OUTDATED, FOLD_FAILED */
export function inNewestVersion<State extends StateBefore>(cut: State, aggregate: Aggregate): State {
  const { stateVersion } = aggregate;
  if (cut.stateVersion === stateVersion) return cut;
  const state = newestState(aggregate, parseJsonBytes(cut.state), cut.stateVersion);
  return { ...cut, stateVersion, state: utf8Bytes(JSON.stringify(state)) };
}

/** The error for a request for events that were not retained. */
export function notRetained(
  customerId: string,
  aggregateType: string,
  what: string,
  firstRevision: number,
): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${what} of the ${aggregateType} stream of customer ${JSON.stringify(customerId)} was not retained: its events begin ` +
      `at revision ${firstRevision}`,
    { details: { firstRevision } },
  );
}

/**
 * Refuses a model that cannot upgrade the states of truncated streams. Their events are gone, so they cannot be folded
 * again. Without this check at the start, the fault would show only lookup by lookup. It is cheap unless there is
 * something to refuse.
 * @throws INVALID_MODEL
 */
export async function refuseOutdatedTruncations(source: RowReader, model: Model): Promise<void> {
  const versions = new RowCursor(source, source.keys.all('cutVersion'));
  for (let row = await versions.next(); row !== undefined; row = await versions.next()) {
    const { aggregateType, stateVersion } = parseTruncationVersionKey(row.key);
    const aggregate = model.aggregates.find(({ type }) => type === aggregateType);
    if (aggregate === undefined || aggregate.upgradeState !== undefined) continue;
    // A newer state comes from another node, whose model this node is still to get.
    if (stateVersion >= aggregate.stateVersion) continue;
    if (await hasTruncation(source, aggregateType, stateVersion))
      throw cannotUpgrade(aggregate, stateVersion);
  }
}

/**
 * Whether a truncated stream still has a state of this version. The last state of this version may have been removed or
 * replaced since the version was recorded.
 */
async function hasTruncation(
  source: RowReader,
  aggregateType: string,
  stateVersion: number,
): Promise<boolean> {
  const cuts = new RowCursor(source, source.keys.all('cut'));
  for (let row = await cuts.next(); row !== undefined; row = await cuts.next())
    if (
      parseStreamKey(row.key)?.aggregateType === aggregateType &&
      decodeFoldedState(row.value).stateVersion === stateVersion
    )
      return true;
  return false;
}

function cannotUpgrade({ type, stateVersion }: Aggregate, from: number): RingfoldError {
  return new RingfoldError(
    'INVALID_MODEL',
    `aggregate '${type}' has stateVersion ${stateVersion}, but the store has states of stateVersion ${from} whose events ` +
      `were not retained, so they cannot be folded again. Add upgradeState: (state, fromVersion) => … to the aggregate, ` +
      `which makes a state of version ${stateVersion} from one of version ${from}, or start the node with the earlier model`,
    { details: { aggregate: type, stateVersion, storedStateVersion: from } },
  );
}
