import { CONTROL_CALLS } from '../../../api/control-calls.js';
import { encodePeerRequest } from '../../../codec/peer-request.js';
import type { Member } from '../../../core/cluster/cluster-record.js';
import type { CallContext } from '../../../core/customer-store.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL } from '../../../core/feature-levels.js';
import type { Clock } from '../../../ports/clock.js';
import type { PeerTarget, PeerTransport } from '../../../ports/peer-transport.js';

/** The call with which nodes ask for each other's feature levels: the operator's `Upgrade`, in its check-only form. */
export const SOFTWARE_QUESTION = 'Upgrade';
/** This deadline is short, because a running node answers at once. */
const ANSWER_MS_MAX = 2000;

const { requestSerialize, responseSerialize, responseDeserialize } = CONTROL_CALLS.upgrade;

/** Encodes this node's answer to `SOFTWARE_QUESTION`. */
export function softwareAnswer(featureLevel: number): Uint8Array {
  return responseSerialize({ featureLevel, featureLevelMax: FEATURE_LEVEL, inTheWay: [] });
}

export interface SoftwareLevelsOptions {
  readonly ownNodeId: string;
  readonly clock: Clock;
  readonly peers: PeerTransport;
}

/**
 * Asks each member for the highest feature level that its software supports, because a node that has just started has not
 * updated the record yet. For a member that does not answer, the record is used.
 */
export async function supportedLevels(
  members: readonly Member[],
  options: SoftwareLevelsOptions,
  context: CallContext,
): Promise<ReadonlyMap<string, number>> {
  const levels = members.map(async (member): Promise<[string, number]> => {
    const level =
      member.nodeId === options.ownNodeId ? FEATURE_LEVEL : await levelOf(member, options, context);
    return [member.nodeId, level];
  });
  return new Map(await Promise.all(levels));
}

/**
 * Asks another node for its software's level, and for the cluster's level as it knows it.
 * @throws UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED
 */
export async function askLevels(
  target: PeerTarget,
  { clock, peers }: Pick<SoftwareLevelsOptions, 'clock' | 'peers'>,
  { principal, deadlineMs, signal }: CallContext,
): Promise<{ featureLevel: number; featureLevelMax: number }> {
  const request = requestSerialize({ checkOnly: true });
  const question = encodePeerRequest({
    kind: 'customer_call',
    method: SOFTWARE_QUESTION,
    request,
    principal,
  });
  const within = { deadlineMs: Math.min(deadlineMs, clock.monotonicMs() + ANSWER_MS_MAX), signal };
  try {
    return responseDeserialize(await peers.call(target, question, within));
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'INVALID_ARGUMENT') throw thrown;
    // Only level 1 software lacks this call.
    return { featureLevel: 1, featureLevelMax: 1 };
  }
}

async function levelOf(
  member: Member,
  options: SoftwareLevelsOptions,
  context: CallContext,
): Promise<number> {
  try {
    return (await askLevels({ nodeId: member.nodeId }, options, context)).featureLevelMax;
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    return member.featureLevelMax;
  }
}
