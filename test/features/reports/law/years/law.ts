/**
 * The law of the right people, over years. All towns live through the same quarters, so that they share the shop's
 * exports and the backup. A town is checked after each quarter in which none of its messages is still on its way.
 *
 * Over three years, an app, a shop and a mail tool repeat what they last knew, and never hear of each other. Addresses
 * get new owners, clerks mistype and correct, messages arrive months late, a street is redacted, and a removal is
 * undone. The oracle goes by what each human did, and requires that:
 * 1. nobody whose last decision was a withdrawal is on the mailing list;
 * 2. nobody has another's name or orders, or is erased with another;
 * 3. loading old data creates no `entered` event.
 *
 * It excuses a report's plain `true`, and a change of address that arrives late, but only if the store has warned of
 * that case when it happened.
 */
import { expect } from 'vitest';
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { seededPrng } from '../../../../support/seeds.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { call, connect, importFile, keyOf } from '../deliver.js';
import { type PlayedLaw, REPAIR_ROUND, type Trial } from '../trial.js';
import { Operator } from './operator.js';
import { FAULTS, faultsOf, isAnnouncedMixUp, type Journal } from './oracle.js';
import { render, renderExport } from './render.js';
import { endOf, type Human, type Message, QUARTERS, Town } from './town.js';

const REDACTION_QUARTER = 3;
const MISTAKE_QUARTER = 6;
const DELAY_QUARTERS_MAX = 3;

interface TownTrial extends Trial {
  readonly marks: string[];
  readonly names: string[];
  readonly random: Prng;
  readonly town: Town;
  readonly journal: Journal;
  readonly hasExports: boolean;
  readonly delayChance: number;
  /** Messages on their way. A copy is a second delivery of a message that has arrived. */
  underWay: { readonly message: Message; readonly quarter: number; readonly isCopy: boolean }[];
}

export const YEARS: PlayedLaw<TownTrial> = {
  faultKinds: [
    ...Object.values(FAULTS),
    'import failed',
    'webhook failed',
    'message failed',
    'report failed',
  ],
  trialOf,
  play,
};

function trialOf(index: number): TownTrial {
  const random = seededPrng(5, index);
  const town = new Town(index, random);
  const journal = { redacted: new Set<string>(), delayed: new Set<string>(), warnings: [] };
  const habits = { hasExports: random.chance(0.5), delayChance: random.pick([0, 0.15]) };
  const records = { marks: [], names: [], deliveries: [], log: [], faults: [], underWay: [] };
  return { index, random, town, journal, facts: town.humans, ...habits, ...records };
}

async function play(shop: TrackedShop, all: readonly TownTrial[]): Promise<void> {
  const operator = new Operator(shop);
  // A town stops at its first fault, so that the description shows the store at that moment.
  const faultless = () => all.filter(({ faults }) => faults.length === 0);
  for (const vendor of ['shopify', 'woocommerce'] as const) await connect(shop, { vendor });
  await operator.defineSegments();
  for (let quarter = 0; quarter < QUARTERS; quarter++) {
    for (const trial of faultless()) await liveThrough(shop, trial, quarter);
    if (quarter % 2 === 1) await importExport(shop, faultless(), quarter);
    await check(operator, faultless());
    if (quarter === REDACTION_QUARTER) await redact(operator, faultless());
    if (quarter === MISTAKE_QUARTER) await removeAndUndo(operator, faultless().filter(isSettled));
  }
  await erase(operator, faultless());
  await loadHistory(shop, operator, faultless());
}

async function liveThrough(shop: TrackedShop, trial: TownTrial, quarter: number): Promise<void> {
  const { town, random, journal } = trial;
  trial.log.push(`quarter ${quarter}:`);
  for (const message of town.live(quarter)) {
    const isLate = random.chance(trial.delayChance);
    if (isLate) journal.delayed.add(message.tag);
    else await send(shop, trial, message);
    const arrival = Math.min(QUARTERS - 1, quarter + random.below(DELAY_QUARTERS_MAX + 1));
    if (isLate || random.chance(0.1)) trial.underWay.push({ message, quarter: arrival, isCopy: !isLate });
  }
  for (const { message } of random.shuffled(trial.underWay.filter((one) => one.quarter === quarter)))
    await send(shop, trial, message);
  trial.underWay = trial.underWay.filter((one) => one.quarter > quarter);
  for (const { address, accounts } of town.humans)
    for (const name of [address, ...Object.values(accounts).map(({ id }) => id)])
      for (const list of [trial.names, trial.marks]) if (!list.includes(name)) list.push(name);
}

