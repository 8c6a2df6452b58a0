/**
 * A fold goes by dates, but the date of a yes may be that of a repeat, and a repeated opt-out has no event. So after a
 * plain write of a dated consent event, the node ends each consent that the sources' answers defeat. It never gives one.
 */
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
import { GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { relay } from '../../lib/async/reply.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { InnerContext } from '../reserved-streams.js';
import type { ProfileWriter } from './profile-writer.js';
import { statedTimes } from './stated-times.js';

const CHECKS_AT_ONCE_MAX = 32;

interface Writes {
  readonly append: Submitter<AppendRequest, AppendResult>;
  readonly write: Submitter<WriteRequest, WriteResult>;
}

export function withConsentChecks(
  local: Writes,
  profiles: ProfileWriter,
  clock: Clock,
  logger: Logger,
): Writes {
  const checks = new Semaphore(CHECKS_AT_ONCE_MAX);
  const check = async (
    { customerId, isImported }: AppendRequest | WriteRequest,
    { events }: StreamEvents,
    { firstRevision, lastRevision, beganStream }: WriteResult['streams'][number] | AppendResult,
    { principal, deadlineMs }: CallContext,
  ) => {
    const withdraws = events.some(({ type }) => type === WITHDRAWN);
    // A first import brings a yes for most customers, and must not read each of them.
    if (!profiles.streams.keepsAnswers || (beganStream && !withdraws)) return;
    // The write has succeeded, so its answer must arrive in time even if a linked customer cannot be reached.
    const context = new InnerContext({ principal, deadlineMs: (clock.monotonicMs() + deadlineMs) / 2 });
    const written = { customerId, isImported, firstRevision, lastRevision };
    try {
      await checks.run(() => profiles.weighAppended(written, context));
    } catch (thrown) {
      logger.warn(
        { code: RingfoldError.from(thrown).code },
        'an appended consent event was not compared with other sources, so an opt-out may not count: send it again',
      );
    }
  };
  return {
    append: {
      submit(request, context, reply) {
        if (!hasDatedConsent(request)) return local.append.submit(request, context, reply);
        local.append.submit(request, context, {
          resolve: (result) =>
            relay(
              check(request, request, result, context).then(() => result),
              reply,
            ),
          reject: (error) => reply.reject(error),
        });
      },
    },
    write: {
      submit(request, context, reply) {
        const { streams } = request;
        const at = streams.findIndex(hasDatedConsent);
        if (at < 0 || streams.some(({ aggregateType }) => aggregateType === statedTimes.type))
          return local.write.submit(request, context, reply);
        local.write.submit(request, context, {
          resolve: (result) =>
            relay(
              check(request, streams[at]!, result.streams[at]!, context).then(() => result),
              reply,
            ),
          reject: (error) => reply.reject(error),
        });
      },
    },
  };
}

function hasDatedConsent({ aggregateType, events }: StreamEvents): boolean {
  return aggregateType === CUSTOMER && events.some(isDatedConsent);
}

function isDatedConsent({ type, occurredAtMs }: ProposedEvent): boolean {
  return occurredAtMs !== undefined && (type === GIVEN || type === WITHDRAWN);
}
