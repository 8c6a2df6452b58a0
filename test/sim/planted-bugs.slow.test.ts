import { fork } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Mutant } from '../mutants/mutant.js';
import { mutantsNamed, PLANTED_BUGS } from '../mutants/mutants.js';
import { buildMutated } from '../mutants/mutated-build.js';
import { times } from '../support/thorough.js';
import type { Finding, Hunt, HuntMessage } from './hunt.js';
import { type WorldName, worldNamed } from './named-worlds.js';
import { raftSubject } from './raft-replica.js';
import { foundedCluster, ringfoldSubject } from './ringfold-subject.js';
import type { Subject } from './sim-node.js';
import { simulate } from './simulation.js';
import { failureText } from './simulation-result.js';
import { WORKER_OPTIONS } from './soak/soak.js';

const OLD_TERMS = 'entries of an old term are committed by counting';
const TWO_CHANGES = 'a second configuration change begins before the first has committed';

/** A toy replica is the Raft core with little around it. The bug is either in the toy, or planted in the core. */
const TOY_HUNTS: readonly (Hunt & { planted?: string })[] = [
  { toy: 'votes leave before they are on disk', caughtBy: ['promises-kept'] },
  { toy: 'everything is answered before it is on disk', caughtBy: ['promises-kept'] },
  {
    toy: 'a leader reads without asking whether it still leads',
    caughtBy: ['reads-fresh'],
    world: 'sleepyNodes',
  },
  { toy: 'correct', planted: OLD_TERMS, caughtBy: ['leader-commits'] },
  { toy: 'correct', planted: OLD_TERMS, caughtBy: ['leader-commits'], world: 'leaderHunt' },
  { toy: 'correct', planted: TWO_CHANGES, caughtBy: ['leader-commits'] },
  {
    toy: 'correct',
    planted: TWO_CHANGES,
    caughtBy: ['leader-commits'],
    world: 'restlessConfiguration',
  },
];

function titleOf(name: string | undefined, { world }: Hunt): string {
  return `${name}${world ? `, in ${world}` : ''}`;
}

/** Hunts in a process of its own, which runs a build with the mutants. */
async function expectCaught(hunt: Hunt, mutants: readonly Mutant[], signal: AbortSignal): Promise<void> {
  const program = join(await buildMutated(['test/sim/hunt.ts'], mutants), 'hunt.js');
  const options = { execArgv: WORKER_OPTIONS, serialization: 'advanced', signal } as const;
  const child = fork(program, [JSON.stringify(hunt)], options);
  const findings = await new Promise<Finding[]>((resolve, reject) => {
    child
      .on('error', reject)
      .on('close', (code) => reject(new Error(`the hunt ended with exit code ${code}`)));
    child.on('message', (message: HuntMessage) => {
      if ('findings' in message) resolve(message.findings);
      else foundedCluster(message).then((cluster) => child.send(cluster), reject);
    });
  });
  const last = findings.at(-1);
  expect(last?.checker, `the failed seeds are ${JSON.stringify(findings)}`).toBeOneOf([...hunt.caughtBy]);
  console.log(`caught in seed ${last?.seed}, by ${last?.checker}`);
}

/** A hunt shows nothing if its world fails without the bug too. */
function itFindsNothing(hunts: readonly Hunt[], createSubject: () => Subject, seedCount: number): void {
  for (const world of new Set(hunts.flatMap(({ world }): WorldName[] => (world ? [world] : [])))) {
    it(`nothing is found in ${world} without a bug`, async () => {
      for (let seed = 1; seed <= seedCount; seed++) {
        const result = await simulate(seed, { subject: createSubject(), adjust: worldNamed(world) });
        if (result.failure !== undefined) expect.fail(failureText(result));
      }
    });
  }
}

describe('a bug in whole nodes is caught', () => {
  for (const bug of PLANTED_BUGS)
    it(titleOf(bug.name, bug), ({ signal }) => expectCaught(bug, [bug], signal));
  itFindsNothing(PLANTED_BUGS, ringfoldSubject, times(1, 200));
});

describe('a bug in toy replicas is caught', () => {
  for (const hunt of TOY_HUNTS) {
    it(titleOf(hunt.planted ?? hunt.toy, hunt), ({ signal }) =>
      expectCaught(hunt, mutantsNamed(hunt.planted), signal),
    );
  }
  itFindsNothing(TOY_HUNTS, raftSubject, times(2, 300));
});
