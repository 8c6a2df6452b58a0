import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { ChangeConsumerRequest, ConsumerView, ListConsumersRequest } from '../../core/consumers.js';
import { checkConsumerName, checkCustomerId } from '../../core/names.js';
import { answer } from '../calls/answer.js';
import { CALL_OPTIONS, prepareCall } from '../calls/prepared-call.js';
import { checkText } from '../check-arguments.js';
import type {
  ChangeConsumerOptions,
  ConsumerInventory,
  ConsumerStatus,
  Consumers,
} from '../consume-types.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callAt } from '../transport/owner-calls.js';
import { withRetries } from '../transport/retry.js';
import type { CallOptions } from '../types.js';

const CHANGE_OPTIONS = [...CALL_OPTIONS, 'customerId'];
/** The failed events that are listed for each consumer. */
const EVENTS_MAX = 100;

/** Asks any node, which asks the others. */
export class ConsumerControl implements Consumers {
  private readonly nodes: ClusterConnections;
  private readonly deadlineMs: number;

  constructor(nodes: ClusterConnections, deadlineMs: number) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
  }

  async list(options: CallOptions = {}): Promise<ConsumerStatus[]> {
    const views = await this.views(options, () => ({ consumer: undefined, limit: EVENTS_MAX }));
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
    const [view] = await this.views(options, () => ({
      consumer: checkedName(name),
      limit: 1,
      withInventory: true,
    }));
    return view && answer({ isBehind: view.behindMs > 0, kept: view.inventory });
  }

  async forget(name: string, options: CallOptions = {}): Promise<void> {
    await this.change(name, 'forget', options);
  }

  private async views(
    options: CallOptions,
    asked: () => Omit<ListConsumersRequest, 'nodeId'>,
  ): Promise<readonly ConsumerView[]> {
    const { nodes, deadlineMs } = this;
    const { listConsumers } = CUSTOMER_STORE_SERVICE;
    const { bounds, attempt } = prepareCall({
      options,
      known: CALL_OPTIONS,
      deadlineMs,
      request: () => listConsumers.requestSerialize({ nodeId: undefined, ...asked() }),
      send: (request, within) => callAt(nodes, nodes.any(), listConsumers, request, within),
    });
    return await withRetries(nodes, bounds, attempt);
  }

  private async change(
    consumer: string,
    action: ChangeConsumerRequest['action'],
    options: ChangeConsumerOptions,
  ): Promise<number> {
    const { nodes, deadlineMs } = this;
    const { changeConsumer } = CUSTOMER_STORE_SERVICE;
    const { bounds, attempt } = prepareCall({
      options,
      known: action === 'forget' ? CALL_OPTIONS : CHANGE_OPTIONS,
      deadlineMs,
      request: () => {
        checkedName(consumer);
        const { customerId } = options;
        if (customerId !== undefined) {
          checkText(customerId, 'the customer id');
          checkCustomerId(customerId);
        }
        return changeConsumer.requestSerialize({ nodeId: undefined, consumer, action, customerId });
      },
      send: (request, within) => callAt(nodes, nodes.any(), changeConsumer, request, within),
    });
    return await withRetries(nodes, bounds, attempt);
  }
}

/** @throws INVALID_ARGUMENT */
function checkedName(name: string): string {
  checkText(name, "the consumer's name");
  checkConsumerName(name);
  return name;
}