/** Delivers a message, and records the warnings that its sender or the key's operator gets for it. */
async function send(shop: TrackedShop, trial: TownTrial, message: Message): Promise<void> {
  const { tag } = message;
  const input = render(message);
  const sentAtMs = Date.now();
  const codes = (await call(shop, trial, input)).split(' ');
  // Reading a key's warnings is slow, and a punctual source has no excuse anyway.
  if (input.kind !== 'report' && trial.journal.delayed.has(tag)) {
    const warnings = await shop.admin.writeKeys.warnings(input.kind === 'webhook' ? keyOf(input) : 'shop');
    const reasons = warnings.filter((one) => one.atMs >= sentAtMs).map(({ reason }) => reason);
    if (reasons.length > 0) trial.log.push(`  warns: ${reasons}`);
    codes.push(...reasons);
  }
  trial.journal.warnings.push(...codes.map((code) => ({ tag, code })));
}

async function importExport(shop: TrackedShop, trials: readonly TownTrial[], quarter: number): Promise<void> {
  const file = trials
    .filter(({ hasExports }) => hasExports)
    .map((trial) => ({ trial, part: renderExport(trial.town.humans, endOf(quarter)) }))
    .filter(({ part }) => part.records.length > 0);
  if (file.length > 0) await importFile(shop, file, REPAIR_ROUND);
}

function isSettled({ underWay }: TownTrial): boolean {
  return underWay.every(({ isCopy }) => isCopy);
}

async function check(operator: Operator, trials: readonly TownTrial[]): Promise<void> {
  // The list goes first, so that it cannot profit from anything that `person` repairs.
  const mailingList = await operator.mailingList();
  for (const { town, journal, faults } of trials.filter(isSettled)) {
    const found = await Promise.all(town.humans.map((human) => operator.lookUp(human)));
    const persons = new Map(town.humans.map(({ tag }, at) => [tag, found[at]]));
    faults.push(...faultsOf(town, journal, { mailingList, persons }));
  }
}

function pickHuman({ town, journal, random }: TownTrial): Human | undefined {
  return random.shuffled(town.humans).find((human) => !isAnnouncedMixUp(town, journal, human));
}

async function redact(operator: Operator, trials: readonly TownTrial[]): Promise<void> {
  for (const trial of trials) {
    const human = pickHuman(trial);
    if (human && (await operator.redactStreet(trial, human))) trial.journal.redacted.add(human.tag);
  }
}

/** The humans know nothing of this mistake, so the oracle does not either. */
async function removeAndUndo(operator: Operator, trials: readonly TownTrial[]): Promise<void> {
  const backup = await operator.backUp();
  for (const trial of trials) {
    const human = trial.random.chance(0.5) ? pickHuman(trial) : undefined;
    if (human) await operator.restore(trial, backup, (await operator.remove(trial, human.address)) ?? []);
  }
  await check(operator, trials);
}

/** One human of each town asks to be erased. So does a stranger who now has an address that was given up. */
async function erase(operator: Operator, trials: readonly TownTrial[]): Promise<void> {
  const erased = new Map<TownTrial, Human>();
  for (const trial of trials) {
    const { humans, vacant } = trial.town;
    for (const address of [...vacant.keys()].slice(-1)) await operator.remove(trial, address);
    const human = pickHuman(trial);
    if (human === undefined) continue;
    await operator.remove(trial, human.address);
    humans.splice(humans.indexOf(human), 1);
    erased.set(trial, human);
  }
  await check(operator, trials);
  const lines = await operator.exported();
  for (const [{ faults }, { tag }] of erased) {
    const trace = lines.find((line) => line.includes(tag));
    if (trace !== undefined) faults.push(`${FAULTS.notErased}: ${trace}`);
  }
}

async function loadHistory(
  shop: TrackedShop,
  operator: Operator,
  trials: readonly TownTrial[],
): Promise<void> {
  const { key } = await shop.admin.writeKeys.create('archive', { isHistory: true });
  const before = new Set(await operator.exported());
  for (const { town } of trials) await operator.loadHistory(town, key);
  const added = (await operator.exported()).filter((line) => !before.has(line));
  const ofType = (type: string) => added.filter((line) => JSON.parse(line).type === type);
  for (const line of ofType('entered')) {
    const trial = trials.find(({ marks }) => marks.some((mark) => line.includes(mark))) ?? trials[0]!;
    trial.faults.push(`${FAULTS.entered}: ${line}`);
  }
  expect(ofType('entered').length + ofType('backfill-entered').length).toBeGreaterThanOrEqual(trials.length);
}
