/** Where a forwarder keeps its state. The console reads it too, so this module needs nothing of Node.js. */
import { FORWARDER_ID_PREFIX } from '../../core/reserved.js';

export const CHECKPOINT_VALUE = 'forward-removals';
export const PAUSE_VALUE = 'forward-pause';
/** The name of the forwarded segment. Only the console reads it, because the consumer's filter does not name it. */
export const SEGMENT_VALUE = 'forward-segment';

export function stateCustomerId(forwarder: string): string {
  return `${FORWARDER_ID_PREFIX}${forwarder}`;
}
