/** Runs checks after a plain write to the stream `customer`, and adds their warnings to its answer. */
import type { Submitter } from '../../api/call.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  ProposedEvent,
  StreamEvents,
  WriteRequest,
  WriteResult,
} from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { relay } from '../../lib/async/reply.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { InnerContext } from '../base/reserved-streams.js';
import { statedTimes } from '../identity/stated-times.js';
import type { FieldWarning } from './warnings.js';

interface Writes {
  readonly append: Submitter<AppendRequest, AppendResult>;
  readonly write: Submitter<WriteRequest, WriteResult>;
}

export type StoredWrite = Pick<AppendRequest, 'customerId' | 'isImported' | 'events'> & AppendResult;

export type StoredRange = Pick<AppendResult, 'firstRevision' | 'lastRevision'>;

export interface WriteCheck {
  /** Whether a write with this event needs the check. Every append calls it. */
  concerns(event: ProposedEvent): boolean;
  /** Whether the caches prove that `run` would find nothing. Most writes then need no lookup and no promise. */
  passesAtOnce?(customerId: string, events: readonly ProposedEvent[], stored: StoredRange): boolean;
  run(written: StoredWrite, context: CallContext): Promise<FieldWarning[]>;
  /** The line that is logged if `run` fails. The write succeeds anyway. */
  readonly failure: string;
  /** What the caller is told if `run` fails. Default: nothing. */
  readonly failureWarnings?: readonly FieldWarning[];
}

export function withChecks(
  local: Writes,
  checks: readonly WriteCheck[],
  clock: Clock,
  logger: Logger,
): Writes {
  const needsCheck = ({ aggregateType, events }: StreamEvents) => {
    if (aggregateType === CUSTOMER) for (const { concerns } of checks) if (events.some(concerns)) return true;
    return false;
  };
  const passesAtOnce = (customerId: string, { events }: StreamEvents, stored: StoredRange) => {
    try {
      return checks.every(
        (check) => !events.some(check.concerns) || check.passesAtOnce?.(customerId, events, stored),
      );
    } catch {
      // The write has succeeded. The full check meets this failure again, and logs it.
      return false;
    }
  };
  const withWarnings = async <Result>(result: Result, written: StoredWrite, caller: CallContext) => {
    const warnings: FieldWarning[] = [];
    for (const check of checks.filter(({ concerns }) => written.events.some(concerns))) {
      // The write has succeeded, so its answer must arrive in time even if a linked customer cannot be reached.
      const deadlineMs = (clock.monotonicMs() + caller.deadlineMs) / 2;
      try {
        warnings.push(
          ...(await check.run(written, new InnerContext({ principal: caller.principal, deadlineMs }))),
        );
      } catch (thrown) {
        logger.warn({ code: RingfoldError.from(thrown).code }, check.failure);
        warnings.push(...(check.failureWarnings ?? []));
      }
    }
    return warnings.length === 0 ? result : { ...result, warnings };
  };
  return {
    append: {
      submit(request, context, reply) {
        if (!needsCheck(request)) return local.append.submit(request, context, reply);
        local.append.submit(request, context, {
          resolve: (result) =>
            passesAtOnce(request.customerId, request, result)
              ? reply.resolve(result)
              : relay(withWarnings(result, { ...request, ...result }, context), reply),
          reject: (error) => reply.reject(error),
        });
      },
    },
    write: {
      submit(request, context, reply) {
        const { streams } = request;
        const at = streams.findIndex(needsCheck);
        // A write with `$profile` stores a statement, which has had its own checks.
        if (at < 0 || streams.some(({ aggregateType }) => aggregateType === statedTimes.type))
          return local.write.submit(request, context, reply);
        const checked = async (result: WriteResult) => {
          const stream = result.streams[at]!;
          const written = { ...request, ...streams[at]!, ...result, ...stream };
          return {
            ...result,
            streams: result.streams.with(at, await withWarnings(stream, written, context)),
          };
        };
        local.write.submit(request, context, {
          resolve: (result) =>
            passesAtOnce(request.customerId, streams[at]!, result.streams[at]!)
              ? reply.resolve(result)
              : relay(checked(result), reply),
          reject: (error) => reply.reject(error),
        });
      },
    },
  };
}
