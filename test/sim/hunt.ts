// A child process that simulates seeds until one shows a bug. Its argument is a `Hunt`, as JSON.
import { once } from 'node:events';
import { type WorldName, worldNamed } from './named-worlds.js';
import { type FoundedCluster, ringfoldSubject } from './ringfold-subject.js';
import type { ClusterShape } from './sim-node.js';
import { simulate } from './simulation.js';
import { TOY_SUBJECTS } from './toy-subjects.js';

/**
 * Most bugs show within three seeds, and the rarest in about one of twenty. Any change of the code gives seeds another
 * course, so the range is wide enough that such a bug is missed in fewer than 1 % of hunts.
 */
const SEEDS_MAX = 100;

export interface Hunt {
  /** Simulates toy replicas instead of whole nodes. */
  readonly toy?: keyof typeof TOY_SUBJECTS;
  readonly world?: WorldName;
  readonly firstSeed?: number;
  /** The hunt ends when one of these checkers fails. */
  readonly caughtBy: readonly string[];
}

export interface Finding {
  readonly seed: number;
  readonly checker: string;
}

/** The parent answers a `ClusterShape` with a `FoundedCluster`. The findings are the last message. */
export type HuntMessage = ClusterShape | { findings: Finding[] };

/** The parent's nodes have no bug, and it founds each cluster once for all hunts. */
async function askForCluster(shape: ClusterShape): Promise<FoundedCluster> {
  process.send!(shape satisfies HuntMessage);
  const [cluster] = await once(process, 'message');
  return cluster;
}

const { toy, world, caughtBy, firstSeed = 1 }: Hunt = JSON.parse(process.argv[2]!);
const createSubject = toy === undefined ? () => ringfoldSubject({}, askForCluster) : TOY_SUBJECTS[toy];
const adjust = world && worldNamed(world);
const findings: Finding[] = [];
for (let seed = firstSeed; seed < firstSeed + SEEDS_MAX; seed++) {
  const { failure } = await simulate(seed, { subject: createSubject(), adjust });
  if (failure === undefined) continue;
  findings.push({ seed, checker: failure.checker });
  if (caughtBy.includes(failure.checker)) break;
}
process.send!({ findings } satisfies HuntMessage, () => process.exit(0));
