import { connect, connectAdmin } from '../../src/client/index.js';
import { customerNames, EVENTS_PER_CUSTOMER } from '../customers.js';
import { checkThat, closedLoop, measurement, type Scale, SEED, withDirectory } from '../harness.js';
import { type RunningRingfold, startRingfold } from '../ringfold-nodes.js';
import type { Scenario } from '../scenario.js';

const CALLERS = 64;
const CUSTOMERS: Record<Scale['name'], number> = { full: 2000, small: 20 };
const LOOKUPS: Record<Scale['name'], number> = { full: 10_000, small: 50 };
/** Many short rounds: the difference is smaller than the noise of one. */
const ROUNDS: Record<Scale['name'], number> = { full: 41, small: 1 };

/** One node and one client, with access control turned on and off between the measurements. */
export const accessScenario: Scenario = {
  name: 'access',
  about: 'what access control and masks take off the throughput of lookups',
  peers: [],

  conditions: ({ name }) => ({
    nodes: [1],
    clients: 1,
    callers: [CALLERS],
    data: `${CUSTOMERS[name]} customers of ${EVENTS_PER_CUSTOMER} events`,
    warmUp: 'every customer once, before each measurement',
    duration: `${LOOKUPS[name]} lookups, alternately with and without`,
    repetitions: ROUNDS[name],
    seed: SEED,
  }),

  run: ({ scale }) =>
    withDirectory(async (directory) => {
      const { partitions } = scale.comparison;
      const node = await startRingfold({
        directory,
        customers: CUSTOMERS[scale.name],
        partitions,
        nodeCount: 1,
      });
      try {
        const rounds = [];
        for (let i = 0; i < ROUNDS[scale.name]; i++) rounds.push(await round(node, scale));
        const measurements = [
          measurement(
            'lookups with access control',
            '% of without',
            rounds.map(({ plain }) => plain),
          ),
          measurement(
            'lookups of a masked account',
            '% of without',
            rounds.map(({ masked }) => masked),
          ),
        ];
        return { measurements };
      } finally {
        await node.stop();
      }
    }),
};

/** Percent of the throughput without access control, which is measured before and after. */
async function round({ cluster }: RunningRingfold, scale: Scale): Promise<{ plain: number; masked: number }> {
  const { address, controlAddress } = cluster.nodes[0]!;
  const beforeMs = await timeLookups(address, '', scale);
  await using anybody = connectAdmin(controlAddress);
  const { token = '' } = await anybody.access.grant('ops', { operate: true, read: ['customer'] });
  await using operator = connectAdmin({ address: controlAddress, token });
  const support = await operator.access.grant('support', { read: ['customer'], masked: true });
  const plainMs = await timeLookups(address, token, scale);
  const maskedMs = await timeLookups(address, support.token ?? '', scale);
  await operator.access.turnOff();
  const withoutMs = (beforeMs + (await timeLookups(address, '', scale))) / 2;
  return { plain: (100 * withoutMs) / plainMs, masked: (100 * withoutMs) / maskedMs };
}

async function timeLookups(address: string, token: string, { name }: Scale): Promise<number> {
  await using client = connect({ address, token });
  const customers = customerNames(CUSTOMERS[name]);
  let at = 0;
  const lookUp = async () => {
    const { status } = await client.get(customers[at++ % customers.length]!);
    checkThat(status === 'found', 'a customer is missing');
  };
  await closedLoop(CALLERS, customers.length, lookUp);
  const beganMs = performance.now();
  await closedLoop(CALLERS, LOOKUPS[name], lookUp);
  return performance.now() - beganMs;
}
