/**
 * Runs the model's stages on events before they are stored. Stages run only on the customer's owner. A customer's
 * requests may pass them at the same time, but reach the log in the order of their arrival (customer-order.ts). The
 * number of waiting events is bounded, and all stages share that bound. A stage that is down does not delay customers
 * whose writes need no stage.
 *
 * The owner proposes an ordinary entry, and replicas run nothing, because `enrich` may answer differently each time. A
 * retry must still get its first answer, so the owner looks up the append id before the stages, behind a read barrier.
 * In a cluster that costs one more round trip. The log still makes the final decision.
 *
 * An append whose events are all dropped succeeds, because an error would break programs that know nothing of stages.
 */

import type { OrError } from '../../codec/method.js';
import { watchCaller } from '../../core/call-end.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  RemoveRequest,
  RemoveResult,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Model } from '../../core/model/model.js';
import type { IncomingEvent, Stage } from '../../core/model/stage.js';
import { NOT_DONE } from '../../core/write-outcome.js';
import { mapInBatches } from '../../lib/async/batches.js';
import { promised, relay } from '../../lib/async/reply.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import type { CustomerWrites } from '../../partition/write/customer-writes.js';
import { type Arrival, IncomingWrite, meetsStages } from '../../partition/write/write-for-stages.js';
import { isCancelled } from '../../ports/call-checks.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { RETRY_WHEN_FULL_MS } from '../../ports/partition-log.js';
import {
  APPEND,
  type CustomerPartitions,
  REMOVE,
  WRITE,
  type Write,
} from '../routing/customer-partitions.js';
import { CustomerOrder, type Turn } from './customer-order.js';
import { StageRunner } from './stage-runner.js';

export interface IntakeOptions {
  model: Model;
  clock: Clock;
  logger: Logger;
  partitions: CustomerPartitions;
}

export interface IntakeNumbers {
  waitingEvents: number;
  stages: readonly { name: string; counts: Readonly<Record<string, number>> }[];
}

/** All writes pass through here if the model has stages. See docs/reference/intake.md. */
export class Intake {
  private readonly options: IntakeOptions;
  private readonly runners: ReadonlyMap<Stage, StageRunner>;
  private readonly order = new CustomerOrder();
  private waitingEvents = 0;
  private closedBy: RingfoldError | undefined;

  constructor(options: IntakeOptions) {
    this.options = options;
    const { model, clock, logger } = options;
    this.runners = new Map(model.intake.map((stage) => [stage, new StageRunner(stage, clock, logger)]));
  }

  get numbers(): IntakeNumbers {
    const stages = [...this.runners].map(([{ name }, { counts }]) => ({ name, counts }));
    return { waitingEvents: this.waitingEvents, stages };
  }

  async append(request: AppendRequest, context: CallContext): Promise<AppendResult> {
    const write = {
      customerId: request.customerId,
      appendId: request.appendId,
      streams: [request],
      values: [],
      isImported: request.isImported,
      skipsRules: request.skipsRules,
      notRemovedAfter: request.notRemovedAfter,
    };
    if (!meetsStages(this.options.model, write)) return await this.unstaged(APPEND, request, context);
    return await this.admit(request, context, eventCountOf(write), async (turn) => {
      const { streams, sessionToken, repeated } = await this.staged(write, turn, context);
      return { sessionToken, repeated, ...streams[0]! };
    });
  }

  async write(request: WriteRequest, context: CallContext): Promise<WriteResult> {
    if (!meetsStages(this.options.model, request)) return await this.unstaged(WRITE, request, context);
    return await this.admit(request, context, eventCountOf(request), (turn) =>
      this.staged(request, turn, context),
    );
  }

  async remove(request: RemoveRequest, context: CallContext): Promise<RemoveResult> {
    return await this.unstaged(REMOVE, request, context);
  }

  /**
   * Runs the stages for writes that are only checked. They take no place in their customer's order. Room is reserved
   * once, so a busy node refuses them before any stage has run.
   */
  preview(writes: readonly IncomingWrite[], context: CallContext): Promise<OrError<WriteRequest>[]> {
    const eventsMax = Math.max(...writes.map(({ request }) => eventCountOf(request)));
    const atOnce = Math.min(writes.length, Math.floor(LIMITS.eventsPerAppendMax / eventsMax));
    return this.withRoom(atOnce * eventsMax, () =>
      mapInBatches(writes, atOnce, (incoming) =>
        this.passStages(incoming, context).catch(RingfoldError.from),
      ),
    );
  }

  /** Requests that are in a stage fail with UNAVAILABLE. */
  close(): void {
    this.closedBy = new RingfoldError('UNAVAILABLE', 'the node is stopping');
    for (const runner of this.runners.values()) runner.abort(this.closedBy);
  }

  /**
   * Runs a write in the customer's partition. Finds the partition anew each time, because it may split while a request
   * is in a stage.
   */
  private run<Request extends Addressed, Result>(
    write: Write<Request, Result>,
    request: Request,
    context: CallContext,
  ): Promise<Result> {
    const { partitions } = this.options;
    return promised((reply) =>
      partitions.write(partitions.placeOf(request.customerId), write, request, context, reply),
    );
  }

