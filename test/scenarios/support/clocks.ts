/** Steps of the stories about wrong clocks. */
import { EPOCH_MS } from '../../sim/sim-clock.js';
import { anyCall } from '../../support/open-node.js';
import { aWrite, valuesOf } from '../../support/store-requests.js';
import { Cluster } from './cluster.js';
import { nodesByRole } from './steps.js';
import type { StoryNode, StoryNodeOptions } from './story-node.js';

export const DAY_MS = 86_400_000;
export const WRONG_MS = 400 * DAY_MS;
/** Long enough for a round of reports, and for one of the job that deletes expired values. */
export const ROUND_MS = 1300;

/** Starts a cluster that holds a value which expires in 30 days. */
export async function startWithValue(ids = ['a', 'b', 'c'], settings: StoryNodeOptions['settings'] = {}) {
  const cluster = new Cluster({ settings });
  await cluster.start(...ids);
  const [leader, second, third] = await nodesByRole(cluster);
  const put = ({ node }: StoryNode, name = 'coupon') =>
    node.store.write(aWrite('ada', [{ name, value: 1, ttlMs: 30 * DAY_MS }]), anyCall);
  await cluster.run(put(leader));
  return {
    cluster,
    leader,
    second,
    third,
    put,
    valueNames: async () => Object.keys(await cluster.run(valuesOf(leader.node.store, 'ada'))),
    /** Returns by how many days the time that a node uses is wrong. */
    errorDays: ({ node }: StoryNode) =>
      Math.round((node.engine.clock.nowMs() - EPOCH_MS - cluster.time.nowMs) / DAY_MS) + 0,
  };
}

export const offsetOf = ({ node }: StoryNode) => node.admin.describeThisNode().clockOffset;
export const wasBlamed = (node: StoryNode) => node.hasLogged('the clock of this node is');
