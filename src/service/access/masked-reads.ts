import type {
  CallContext,
  CustomerStore,
  ExplainRequest,
  Explanation,
  GetRequest,
  GetResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
  SubscribeRequest,
  SubscriptionStep,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { hidesAll, type MaskPath, masked, pathsWithin } from '../../core/model/mask.js';
import type { Model } from '../../core/model/model.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../lib/bytes.js';

export type Reads = Pick<CustomerStore, 'get' | 'read' | 'subscribe' | 'explain'>;

const NO_DATA = utf8Bytes('{}');

/** The store as masked accounts see it. What this node's model cannot judge stays hidden. */
export class MaskedReads implements Reads {
  private readonly store: Reads;
  private readonly model: Model;

  constructor(store: Reads, model: Model) {
    this.store = store;
    this.model = model;
  }

  async get(request: GetRequest, context: CallContext): Promise<GetResult> {
    const { type, masks, stateVersion } = this.model.aggregate(request.aggregateType);
    const result = await discreetly(() => this.store.get(request, context));
    if (result.status !== 'found') return result;
    if (result.stateVersion !== stateVersion) {
      const message = `another node has another stateVersion of '${type}', so this one cannot mask its state`;
      throw new RingfoldError('MODEL_OUTDATED', message);
    }
    return { ...result, state: maskedJson(result.state, masks?.state ?? [], NO_DATA) };
  }

  read(request: ReadRequest, context: CallContext): AsyncIterable<ReadBatch> {
    return mapped(this.store.read(request, context), (batch) => ({
      ...batch,
      events: batch.events.map((event) => maskedEvent(event, this.model)),
    }));
  }

  subscribe(request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep> {
    return mapped(this.store.subscribe(request, context), (step) => ({
      ...step,
      events: step.events.map((item) => ({ ...item, event: maskedEvent(item.event, this.model) })),
    }));
  }

  async explain(request: ExplainRequest, context: CallContext): Promise<Explanation> {
    const { customerId, aggregateType, path } = request;
    const paths = path.reduce<readonly MaskPath[]>(
      pathsWithin,
      this.model.aggregate(aggregateType).masks?.state ?? [],
    );
    if (hidesAll(paths))
      throw new RingfoldError(
        'PERMISSION_DENIED',
        `${path.join('.')} is masked for account '${context.principal}'`,
        { details: { account: context.principal, right: '--unmasked' } },
      );
    // An explanation does not say which version of the state its owner has. A lookup does.
    await this.get({ customerId, aggregateType, consistency: 'linearizable', sessionToken: '' }, context);
    const { value, events, revision } = await discreetly(() => this.store.explain(request, context));
    return {
      revision,
      value: maskedJson(value, paths, path.length === 0 ? NO_DATA : value),
      events: events.map((event) => maskedEvent(event, this.model)),
    };
  }
}

/** Metadata goes too: it has no schema, and corrections of imports copy data into it. */
export function maskedEvent(event: RecordedEvent, model: Model): RecordedEvent {
  const aggregate = model.aggregates.find(({ type }) => type === event.aggregateType);
  if (aggregate !== undefined && aggregate.masks === undefined) return event;
  const isCurrent = aggregate?.eventVersions.get(event.type) === event.version;
  const paths = isCurrent ? aggregate.masks?.events.get(event.type) : undefined;
  return {
    ...event,
    data: paths === undefined ? NO_DATA : maskedJson(event.data, paths, NO_DATA),
    metadata: NO_BYTES,
  };
}

/** What a function of the model throws may quote the data that it was given. */
export async function discreetly<Result>(read: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await read();
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'FOLD_FAILED') throw thrown;
    throw new RingfoldError(
      'FOLD_FAILED',
      'a function of the model failed; an account without masks is told why',
    );
  }
}

/** @param ifScalar stands for a text, number or boolean, which has no members to leave out */
function maskedJson(json: Uint8Array, paths: readonly MaskPath[], ifScalar: Uint8Array): Uint8Array {
  if (paths.length === 0 || json.length === 0) return json;
  const value: unknown = JSON.parse(utf8Text(json));
  return typeof value === 'object' ? utf8Bytes(JSON.stringify(masked(value, paths))) : ifScalar;
}

/** Unlike a generator, it passes `return` on while `next` is still waiting. */
function mapped<Item>(items: AsyncIterable<Item>, change: (item: Item) => Item): AsyncIterable<Item> {
  const source = items[Symbol.asyncIterator]();
  const iterator: AsyncIterator<Item> = {
    next: async () => {
      const result = await source.next();
      return result.done ? result : { value: change(result.value) };
    },
    return: async () => (await source.return?.()) ?? { done: true, value: undefined },
  };
  return { [Symbol.asyncIterator]: () => iterator };
}
