import type { ExplainRequest, Explanation } from '../../core/customer-store.js';
import { callCodec, each, plain, v1 } from '../plain.js';
import { STREAM_RULES } from './checks.js';
import { recordedEventFromWire, recordedEventToWire } from './event.js';

export const explainCodec = callCodec<ExplainRequest, Explanation>(
  plain(v1.ExplainRequest, STREAM_RULES),
  plain(v1.ExplainResponse, {
    events: each({ toWire: recordedEventToWire, fromWire: recordedEventFromWire }),
  }),
);
