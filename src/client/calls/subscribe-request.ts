import { decodeCheckpoint } from '../../codec/checkpoint.js';
import type { SubscribeRequest } from '../../core/customer-store.js';
import { checkArray, checkOptionNames, invalid, shown } from '../check-arguments.js';
import type { SubscribeOptions, SubscribeWithRemovalsOptions } from '../types.js';

/** @throws INVALID_ARGUMENT, INVALID_CHECKPOINT */
export function subscribeRequest(
  options: SubscribeOptions & Partial<SubscribeWithRemovalsOptions>,
): SubscribeRequest {
  const { partitions = [], aggregates = [], eventTypes = [], removals = false, asStored = false } = options;
  checkArray(partitions, 'partitions');
  checkArray(aggregates, 'aggregates');
  checkArray(eventTypes, 'eventTypes');
  for (const partition of partitions) {
    if (!Number.isInteger(partition) || partition < 0) {
      throw invalid(`partitions must be numbers from 0 on, not ${shown(partition)}`);
    }
  }
  for (const name of [...aggregates, ...eventTypes]) {
    if (typeof name !== 'string')
      throw invalid(`aggregates and eventTypes must be strings, not ${shown(name)}`);
  }
  if (typeof removals !== 'boolean') throw invalid(`removals must be true or false, not ${shown(removals)}`);
  if (typeof asStored !== 'boolean') throw invalid(`asStored must be true or false, not ${shown(asStored)}`);
  return {
    start: start(options.from),
    partitions,
    aggregateTypes: aggregates,
    eventTypes,
    removals,
    asStored,
  };
}

function start(from: SubscribeOptions['from'] = 'now'): SubscribeRequest['start'] {
  if (from === 'beginning' || from === 'now') return { kind: from };
  if (typeof from !== 'object' || from === null || typeof from.checkpoint !== 'string') {
    throw invalid(`from must be beginning, now or { checkpoint }, not ${shown(from)}`);
  }
  checkOptionNames(from, ['checkpoint']);
  // Fail here for an invalid checkpoint, not when the first event is awaited.
  decodeCheckpoint(from.checkpoint);
  return { kind: 'checkpoint', checkpoint: from.checkpoint };
}
