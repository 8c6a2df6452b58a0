import { expect, it } from 'vitest';
import { LocalCluster } from '../../support/local-cluster.js';
import { times } from '../../support/thorough.js';

const CUSTOMERS = times(300, 10_000);
const CALLERS = 4;

it(`customers are found by email right after their append, at every node: ${CUSTOMERS} times`, async () => {
  const cluster = await LocalCluster.start(3);
  const clients = cluster.clients();
  const missed: string[] = [];
  let next = 0;
  const caller = async () => {
    while (next < CUSTOMERS) {
      const at = next++;
      // Every node takes appends for every node that is asked.
      const [writer, reader] = [clients[at % 3]!, clients[Math.floor(at / 3) % 3]!];
      const email = `c${at}@example.com`;
      await writer.append(`c${at}`, { type: 'registered', data: { email } });
      const found = await reader.find('email', email).toArray();
      if (found.length !== 1 || found[0]!.customerId !== `c${at}`) missed.push(`${email}: ${found.length}`);
    }
  };
  const startedAtMs = performance.now();
  await Promise.all(Array.from({ length: CALLERS }, caller));
  expect(missed).toEqual([]);
  const eachMs = ((performance.now() - startedAtMs) * CALLERS) / CUSTOMERS;
  console.log(`${CUSTOMERS} customers found right after their append, ${eachMs.toFixed(1)} ms each`);
});
