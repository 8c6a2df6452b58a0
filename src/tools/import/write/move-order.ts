import { RingfoldError } from '../../../core/errors.js';
import type { Fates } from '../append-fate.js';
import { type NumberedAppend, type SourceRecord, streamOf } from '../imported-append.js';

/**
 * Sends a batch in waves, so that a move out is sent only once the earlier appends of its record are stored.
 *
 * Expected revisions do not ensure that: an append can succeed after its predecessor has failed, if another writer has
 * added as many events. A payment would then be lost, or stay with a customer whom no search finds, because its order
 * has left.
 *
 * A move out that is not sent shares the conflict of its record or stream, so that its line is compared again. After
 * another failure it gets no fate, since the failed append stands for its record.
 */
export async function sendMovesInOrder(
  batch: readonly NumberedAppend[],
  send: (wave: readonly NumberedAppend[]) => Promise<Fates>,
): Promise<Fates> {
  if (!batch.some(({ move }) => move === 'out')) return await send(batch);
  const fates: Fates = new Map();
  /** The first failure of each record. */
  const failures = new Map<SourceRecord, RingfoldError>();
  const conflictsByStream = new Map<string, RingfoldError>();
  const recordFailure = (append: NumberedAppend, error: RingfoldError) => {
    if (!failures.has(append.record)) failures.set(append.record, error);
    if (error.code !== 'REVISION_CONFLICT') return;
    conflictsByStream.set(streamOf(append), error);
    fates.set(append, error);
  };
  for (let left = batch; left.length > 0;) {
    const { wave, later } = nextWave(left);
    for (const [append, sent] of await send(wave)) {
      const fate = sent === 'filtered' && append.move === 'in' ? droppedMove(append) : sent;
      fates.set(append, fate);
      if (fate instanceof RingfoldError) recordFailure(append, fate);
    }
    const sendable: NumberedAppend[] = [];
    for (const append of later) {
      const error =
        append.move === 'out' && (failures.get(append.record) ?? conflictsByStream.get(streamOf(append)));
      if (error) recordFailure(append, error);
      else sendable.push(append);
    }
    left = sendable;
  }
  return fates;
}

function droppedMove({ customerId, events }: NumberedAppend): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `a filter of the model drops a stored ${events[0]!.type} that must move to customer ${JSON.stringify(customerId)}. ` +
      'It stays with its former customer, and the sale may count twice. If the two are one person, link them',
  );
}

/** Each stream keeps its order, so whatever follows a waiting append waits too. */
function nextWave(appends: readonly NumberedAppend[]) {
  const wave: NumberedAppend[] = [];
  const later: NumberedAppend[] = [];
  const unsentRecords = new Set<SourceRecord>();
  const waitingStreams = new Set<string>();
  for (const append of appends) {
    const stream = streamOf(append);
    if (append.move === 'out' && unsentRecords.has(append.record)) waitingStreams.add(stream);
    (waitingStreams.has(stream) ? later : wave).push(append);
    unsentRecords.add(append.record);
  }
  return { wave, later };
}
