import { expect, it } from 'vitest';
import { freePorts } from '../../../bench/free-ports.js';
import { connect, customerDigest } from '../../../src/client/index.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { finished, spawnRingfold } from '../../support/ringfold-process.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';
import { patiently, WAIT_MS_MAX } from '../../support/wait-until.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const EVENTS = times(400, 10_000);
const REVISIONS = Array.from({ length: 10 }, (_, revision) => revision);
const CUSTOMERS = Array.from({ length: EVENTS / REVISIONS.length }, (_, at) => `customer-${at}`);
const PROCESSES = 2;
const CONCURRENCY = 8;
const PAUSE_SECONDS = times(2, 5);

it(`${EVENTS} events arrive in order, while the receiver fails and forwarders and a node are killed`, async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 4 });
  const address = cluster.nodes.map(({ process }) => process.address).join();
  await using client = connect(address);
  const events = REVISIONS.map((revision) => ({ type: 'tagged', data: { tag: `tag-${revision}` } }));
  await Promise.all(CUSTOMERS.map((id) => client.append(id, events, { deadlineMs: WAIT_MS_MAX })));
  const [port] = await freePorts(1);
  const receiver = await new TestReceiver().listen(port);
  const random = seededPrng(1);
  const arrived = new Set<string>();
  let pausedUntilMs: number | undefined;
  let requestsInPause = 0;
  let failures = 0;
  receiver.answer = ({ id }, response) => {
    if (pausedUntilMs === undefined && arrived.size >= 0.2 * EVENTS)
      pausedUntilMs = Date.now() + PAUSE_SECONDS * 1000;
    else if (Date.now() < (pausedUntilMs ?? 0)) requestsInPause++;
    else if (random.below(100) === 0) {
      failures++;
      return random.pick([502, 429, 500, 503]);
    } else {
      arrived.add(id);
      return 204;
    }
    response.setHeader('retry-after', PAUSE_SECONDS);
    return 429;
  };
  const startForwarder = () => {
    const options = ['--address', address, '--from-beginning', '--concurrency', String(CONCURRENCY)];
    const child = spawnRingfold(
      ['forward', 'crm', '--url', receiver.url, ...options],
      ['env', `RINGFOLD_WEBHOOK_SECRET=${SECRET}`],
    );
    return { child, ended: finished(child) };
  };
  const forwarders = Array.from({ length: PROCESSES }, startForwarder);
  const replaceForwarder = () => {
    expect(forwarders.shift()!.child.kill('SIGKILL')).toBe(true);
    forwarders.push(startForwarder());
  };
  const reach = (share: number) => expect.poll(() => arrived.size).toBeGreaterThanOrEqual(share * EVENTS);
  const startedAtMs = performance.now();

  await expect.poll(() => client.values.list('ringfold-forward/crm')).toHaveLength(2);
  replaceForwarder();
  await reach(0.3);
  receiver.stop();
  await expect
    .poll(async () =>
      JSON.stringify((await client.consumers.list())[0]?.events.map(({ message }) => message)),
    )
    .toContain('ECONNREFUSED');
  await receiver.listen(port);
  await reach(0.5);
  replaceForwarder();
  await reach(0.7);
  await cluster.nodes[0]!.kill('SIGKILL');
  await reach(1);
  const seconds = (performance.now() - startedAtMs) / 1000;

  const ids = new Map<string, string>();
  for (const {
    id,
    data: { event },
  } of receiver.requests) {
    const place = `${event.customerId}@${event.revision}`;
    expect(id).toBe(ids.get(place) ?? id);
    ids.set(place, id);
  }
  const revisions = new Map(CUSTOMERS.map((id) => [id, new Set<number>()]));
  for (const { data } of receiver.accepted) revisions.get(data.event.customerId)!.add(data.event.revision);
  for (const firstArrivals of revisions.values()) expect([...firstArrivals]).toEqual(REVISIONS);
  expect(requestsInPause).toBeLessThan(PROCESSES * CONCURRENCY);
  console.log(
    `${EVENTS} events in ${seconds.toFixed(1)} s: ${receiver.requests.length} requests, ${failures} failed, ` +
      `${receiver.accepted.length - EVENTS} repeats, ${requestsInPause} during Retry-After`,
  );

  await patiently(() => client.remove(CUSTOMERS[0]!));
  await expect
    .poll(() => receiver.accepted.find(({ type }) => type === 'ringfold.removed')?.data)
    .toMatchObject({ customerDigest: customerDigest(CUSTOMERS[0]!), lastRevision: 9 });
  forwarders[0]!.child.kill('SIGINT');
  expect(await forwarders[0]!.ended).toMatchObject({ exitCode: 130 });
});