  /**
   * Runs a write that needs no stage. The limit on waiting events applies only if its customer has earlier requests, so
   * a stage that is down does not stop other customers.
   */
  private unstaged<Request extends Addressed, Result>(
    write: Write<Request, Result>,
    request: Request,
    context: CallContext,
  ): Promise<Result> {
    const eventCount = this.order.isBusy(request.customerId) ? 1 : 0;
    return this.admit(request, context, eventCount, (turn) =>
      turn.propose(() => this.run(write, request, context)),
    );
  }

  private admit<Result>(
    { customerId, appendId = NO_BYTES }: Addressed,
    context: CallContext,
    eventCount: number,
    work: (turn: Turn) => Promise<Result>,
  ): Promise<Result> {
    const watch = watchCaller(context, this.options.clock);
    return this.withRoom(eventCount, () => this.order.take(customerId, appendId, watch, work));
  }

  /** @throws RESOURCE_EXHAUSTED if too many events are waiting for stages */
  private async withRoom<Result>(eventCount: number, work: () => Promise<Result>): Promise<Result> {
    if (this.waitingEvents + eventCount > LIMITS.intakeEventsMax) {
      throw new RingfoldError(
        'RESOURCE_EXHAUSTED',
        `${this.waitingEvents} events are waiting for stages, ${LIMITS.intakeEventsMax} may; try again in ${RETRY_WHEN_FULL_MS} ms`,
        { retryAfterMs: RETRY_WHEN_FULL_MS },
      );
    }
    this.waitingEvents += eventCount;
    try {
      return await work();
    } finally {
      this.waitingEvents -= eventCount;
    }
  }

  private async staged(request: WriteRequest, turn: Turn, context: CallContext): Promise<WriteResult> {
    const at = <Result>(step: (writes: CustomerWrites, hash: number) => Promise<Result>) =>
      this.run<WriteRequest, Result>(
        (writes, call) => relay(step(writes, call.hash), call),
        request,
        context,
      );
    await turn.afterDuplicates();
    // Only the owner gets past this, so no stage runs on a node that forwards the request.
    await at((writes, hash) => writes.catchUp(hash, context));
    const incoming = new IncomingWrite(this.options.model, request);
    const first = await at(async (writes, hash) => writes.recall(incoming, hash));
    if (first !== undefined) return first;
    const passed = await this.passStages(incoming, context);
    const emptied = passed.streams.filter(
      ({ events, expected }) => events.length === 0 && expected.kind !== 'any',
    );
    if (emptied.length > 0) {
      // The log will not see these streams, so they are checked here, while no other request of the customer runs.
      await turn.alone();
      await at((writes, hash) => writes.checkExpected(request.customerId, emptied, hash, context));
    }
    return await turn.propose(() =>
      at((writes, hash) => writes.writeStaged(incoming, passed, hash, context)),
    );
  }

  /**
   * Runs the stages. Even after a failure it waits for all their calls, so that the events count against the limit for
   * as long as they are held.
   */
  private async passStages(incoming: IncomingWrite, context: CallContext): Promise<WriteRequest> {
    const results = new Map<Arrival, IncomingEvent | undefined>();
    let failure: unknown;
    const checkWanted = () => {
      failure ??= this.whyNotWanted(context);
      if (failure !== undefined) throw failure;
    };
    const watch = watchCaller(context, this.options.clock);
    const pass = async (arrival: Arrival) => {
      let event: IncomingEvent | undefined = arrival.event;
      try {
        for (const filter of arrival.quoted?.filters ?? [])
          if (event && !(await this.runners.get(filter)!.run(arrival.quoted!.event, checkWanted, watch)))
            event = undefined;
        for (const stage of arrival.stages)
          event &&= await this.runners.get(stage)!.run(event, checkWanted, watch);
        results.set(arrival, event);
      } catch (thrown) {
        failure ??= thrown;
      }
    };
    await Promise.all(incoming.arrivals.map(pass));
    checkWanted();
    return incoming.map((arrival) => results.get(arrival));
  }

  private whyNotWanted(context: CallContext): RingfoldError | undefined {
    if (isCancelled(context))
      return new RingfoldError('CANCELLED', 'the caller cancelled while the request was in the stages');
    if (this.options.clock.monotonicMs() >= context.deadlineMs)
      return new RingfoldError('DEADLINE_EXCEEDED', 'the deadline passed in the stages; nothing was stored', {
        details: NOT_DONE,
      });
    return this.closedBy;
  }
}

interface Addressed {
  customerId: string;
  appendId?: Uint8Array;
}

/**
 * Returns the number of events to reserve room for. It is capped, so that an oversized request gets its final refusal
 * later, instead of an error that invites a retry.
 */
function eventCountOf({ streams }: WriteRequest): number {
  const count = streams.reduce((sum, { events }) => sum + events.length, 0);
  return Math.min(count, LIMITS.eventsPerAppendMax);
}
