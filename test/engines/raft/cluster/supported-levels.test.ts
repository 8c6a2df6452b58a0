import { expect, it } from 'vitest';
import { decodePeerRequest } from '../../../../src/codec/peer-request.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../../../src/core/feature-levels.js';
import {
  SOFTWARE_QUESTION,
  softwareAnswer,
  supportedLevels,
} from '../../../../src/engines/raft/cluster/supported-levels.js';
import type { PeerTransport } from '../../../../src/ports/peer-transport.js';
import { member } from '../../../support/cluster-records.js';
import { ManualClock } from '../../../support/manual-clock.js';

const ANYBODY = { principal: 'ada', deadlineMs: Number.POSITIVE_INFINITY };

/** Nodes `new`, `old`, which does not know the question, and `away`. */
const peers = {
  call: async ({ nodeId }: { nodeId: string }, bytes: Uint8Array) => {
    const request = decodePeerRequest(bytes);
    expect(request).toMatchObject({ kind: 'customer_call', method: SOFTWARE_QUESTION });
    if (nodeId === 'new') return softwareAnswer(1);
    throw new RingfoldError(nodeId === 'old' ? 'INVALID_ARGUMENT' : 'UNAVAILABLE', 'for a test');
  },
} as unknown as PeerTransport;

it.each([1, 2])(
  'members say themselves what their software knows; one that is away is known by the record (%i)',
  async (featureLevelMax) => {
    const members = ['self', 'new', 'old', 'away'].map((nodeId) => member(nodeId, { featureLevelMax }));
    const options = { ownNodeId: 'self', clock: new ManualClock(), peers };
    expect(Object.fromEntries(await supportedLevels(members, options, ANYBODY))).toEqual({
      self: FEATURE_LEVEL,
      new: FEATURE_LEVEL,
      old: 1,
      away: featureLevelMax,
    });
  },
);
