import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import { checkConsumerName } from '../../core/check-names.js';
import type { ChangeConsumerRequest } from '../../core/consumers.js';
import { answer } from '../calls/answer.js';
import { CALL_OPTIONS } from '../calls/check-request.js';
import type { UnaryCall } from '../calls/unary-call.js';
import { checkedId, checkText } from '../check-arguments.js';
import type {
  ChangeConsumerOptions,
  ConsumerInventory,
  ConsumerStatus,
  Consumers,
} from '../consume-types.js';
import type { CallOptions } from '../types.js';

const CHANGE_OPTIONS = [...CALL_OPTIONS, 'customerId'];
/** The most failed events that are listed for each consumer. */
const EVENTS_MAX = 100;

/** Implements `Client.consumers`. Each call goes to any node, which asks the other nodes. */
export class ConsumerControl implements Consumers {
  readonly #call: UnaryCall;

  constructor(call: UnaryCall) {
    this.#call = call;
  }

  async list(options: CallOptions = {}): Promise<ConsumerStatus[]> {
    const views = await this.#call(CUSTOMER_STORE_SERVICE.listConsumers, options, () => ({
      limit: EVENTS_MAX,
    }));
    return views.map((view) =>
      answer({
        name: view.name,
        aggregates: view.aggregateTypes,
        eventTypes: view.eventTypes,
        ...(view.skipsImported && { imported: false }),
        processes: view.sessions,
        appendsBehind: view.appendsBehind,
        behindMs: view.behindMs,
        waiting: view.waitingCount,
        parked: view.parkedCount,
        ...(view.unserved && { unserved: view.unserved }),
        events: view.events.map(({ aggregateType, revision, timer, retryAtMs, ...event }) =>
          answer({
            ...event,
            aggregate: aggregateType,
            revision: BigInt(revision),
            timer: timer || undefined,
            retryAt: retryAtMs === 0 ? undefined : new Date(retryAtMs),
          }),
        ),
      }),
    );
  }

  retry(name: string, options: ChangeConsumerOptions = {}): Promise<number> {
    return this.change(name, 'retry', options);
  }

  skip(name: string, options: ChangeConsumerOptions = {}): Promise<number> {
    return this.change(name, 'skip', options);
  }

  async inventory(name: string, options: CallOptions = {}): Promise<ConsumerInventory | undefined> {
    const [view] = await this.#call(CUSTOMER_STORE_SERVICE.listConsumers, options, () => ({
      consumer: checkedName(name),
      limit: 1,
      withInventory: true,
    }));
    return view && answer({ isBehind: view.behindMs > 0, kept: view.inventory! });
  }

  async narrow(name: string, options: CallOptions = {}): Promise<void> {
    await this.change(name, 'narrow', options);
  }

  async forget(name: string, options: CallOptions = {}): Promise<void> {
    await this.change(name, 'forget', options);
  }

  private async change(
    consumer: string,
    action: ChangeConsumerRequest['action'],
    options: ChangeConsumerOptions,
  ): Promise<number> {
    const request = () => ({
      consumer: checkedName(consumer),
      action,
      customerId: options.customerId === undefined ? undefined : checkedId(options.customerId),
    });
    const known = action === 'retry' || action === 'skip' ? CHANGE_OPTIONS : CALL_OPTIONS;
    return await this.#call(CUSTOMER_STORE_SERVICE.changeConsumer, options, request, { known });
  }
}

/** @throws INVALID_ARGUMENT */
function checkedName(name: string): string {
  checkText(name, "the consumer's name");
  checkConsumerName(name);
  return name;
}
