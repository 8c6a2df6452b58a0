/**
 * The laws of consents under failures. Each history of answers, links, unlinks, opt-outs by address and removals runs
 * twice: once undisturbed, and once with a writer that fails after some of its writes in every step.
 *
 * 1. At no moment does a list have an address whose consent the oracle denies.
 * 2. After the repeat of a failed call, `person`, `segmentsOf`, SQL and the lists are as without the failure.
 * 3. No removal brings a consent into force.
 * 4. A second `reconcile` writes nothing.
 * 5. A link or an unlink changes no date of a customer's own consent, unless it gives or ends that consent.
 * 6. A list has the person's own address, or none.
 *
 * RINGFOLD_SEED=7 RINGFOLD_TEST_HISTORIES=2000 npm run test:all -- test/features/profiles/crash-law
 */
import { expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { SegmentMember } from '../../../src/api/segment-calls.js';
import type { AnswerKind } from '../../../src/core/shop/profile/consent-answers.js';
import { ConsentCheck } from '../../../src/features/profiles/appended-consents.js';
import { isInForce } from '../../../src/features/segments/consented-contact.js';
import { anyCall } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { listsOf, segmentsOf } from '../../support/segments.js';
import { batches } from '../reports/law/run-trials.js';
import { type FailingNode, openFailingNode } from './crash-law/failing-node.js';
import { type Action, historyOf, type Step } from './crash-law/history.js';
import { Household, NEWS } from './crash-law/household.js';

const name = 'news';

class Trial {
  readonly faults: string[] = [];
  readonly calm: Household;
  readonly failing: Household;
  readonly #shop: FailingNode;
  readonly #index: number;
  readonly #steps: readonly Step[];
  #at = 0;
  /** Whether a write of the latest step has failed. */
  isDisturbed = false;

  constructor(shop: FailingNode, index: number, steps: readonly Step[]) {
    this.#shop = shop;
    this.#index = index;
    this.#steps = steps;
    this.calm = new Household(shop.node, `calm${index}x`);
    this.failing = new Household(shop.node, `failing${index}x`);
  }

  fault(law: number, text: string): void {
    const steps = this.#steps.slice(0, this.#at + 1).map((step) => `\n  ${JSON.stringify(step)}`);
    if (this.faults.length === 0)
      this.faults.push(`law ${law}, history ${this.#index}: ${text}${steps.join('')}`);
  }

  /** Runs a step in both households. Returns what finishes it in the failing one. */
  async begin(at: number): Promise<() => Promise<void>> {
    this.#at = at;
    const { action, writeCount, isKilled } = this.#steps[at]!;
    const check = action.type === 'remove' ? await this.#beforeRemoval(this.failing, action.who) : undefined;
    const checkDates = action.type.endsWith('link') ? await this.#beforeLink() : undefined;
    await this.calm.callOf(action)(anyCall);
    const call = this.failing.callOf(action);
    const writer = this.#shop.writer(writeCount, isKilled);
    await call(writer.context).catch((thrown) => {
      if (!writer.hasFailed) throw thrown;
    });
    this.isDisturbed = writer.hasFailed || at === this.#steps.length - 1;
    return async () => {
      if (writer.hasFailed) await call(anyCall);
      const marked = new ConsentCheck(this.#shop.node.features.people, () => undefined);
      if (writer.hasFailed) for (const id of this.failing.ids) await marked.finishMark(id, anyCall);
      await check?.();
      await checkDates?.();
    };
  }

  async #beforeLink(): Promise<() => Promise<void>> {
    const read = () => Promise.all(this.failing.ids.map((id) => this.failing.ownConsent(id)));
    const before = await read();
    return async () => {
      for (const [at, after] of (await read()).entries()) {
        const [was, is] = [before[at], after].map((consent) => JSON.stringify(consent));
        if (before[at] && isInForce(before[at]) === isInForce(after) && was !== is)
          this.fault(5, `the consent of ${this.failing.ids[at]} was ${was}, and is ${is}`);
      }
    };
  }

  async #beforeRemoval(household: Household, who: number): Promise<() => Promise<void>> {
    const isAllowed = async (id: string) => (await household.allowedAddresses(id)).length > 0;
    const deniedIds: string[] = [];
    for (const id of household.ids) if (!(await isAllowed(id))) deniedIds.push(id);
    const record = await household.beforeRemoval(who);
    return async () => {
      record();
      for (const id of deniedIds)
        if ((await isAllowed(id)) || (await household.hasConsent(id))) this.fault(3, `${id} has the consent`);
    };
  }

  /** The reader cannot write either, so that it repairs nothing. */
  async checkLists(listed: readonly SegmentMember[]): Promise<void> {
    const { context } = this.#shop.writer(0);
    for (const id of this.failing.ids) {
      const request = { name, customerId: id, limit: 1, pageToken: '' };
      const { members } = await this.#shop.node.store.listSegmentMembers(request, context);
      const all = [...members, ...listed.filter(({ customerIds }) => customerIds.includes(id))];
      const allowed = all.length > 0 ? await this.failing.allowedAddresses(id) : [];
      for (const { email } of all)
        if (allowed.length === 0 || (email !== '' && !allowed.includes(email) && !allowed.includes('')))
          this.fault(1, `${id} is listed with "${email}"`);
      for (const { email } of members)
        if (email !== '' && email !== (await this.failing.addressOf(id)))
          this.fault(6, `${id} is listed with "${email}"`);
    }
  }

  async compare(reader: string, read: (household: Household, id: string) => unknown): Promise<void> {
    const resultOf = async (household: Household) =>
      household.anonymous(await Promise.all(household.ids.map((id) => read(household, id))));
    const [calm, failing] = [await resultOf(this.calm), await resultOf(this.failing)];
    if (calm !== failing) this.fault(2, `${reader} gives ${failing}, and ${calm} without failures`);
  }

  /** @param mayGive whether to reconcile once first, because an append or a removal restates no yes */
  async checkSecondReconcile(mayGive: boolean): Promise<void> {
    const { reconciler } = this.#shop.node.features.people.profiles;
    for (const customerId of this.failing.ids) {
      if (mayGive) await reconciler.reconcile({ customerId, mayGive }, anyCall);
      const writer = this.#shop.writer();
      await reconciler.reconcile({ customerId, mayGive }, writer.context);
      if (writer.triedCount > 0) this.fault(4, `reconcile has written for ${customerId}`);
    }
  }
}

