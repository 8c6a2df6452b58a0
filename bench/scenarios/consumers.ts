import { compare } from '../compare.js';
import { SEED } from '../harness.js';
import { redis } from '../peers/redis.js';
import type { Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

const CALLERS = [64, 256];

/** Events that are reacted to, beside Redis Streams. */
export const consumersScenario: Scenario = {
  name: 'consumers',
  about: 'events a second that are appended, handled by a consumer and acknowledged, beside Redis Streams',
  peers: [redis],

  conditions: ({ repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: [1],
    clients: 1,
    callers: CALLERS,
    data: `events of ${customers} customers; one process with an empty handler`,
    warmUp: warmUpText(steady),
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: async ({ scale, peers, note }) => ({
    comparison: await compare(
      {
        nodeCount: 1,
        peers,
        note,
        contests: [
          {
            scenario: 'events appended and handled, one node',
            callers: CALLERS,
            operationsOf: ({ deliveries = [] }) => deliveries,
          },
        ],
      },
      scale,
    ),
  }),
};
