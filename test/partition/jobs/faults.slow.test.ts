import { describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import { JOBS, type JobName } from '../../../src/partition/jobs.js';
import { StoreError } from '../../../src/ports/key-value-store.js';
import { tracesOf } from '../../scenarios/support/customers.js';
import { anyCall } from '../../support/open-node.js';
import { JOB_CASES } from './job-cases.js';
import { DEPARTED, ERASE_WITHIN_MS, type JobCase, REMOVED, Trial } from './trial.js';

interface Fault {
  name: string;
  nodes: number;
  /** The kind of step at which the fault comes. */
  at: 'reads' | 'awaits';
  /** Lets the job run into the fault at its step `number`, and asserts that the fault has happened. */
  inject(trial: Trial, number: number): Promise<void>;
  /** Runs after the job has finished its work. */
  check?(trial: Trial): Promise<void>;
}

const QUARANTINE = 'partition no longer served';

const FAULTS: readonly Fault[] = [
  {
    name: 'a failed read',
    nodes: 1,
    at: 'reads',
    inject: (trial, number) => failRead(trial, number, new StoreError('failed', 'Input/output error')),
  },
  {
    name: 'damage',
    nodes: 3,
    at: 'reads',
    async inject(trial, number) {
      await failRead(trial, number, new StoreError('damaged', 'block checksum mismatch'));
      await trial.cluster.until('the copy is quarantined', () => trial.node.hasLogged(QUARANTINE), 1);
    },
  },
  {
    name: 'a split',
    nodes: 1,
    at: 'awaits',
    inject: (trial, number) =>
      whileHeld(trial, number, async ({ cluster, node }) => {
        await cluster.run(node.node.admin.splitPartition({ partition: 0 }));
        await cluster.until('the partition is split', () => !trial.customers.includes(DEPARTED));
        await cluster.pass(ERASE_WITHIN_MS);
      }),
    check: (trial) => expectNoTraces(trial, DEPARTED, trial.node.disk.placeOf(groupOf(0)).slot),
  },
  {
    name: 'a removal',
    nodes: 1,
    at: 'awaits',
    inject: (trial, number) =>
      whileHeld(trial, number, async ({ cluster, node }) => {
        const { removedStreams } = await cluster.run(
          node.node.store.remove({ customerId: REMOVED }, anyCall),
        );
        expect(removedStreams).toBeGreaterThan(0);
        trial.isRemoved = true;
        // Erasure has passed when the job goes on, so whatever the job writes of the customer stays.
        await cluster.pass(ERASE_WITHIN_MS);
      }),
    check: (trial) => expectNoTraces(trial, REMOVED),
  },
  {
    name: 'a step-down',
    nodes: 3,
    at: 'awaits',
    inject: (trial, number) =>
      whileHeld(trial, number, async ({ cluster, node }) => {
        const successor = cluster.nodes.find((other) => other !== node)!;
        node.node.admin.transferLeader(0, successor.id, anyCall).catch(() => undefined);
        await cluster.until('another node leads', () => trial.leader === successor);
      }),
  },
];

describe.each(Object.keys(JOBS) as JobName[])('the job %s', (job) => {
  const cases = JOB_CASES[job] ?? [];

  it('has a case in job-cases.ts', () => {
    expect(cases).not.toEqual([]);
  });

  for (const jobCase of cases) {
    for (const fault of FAULTS) {
      if (fault.name === 'a split' && jobCase.withoutSplit !== undefined) continue;
      if (fault.at === 'reads' && jobCase.withoutReads !== undefined) continue;
      it(`${jobCase.work} despite ${fault.name} at each of its ${fault.at}`, async () => {
        const clean = await Trial.prepare(job, jobCase, fault.nodes);
        expect(await clean.cluster.run(isDone(clean, jobCase)), 'the case leaves work to do').toBe(false);
        clean.begin();
        await finish(clean, jobCase);
        const steps = clean[fault.at];
        expect(steps, 'the steps of a run without faults').toBeGreaterThan(0);

        for (let number = 1; number <= steps; number++) {
          await runWith(fault, number, job, jobCase).catch((error: Error) => {
            error.message = `at step ${number} of ${steps}: ${error.message}`;
            throw error;
          });
        }
      });
    }
  }
});

async function runWith(fault: Fault, number: number, job: JobName, jobCase: JobCase): Promise<void> {
  const trial = await Trial.prepare(job, jobCase, fault.nodes);
  expect(await trial.cluster.run(isDone(trial, jobCase))).toBe(false);
  await fault.inject(trial, number);
  await finish(trial, jobCase);
  await fault.check?.(trial);
  for (const node of trial.cluster.nodes) {
    expect(node.fatal).toBeUndefined();
    expect(node.hasLogged(QUARANTINE), `node ${node.id} has quarantined`).toBe(
      fault.name === 'damage' && node === trial.node,
    );
  }
}

function finish(trial: Trial, jobCase: JobCase): Promise<void> {
  return trial.cluster.eventually('the job has done its work', () => isDone(trial, jobCase));
}

async function isDone(trial: Trial, jobCase: JobCase): Promise<boolean> {
  try {
    return await jobCase.isDone(trial);
  } catch (thrown) {
    if (thrown instanceof RingfoldError && (thrown.retryable || thrown.code === 'STORAGE_DAMAGED'))
      return false;
    throw thrown;
  }
}

async function failRead(trial: Trial, at: number, error: StoreError): Promise<void> {
  trial.begin({ fail: { at, error } });
  await trial.cluster.until('the read fails', () => trial.reads >= at);
}

async function whileHeld(trial: Trial, holdAt: number, act: (trial: Trial) => Promise<void>): Promise<void> {
  trial.begin({ holdAt });
  await trial.cluster.until('the job is held', () => trial.isHeld);
  await act(trial);
  trial.release();
}

/** What the job writes late is on disk by then, and only erasure can clear it. */
async function expectNoTraces({ cluster, node }: Trial, customerId: string, slot?: number): Promise<void> {
  await cluster.pass(4 * ERASE_WITHIN_MS);
  expect(tracesOf(customerId, node, slot), `rows of ${customerId}`).toEqual([]);
}
