import type { ReadableAggregate, ReadableModel, ReadableModelRequest } from '../../core/readable-model.js';
import { ABSENT_IF_EMPTY, callCodec, each, jsonText, plain, reshaped, v1 } from '../plain.js';

const AGGREGATE = reshaped(
  plain(v1.ReadableAggregate, { lacksMask: (lacks) => lacks || undefined }),
  ({ retain, ...aggregate }: ReadableAggregate) => ({ ...aggregate, ...retain }),
  ({ maxCount, maxAgeMs, ...aggregate }) => {
    const retain = maxCount > 0 ? { maxCount } : maxAgeMs > 0 ? { maxAgeMs } : undefined;
    return { ...aggregate, ...(retain && { retain }) };
  },
);

/** `isMasked` is not sent: the node sets it when it has identified the caller. */
export const getReadableModelCodec = callCodec<ReadableModelRequest & { isMasked?: boolean }, ReadableModel>(
  plain(v1.GetReadableModelRequest),
  plain(v1.GetReadableModelResponse, {
    masked: (isMasked) => isMasked || undefined,
    aggregates: each(AGGREGATE),
    otherCode: ABSENT_IF_EMPTY,
    otherAggregates: (types) => (types.length > 0 ? types : undefined),
    outline: jsonText<ReadableModel['outline']>(),
    names: jsonText<ReadableModel['names']>(),
    builds: jsonText<ReadableModel['builds']>(),
    schema: jsonText<ReadableModel['schema']>(),
  }),
);
