/**
 * Each trial is checked three times: before one of its humans is erased, right after that, and after more deliveries.
 *
 * The law runs on the embedded engine. Its people order gifts, share a bookkeeper or a tablet, pay under a work
 * address, and correct or change their addresses. The erased one may come back. The oracle knows whose data each record
 * is. It reads persons, the review, a mailing list and an export of the whole store, and requires that:
 * 1. no person has two of these people, unless the review lists it;
 * 2. no address is on the mailing list without its owner's consent;
 * 3. a removal erases nobody else, and names the customers that keep some of the person's data;
 * 4. nothing from before a removal comes back;
 * 5. no address is on the mailing list if the last decision by that address was a withdrawal.
 *
 * For the fifth clause, each trial also has a household, whose accounts share an address. An opt-out by address or by id
 * arrives as a report, a webhook, a list or an append, before or after their consents. The address may be handed over or
 * released, or a holder removed.
 *
 * It also checks the converses, where the records leave no doubt. Each exception is one function in an oracle.ts.
 */
import { runAt } from '../../../../support/real-node.js';
import { seededPrng } from '../../../../support/seeds.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { waitUntil } from '../../../../support/wait-until.js';
import type { Law, Trial } from '../trial.js';
import { Course } from './household/course.js';
import { HOUSEHOLD_FAULTS } from './household/oracle.js';
import { defineSegments, observe } from './observe.js';
import {
  FAULTS,
  faultsAfterRemoval,
  faultsBeforeRemoval,
  faultsOfRemoval,
  mayKnowAddressOnlyFromSale,
  mayRemovalFail,
  type Removal,
  type Sight,
  type Truth,
} from './oracle.js';
import { Plan } from './plan.js';
import { markIn, marksOf, type Population } from './population.js';
import { Story } from './stories.js';

interface PeopleTrial extends Trial {
  readonly marks: string[];
  readonly storyMarks: string[];
  readonly householdMarks: readonly string[];
  readonly course: Course;
  readonly facts: object[];
  readonly story: Story;
  readonly plan: Plan;
  readonly truth: Truth;
  /** What the first check saw. */
  before?: Sight;
  /** Present once the human is erased. */
  aftermath?: { removal: Removal; sequel: Population };
}

export const PEOPLE: Law<PeopleTrial> = {
  faultKinds: [
    ...Object.values(FAULTS),
    ...Object.values(HOUSEHOLD_FAULTS),
    ...['import', 'webhook', 'message', 'report', 'append'].map((kind) => `${kind} failed`),
  ],
  trialOf,
  defineSegments,
  check,
  intervene,
};

function trialOf(index: number): PeopleTrial {
  const random = seededPrng(3, index);
  const story = new Story(index, random);
  const plan = new Plan(story, random);
  const { episodes, humans, statements, erased } = story;
  const { imported, importedPlainly, firstRounds } = plan;
  const addresses = humans.flatMap((human) => human.addresses);
  const otherNames = statements.flatMap(({ owner, account, address, contact }) =>
    [account, address, contact].filter((name) => name?.startsWith(owner)),
  );
  const storyMarks = [...new Set([...statements.flatMap(marksOf), ...addresses.map(markIn)])];
  const course = new Course(index, seededPrng(6, index));
  const { household } = course;
  const { episode, act, accounts, profiles, optOuts } = household;
  const householdNames = [...household.addresses, ...accounts.map(({ id }) => id)];
  return {
    index,
    marks: [...storyMarks, ...household.marks],
    storyMarks,
    householdMarks: household.marks,
    facts: [
      { episodes, erased: erased.tag },
      ...humans,
      ...statements,
      { household: episode, act },
      ...profiles,
      ...optOuts,
    ],
    names: [
      ...new Set([...addresses, ...otherNames.filter((name) => name !== undefined), ...householdNames]),
    ],
    course,
    warnings: course.warnings,
    story,
    plan,
    truth: { humans, statements, imported, importedPlainly, firstRounds },
    deliveries: [...plan.beforeRemoval(), ...course.deliveries],
    log: [],
    faults: [],
  };
}

