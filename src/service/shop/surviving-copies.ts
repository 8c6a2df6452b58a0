import { CALLS } from '../../api/calls.js';
import type { CustomerStore, GetResult } from '../../core/customer-store.js';
import type { ReadCopies } from '../../features/base/reserved-streams.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Peers } from '../../ports/engine.js';
import { forwardCall } from '../routing/forwarding.js';

const ANSWER_MS_MAX = 500;

/** Asks every node for its own copy of a state, which needs no owner. */
export function survivingCopies(local: Pick<CustomerStore, 'get'>, peers: Peers, clock: Clock): ReadCopies {
  return async (customerId, { type: aggregateType }) => {
    const request = { customerId, aggregateType, consistency: 'eventual', sessionToken: '' } as const;
    const context = { principal: '', deadlineMs: clock.monotonicMs() + ANSWER_MS_MAX };
    const askHere = async () => await local.get(request, context);
    const others = peers.otherNodeIds().filter((nodeId) => !peers.seemsFailed(nodeId));
    const lookups: Promise<GetResult>[] = [
      askHere(),
      ...others.map((nodeId) => forwardCall(peers, nodeId, CALLS.get, request, context)),
    ];
    const answers = await Promise.all(
      lookups.map((lookup) => within(clock, ANSWER_MS_MAX, lookup).catch(() => undefined)),
    );
    const [newest] = answers
      .filter((answer) => answer?.status === 'found')
      .sort((one, other) => other.revision - one.revision);
    return newest && { state: parseJsonBytes(newest.state), revision: newest.revision };
  };
}
