import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { LocalCluster } from '../support/local-cluster.js';

const CUSTOMERS = 200;
const TTL_MS = 4000;
const POLL_INTERVAL_MS = 50;
/** A new leader included. */
const GONE_WITHIN_MS = 10_000;

it('values end in time although their leader dies before, and those that stay are all there', async () => {
  const cluster = await LocalCluster.start(3);
  const client = connect({ addresses: cluster.nodes.map(({ process }) => process.address) });
  const ids = Array.from({ length: CUSTOMERS }, (_, at) => `customer ${at}`);
  await Promise.all(
    ids.map((id) =>
      client.write(id, {
        values: [
          { name: 'cart', value: [id] },
          { name: 'seen', value: id, ttlMs: TTL_MS },
        ],
      }),
    ),
  );
  const putAtMs = performance.now();
  await (await cluster.busiest()).kill('SIGKILL');

  const namesOf = async (id: string) =>
    (await client.values.list(id, { namesOnly: true })).map(({ name }) => name).join();
  const before = await Promise.all(ids.map(namesOf));
  if (performance.now() - putAtMs < TTL_MS) expect(new Set(before)).toEqual(new Set(['cart,seen']));
  while ((await Promise.all(ids.map(namesOf))).some((names) => names !== 'cart')) {
    expect(performance.now() - putAtMs).toBeLessThan(TTL_MS + GONE_WITHIN_MS);
    await pause(POLL_INTERVAL_MS);
  }
  const lateMs = performance.now() - putAtMs - TTL_MS;
  console.log(
    `${CUSTOMERS} values were gone ${lateMs.toFixed(0)} ms after their time, with a leader lost meanwhile`,
  );
  for (const id of ids) expect(await client.values.get(id, 'cart')).toMatchObject({ value: [id] });
  await client.close();
});
