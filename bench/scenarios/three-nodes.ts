import { type Contest, compare } from '../compare.js';
import { EVENTS_PER_CUSTOMER } from '../customers.js';
import { SEED } from '../harness.js';
import { PEERS_OF_THREE_NODES } from '../peers/index.js';
import type { Scenario } from '../scenario.js';
import { warmUpText } from '../warm-up.js';

export const REPLICATED_LOOKUPS: Contest = {
  scenario: 'linearizable lookups of a customer of 20 events, three nodes',
  callers: [64, 256],
  isWarm: true,
  operationsOf: ({ lookups }) => lookups,
};

export const REPLICATED_APPENDS: Contest = {
  scenario: 'appends acknowledged by a majority, three nodes',
  callers: [1, 64, 256],
  operationsOf: ({ appends }) => appends,
};

/** Three nodes on this machine that hold everything three times, beside others that do. */
export const threeNodesScenario: Scenario = {
  name: 'three-nodes',
  about: 'lookups and appends of three nodes that hold everything three times, beside peers',
  peers: PEERS_OF_THREE_NODES,

  conditions: ({ repetitions, comparison: { customers, steady, durationMs } }) => ({
    nodes: [3],
    clients: 1,
    callers: [1, 64, 256],
    data: `${customers} customers of ${EVENTS_PER_CUSTOMER} events are looked up, as many others appended to`,
    warmUp: `${warmUpText(steady)}; and of lookups once every customer`,
    duration: `${durationMs} ms, alternating with the peer`,
    repetitions,
    seed: SEED,
  }),

  run: async ({ scale, peers, note }) => ({
    comparison: await compare(
      { nodeCount: 3, peers, contests: [REPLICATED_LOOKUPS, REPLICATED_APPENDS], note },
      scale,
    ),
  }),
};