it.for(batches(40))('a no stays a no through failures in histories $first to $last', ({ first, last }) =>
  play(
    Array.from({ length: last - first + 1 }, (_, at) => historyOf(seededPrng(67, first + at))),
    first,
  ),
);

it('holds in the rare histories that once broke it', async () => {
  const answer = (who: number, source: string, kind: AnswerKind, day: number) =>
    ({ type: 'answer', who, source, kind, day }) as Action;
  const link = (who: number, other: number) => ({ type: 'link', who, other }) as const;
  const failingLast = (writeCount: number, actions: Action[]) =>
    actions.map((action, at) => ({
      action,
      writeCount: at === actions.length - 1 ? writeCount : 99,
      isKilled: false,
    }));
  const linked = [answer(0, 'mailer', 'listed-yes', 12), answer(1, 'shop', 'listed-yes', 12), link(0, 1)];
  const optOut = { type: 'opt-out', address: 2, day: 3 } as const;
  // The opt-out ends only the yes of a linked customer, so no withdrawal is due, but the address changes.
  await play([failingLast(1, [...linked, answer(2, 'shop', 'yes', 4), link(0, 2), optOut])]);
  // The call fails after it has restated the yes that counts, and before the withdrawal.
  const third = [answer(2, 'shop', 'listed-yes', 10), link(0, 2), optOut];
  await play([failingLast(2, [...linked, ...third, answer(1, 'shop', 'listed-no', 11)])]);
});

/** @param histories of the same length */
async function play(histories: readonly Step[][], firstIndex = 1): Promise<void> {
  const shop = await openFailingNode();
  const store = () => shop.node.store;
  const lists = listsOf(store, () => systemClock);
  await lists.built(name, { consent: NEWS });
  const trials = histories.map((steps, at) => new Trial(shop, firstIndex + at, steps));
  const each = <Result>(work: (trial: Trial) => Promise<Result>) => Promise.all(trials.map(work));
  const list = async () =>
    (await store().listSegmentMembers({ name, limit: 1000, pageToken: '' }, shop.writer(0).context)).members;

  for (const at of histories[0]!.keys()) {
    const finishes = await each((trial) => trial.begin(at));
    await lists.settled(name);
    const interrupted = await list();
    await each((trial) => trial.checkLists(interrupted));
    await Promise.all(finishes.map((finish) => finish()));
    await lists.settled(name);
    const listed = await list();
    await each(async (trial) => {
      if (!trial.isDisturbed) return;
      await trial.compare('person', (household, id) => household.hasConsent(id));
      await trial.compare('segmentsOf', (_, id) => segmentsOf(store).of(id));
      await trial.compare('the list', (_, id) => listed.find((one) => one.customerIds.includes(id))?.email);
      await trial.checkSecondReconcile(false);
    });
  }
  const rows = await shop.sql<{ customer_id: string }>(
    'select customer_id, consents, own_consents from customers',
  );
  expect(rows.length).toBeGreaterThan(trials.length);
  await each(async (trial) => {
    await trial.compare('SQL', (_, id) => rows.find((row) => row.customer_id === id));
    await trial.checkSecondReconcile(true);
  });
  const faults = trials.flatMap((trial) => trial.faults);
  expect(faults.length, faults.slice(0, 4).join('\n\n')).toBe(0);
}