async function check(shop: TrackedShop, trials: readonly PeopleTrial[]): Promise<void> {
  const sights = await observe(shop, trials);
  for (const [at, trial] of trials.entries()) {
    const { truth, before, aftermath, course } = trial;
    const sight = sights[at]!;
    trial.before ??= sight;
    if (before === undefined) {
      addFaults(trial, 'before the removal', faultsBeforeRemoval(truth, sight));
      addFaults(trial, 'before the removal', course.faultsBeforeAct(sight.household));
      continue;
    }
    addFaults(trial, 'at the end', course.faultsAtEnd(sight.household));
    if (aftermath !== undefined)
      addFaults(trial, 'at the end', faultsAfterRemoval(truth, aftermath.removal, aftermath.sequel, sight));
  }
}

/** Erases one human of each trial, and plans what arrives afterwards. */
async function intervene(shop: TrackedShop, trials: readonly PeopleTrial[]): Promise<void> {
  const leftOuts: (string[] | undefined)[] = [];
  for (const trial of trials) leftOuts.push(await erase(shop, trial));
  for (const trial of trials) await trial.course.act(shop, trial);
  // Vendors date in whole seconds, so only the next second is after every removal.
  const nowMs = (Math.floor(Date.now() / 1000) + 1) * 1000;
  const sights = await observe(shop, trials);
  for (const [at, trial] of trials.entries()) {
    const { story, plan, truth, before } = trial;
    addFaults(trial, 'right after the removal', trial.course.faultsOfAct(sights[at]!.household));
    const leftOut = leftOuts[at];
    if (leftOut === undefined) continue;
    const removal = { human: story.erased, leftOut, before: before!, after: sights[at]! };
    addFaults(trial, 'right after the removal', faultsOfRemoval(truth, removal));
    const sequel = story.sequel(nowMs);
    const news = [...story.restatements(nowMs), ...sequel.statements];
    trial.aftermath = { removal, sequel };
    for (const marks of [trial.marks, trial.storyMarks]) marks.push(...news.flatMap(marksOf));
    trial.facts.push({ afterTheRemoval: sequel.humans }, ...news);
    trial.deliveries.push(...plan.afterRemoval(news));
  }
  await waitUntil(() => Date.now() > nowMs, 'the time of the new statements has come');
}

/** Returns the customers that the command has left out, or undefined if it has removed nobody. */
async function erase({ node }: TrackedShop, trial: PeopleTrial): Promise<string[] | undefined> {
  const { truth, story, before, log } = trial;
  const remove = async (name: string) => {
    const words = ['remove', '--person', name, '--alone', '--yes', '--json'];
    const result = await runAt(node, words);
    log.push(`${words.join(' ')} -> ${result.exitCode} ${result.stdout.trim()}`);
    return result;
  };
  const byAddress = await remove(`email=${story.erased.addresses.at(-1)}`);
  // As the message advises, name the person by its id.
  const [, personId] = /leads to \\"(\w+)\\", who has it only from a sale/.exec(byAddress.stderr) ?? [];
  const { exitCode, stdout, stderr } =
    personId !== undefined && mayKnowAddressOnlyFromSale(truth, story.erased)
      ? await remove(personId)
      : byAddress;
  if (exitCode === 0) return JSON.parse(stdout).leftOut ?? [];
  if (!mayRemovalFail(truth, before!, story.erased))
    trial.faults.push(`${FAULTS.notErased}: exit code ${exitCode} ${stderr.trim()}`);
  return undefined;
}

/** A fault that persists is reported once. */
function addFaults({ faults }: PeopleTrial, moment: string, found: readonly string[]): void {
  for (const fault of found)
    if (!faults.some((known) => known.startsWith(`${fault} (`))) faults.push(`${fault} (${moment})`);
}
