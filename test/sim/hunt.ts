/** A program that simulates seeds until one shows a bug. Its argument is a `Hunt` and its output a `Finding[]`, as JSON. */
import { type WorldName, worldNamed } from './named-worlds.js';
import { ringfoldSubject } from './ringfold-subject.js';
import { simulate } from './simulation.js';
import { TOY_SUBJECTS } from './toy-subjects.js';

export interface Hunt {
  /** Simulates toy replicas instead of whole nodes. */
  readonly toy?: keyof typeof TOY_SUBJECTS;
  readonly world?: WorldName;
  /** The hunt ends when one of these checkers fails. */
  readonly caughtBy: readonly string[];
  readonly seedsMax: number;
}

export interface Finding {
  readonly seed: number;
  readonly checker: string;
}

const { toy, world, caughtBy, seedsMax }: Hunt = JSON.parse(process.argv[2]!);
const createSubject = toy === undefined ? ringfoldSubject : TOY_SUBJECTS[toy];
const adjust = world && worldNamed(world);
const findings: Finding[] = [];
for (let seed = 1; seed <= seedsMax; seed++) {
  const { failure } = await simulate(seed, { subject: createSubject(), adjust });
  if (failure === undefined) continue;
  findings.push({ seed, checker: failure.checker });
  if (caughtBy.includes(failure.checker)) break;
}
console.log(JSON.stringify(findings));
