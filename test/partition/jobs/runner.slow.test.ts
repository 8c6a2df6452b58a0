import { expect, it } from 'vitest';
import { WakeUp } from '../../../src/lib/async/wake-up.js';
import { JOBS, type JobObserver } from '../../../src/partition/jobs.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { MODEL_WITH_EMAIL_INDEX, register } from '../../scenarios/support/customers.js';
import { nodesByRole } from '../../scenarios/support/steps.js';
import { anyCall } from '../../support/open-node.js';
import { aWrite } from '../../support/store-requests.js';

const MINUTE_MS = 60_000;

it('a failure that keeps happening is a warning once in ten minutes', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  const warnings = () => a.log.filter((line) => line.startsWith(`warn: ${JOBS.expiry}`));
  const reads = a.disk.failReads(({ kind }) => kind === 'expiry');
  await cluster.run(a.node.store.write(aWrite('ada', [{ name: 'cart', value: 1, ttlMs: 1 }]), anyCall));

  await cluster.pass(9 * MINUTE_MS);
  expect(reads.caught.length).toBeGreaterThan(100);
  expect(warnings()).toHaveLength(1);
  await cluster.pass(2 * MINUTE_MS);
  expect(warnings()).toHaveLength(2);
});

it('views that are half built release the tail when their node steps down', async () => {
  // The job stays between two rounds of its scan, where no step is under way that could fail and clean up.
  let [hasScanned, isPaused] = [false, false];
  // The job's first round waits for the early events, so that it has to scan them.
  const early = new WakeUp();
  let untilEarly: Promise<void> | undefined = early.rung();
  const jobObserver: JobObserver = {
    observe(job, _partition, operation) {
      if (job !== 'views' || isPaused) return undefined;
      if (untilEarly !== undefined) return untilEarly;
      hasScanned ||= operation === 'scan';
      isPaused = hasScanned && operation === 'sleep';
      return isPaused ? new Promise(() => undefined) : undefined;
    },
  };
  const settings = { tailBytesPerPartition: 1024, feedStepEventsMax: 1, deriveIntervalMs: 10_000 };
  const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX, settings, parts: { jobObserver } });
  await cluster.start('a', 'b', 'c');
  const [leader, follower] = await nodesByRole(cluster);
  const registerMany = (prefix: string, count: number) =>
    cluster.run(
      Promise.all(
        Array.from({ length: count }, (_, at) => register(leader, `${prefix}-${at}`, 'a@example.com')),
      ),
    );
  await registerMany('early', 40);
  untilEarly = undefined;
  early.ring();
  await cluster.until('the job pauses in its scan', () => isPaused);

  const { tail, appliedIndex } = leader.node.partitions[0]!.scope();
  await registerMany('late', 10);
  await cluster.until('the tail is held beyond its size', () => tail.countAfter(appliedIndex) === 10);

  // Otherwise the node would soon lead again, and begin its views anew.
  cluster.network.drop(({ to, message }) => to === leader.id && message?.kind === 'timeout_now');
  await cluster.run(leader.node.admin.transferLeader(0, follower.id, anyCall));
  // The checkpoint keeps the entries too, until the new leader has counted them.
  await cluster.until('the tail has shrunk', () => tail.countAfter(appliedIndex) === undefined);
});
