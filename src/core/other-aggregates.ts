/** A user who reads "has no events" has often forgotten to name an aggregate, so the message lists the aggregates with events. */
import type { ReadableModel } from './readable-model.js';

/** Streams that a hint looks at. Further ones are not named. */
const STREAMS_MAX = 32;
/** Time for a call that only serves a hint. Past it, the message names nothing that the call would have found. */
export const HINT_DEADLINE_MS = 1000;
/** A read from beyond the end says whether a stream has events, and needs no event, fold or mask for that. */
export const PAST_THE_END = { fromRevision: Number.MAX_SAFE_INTEGER, limit: 1 } as const;

/** The calls run with the caller's rights, so the read log has them too. */
export interface Entrance {
  readableModel(): Promise<ReadableModel>;
  hasEvents(customerId: string, aggregate: string): Promise<boolean>;
  howToAsk(aggregate: string): string;
}

/** Adds the model's other aggregates that have events to a message, unless the asked one has some. It never fails. */
export async function withOtherAggregates(
  message: string,
  customerIds: readonly string[],
  aggregate: string,
  entrance: Entrance,
): Promise<string> {
  const withEvents = async (types: readonly string[]) => {
    const streams = customerIds
      .flatMap((id) => types.map((type) => [id, type] as const))
      .slice(0, STREAMS_MAX);
    const found = await Promise.all(
      streams.map((stream) => entrance.hasEvents(...stream).catch(() => false)),
    );
    return [...new Set(streams.flatMap(([, type], at) => (found[at] ? type : [])))];
  };
  const { aggregates } = await entrance.readableModel().catch(() => ({ aggregates: [] }));
  const others = await withEvents(
    aggregates.flatMap(({ type, lacksMask }) => (lacksMask || type === aggregate ? [] : type)),
  );
  if (others.length === 0 || (await withEvents([aggregate])).length > 0) return message;
  return `${message.replace(/\.$/, '')}. Aggregates with events: ${others.join(', ')}. To read one, use ${entrance.howToAsk(others[0]!)}`;
}
