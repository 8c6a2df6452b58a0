import { deepStrictEqual, ok } from 'node:assert';
import type { Calls } from '../../../../src/api/calls.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import type { Person } from '../../../../src/core/shop/people.js';
import { utf8Text } from '../../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { anIdentify, SIGN_UP } from '../../../support/people.js';
import { anAppend, anEvent } from '../../../support/store-requests.js';
import { foldTogether, Oracle, type OracleCustomer, type OracleEvent } from './oracle.js';

export type PeopleCallName =
  'identify' | 'link' | 'unlink' | 'getPerson' | 'append' | 'remove' | 'removePerson';

/** How the workload reaches a cluster. A call may fail at any step, and may still take effect later. */
export interface PeoplePort {
  call<Name extends PeopleCallName>(
    name: Name,
    request: Parameters<Calls[Name]>[0],
  ): Promise<Awaited<ReturnType<Calls[Name]>>>;
  /** Waits before the next attempt. @throws if the error must not happen, whatever the faults */
  afterFailure(error: RingfoldError): Promise<void>;
}

/** A few customers whose ids no other family uses. */
interface Family {
  readonly name: string;
  readonly oracle: Oracle;
  /** False after a race or an abandoned call: the oracle then knows the events, but not the links. */
  isExact: boolean;
  /** The customer that was removed in the race. */
  removedId?: string | undefined;
}

interface Step {
  readonly text: string;
  send(): Promise<unknown>;
  /** Changes the oracle, and returns whether the call must succeed. */
  expect(): boolean;
  /** It changes events, which the oracle must always know. So it is never abandoned. */
  readonly isFinished?: boolean;
}

const STEPS_PER_FAMILY = 30;
const REFUSALS = ['INVALID_ARGUMENT', 'CUSTOMER_REMOVED'];

/**
 * Makes random calls about people, and compares every person with the oracle after each. A call that has failed may take
 * effect at any later time, so it is the last one of its family. So are two calls at once.
 */
export class PeopleWorkload {
  readonly counts = { steps: 0, failures: 0, races: 0, abandoned: 0, linkedPersons: 0 };
  private readonly families: Family[] = [];
  private readonly story: string[] = [];
  private readonly name: string;
  private readonly port: PeoplePort;
  private readonly random: Prng;

  constructor(name: string, port: PeoplePort, random: Prng) {
    this.name = name;
    this.port = port;
    this.random = random;
  }

  /** Ends with a check of all families, which also finds what a late call has broken. */
  async run(isOver: () => boolean): Promise<void> {
    try {
      while (!isOver()) await this.runFamily(isOver);
      for (const family of this.families) await this.check(family);
    } catch (thrown) {
      const story = this.story.slice(-STEPS_PER_FAMILY).join('\n');
      throw new Error(`${(thrown as Error).message}\nafter:\n${story}`, { cause: thrown });
    }
  }

  private async runFamily(isOver: () => boolean): Promise<void> {
    const family: Family = {
      name: `${this.name}-${this.families.length}`,
      oracle: new Oracle(),
      isExact: true,
    };
    this.families.push(family);
    for (let count = 0, goesOn = true; goesOn && count < STEPS_PER_FAMILY && !isOver(); count++) {
      goesOn = await this.take(family, this.draw(family));
      await this.check(family);
      if (goesOn && count === STEPS_PER_FAMILY - 1) await this.race(family);
    }
  }

  /** Returns whether the first attempt was answered. */
  private async take(family: Family, step: Step): Promise<boolean> {
    this.story.push(step.text);
    this.counts.steps++;
    for (let attempts = 1; ; attempts++) {
      const outcome = await this.attempt(step);
      if (outcome !== 'failed') {
        deepStrictEqual(outcome, step.expect() ? 'done' : 'refused', `${step.text}: ${outcome}`);
        await this.learnIds(family);
        return attempts === 1;
      }
      if (step.isFinished || this.random.chance(0.7)) continue;
      this.counts.abandoned++;
      family.isExact = false;
      return false;
    }
  }

  private async race(family: Family): Promise<void> {
    const steps = [this.drawChange(family), this.drawChange(family), this.drawChange(family)];
    // The oracle could not say who has which events after a removal that races with an `identify`.
    if (steps.every(({ text }) => !text.startsWith('identify')))
      steps.push(...this.drawRemoval(family, false));
    this.story.push(`at once: ${steps.map(({ text }) => text).join('; ')}`);
    this.counts.races++;
    family.isExact = false;
    const before = family.oracle.customers;
    await Promise.all(
      steps.map(async (step) => {
        while ((await this.attempt(step)) === 'failed');
        if (step.isFinished) step.expect();
      }),
    );
    family.removedId = before.find((one) => !family.oracle.customers.includes(one))?.id;
    await this.check(family);
  }

  private async attempt({ send }: Step): Promise<'done' | 'refused' | 'failed'> {
    try {
      await send();
      return 'done';
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError)) throw thrown;
      if (REFUSALS.includes(thrown.code)) return 'refused';
      this.story.push(`  failed: ${thrown.message}`);
      this.counts.failures++;
      await this.port.afterFailure(thrown);
      return 'failed';
    }
  }

  // ---- steps

  private draw(family: Family): Step {
    const dice = this.random.float();
    if (dice < 0.35) return this.drawAppend(family);
    return (
      (dice < 0.45 ? this.drawRemoval(family, this.random.chance(0.4))[0] : undefined) ??
      this.drawChange(family)
    );
  }

  private drawChange({ name, oracle }: Family): Step {
    const { random, port } = this;
    if (oracle.customers.length < 2 || random.chance(0.5)) {
      const all = Object.entries({
        customerId: `${name}-u${random.below(3)}`,
        email: `${name}-e${random.below(3)}@example.com`,
        anonymous: `${name}-d${random.below(3)}`,
      });
      const ids = Object.fromEntries(random.shuffled(all).slice(0, random.between(1, 3)));
      const send = () => port.call('identify', anIdentify(ids, SIGN_UP));
      return { text: `identify ${JSON.stringify(ids)}`, send, expect: () => Boolean(oracle.identify(ids)) };
    }
    const one = random.pick(oracle.customers);
    const isUnlink = one.links.size > 0 && random.chance(0.5);
    const other = random.pick(isUnlink ? [...one.links] : oracle.customers);
    const call = isUnlink ? 'unlink' : 'link';
    return {
      text: `${call} ${one.id} ${other.id}`,
      send: () => port.call(call, { customerId: one.id, otherId: other.id, evidence: '' }),
      expect: () => (isUnlink ? oracle.unlink(one, other) === undefined : oracle.link(one, other)),
    };
  }

  private drawAppend({ name, oracle }: Family): Step {
    const { random } = this;
    const id = random.pick([`${name}-u${random.below(3)}`, ...oracle.customers.map((one) => one.id)]);
    const event = this.drawEvent(oracle.find(id));
    const proposed = { ...anEvent(event.type, event.data), occurredAtMs: event.occurredAtMs };
    const request = anAppend(id, [proposed], { appendId: random.uuid() });
    return {
      text: `append ${id} ${JSON.stringify(event)}`,
      send: () => this.port.call('append', request),
      expect: () => oracle.account(id).events.push(event) > 0,
      isFinished: true,
    };
  }

  /** The times are few and in any order, and other customers of the family may have the same order. */
  private drawEvent(target: OracleCustomer | undefined): OracleEvent {
    const { random } = this;
    const number = random.below(4);
    const orderId = `order-${number}`;
    if (random.chance(0.4) && !target?.events.some(({ data }) => data.orderId === orderId)) {
      const data = { orderId, itemCount: 1, total: { amountMinor: 10 ** number, currency: 'EUR' } };
      return { type: 'order-placed', data, occurredAtMs: 1000 * (number + 1) };
    }
    const [type, data] = random.pick([
      ['name-changed', { name: `name ${random.below(100)}` }],
      [random.pick(['tagged', 'untagged']), { tag: `tag${random.below(2)}` }],
      // A withdrawal outlasts its customer, which the law in profiles/crash-law and the oracle of segments check.
      ['consent-given', { purpose: random.pick(['mail', 'post']) }],
      ['note-added', { text: `note ${random.below(100)}` }],
    ] as const);
    return { type, data, occurredAtMs: 1000 * random.between(1, 6) };
  }

  private drawRemoval({ oracle }: Family, isOfPerson: boolean): Step[] {
    if (oracle.customers.length === 0) return [];
    const target = this.random.pick(oracle.customers);
    const customerId = target.id;
    const removePerson = async () => {
      const { customers, personId } = await this.person(customerId);
      if (customers.length === 0) return;
      const expectedCustomerIds = customers.map((one) => one.customerId);
      const expectedIdentifiers = customers.flatMap(({ identifiers }) => identifiers).length;
      // A failed attempt may have removed the customer, whose id then leads to the rest of its person.
      const id = expectedCustomerIds.includes(customerId) ? customerId : personId;
      await this.port.call('removePerson', {
        customerId: id,
        expectedCustomerIds,
        expectedIdentifiers,
        alone: true,
      });
    };
    const expect = () => {
      if (isOfPerson) oracle.removePerson(target);
      else oracle.remove(target);
      return true;
    };
    const send = isOfPerson ? removePerson : () => this.port.call('remove', { customerId });
    return [{ text: `remove ${isOfPerson ? 'person ' : ''}${customerId}`, send, expect, isFinished: true }];
  }

  // ---- checks

  private async learnIds({ oracle }: Family): Promise<void> {
    for (const created of oracle.customers.filter(({ id }) => id === '')) {
      const identifier = created.identifiers[0]!;
      const holder = (await this.person(identifier)).customers.find((one) =>
        identifiersOf(one).includes(identifier),
      );
      ok(holder !== undefined, `nobody has ${identifier}`);
      created.id = holder.customerId;
    }
  }

  private async check(family: Family): Promise<void> {
    const { name, oracle } = family;
    const names = [0, 1, 2].flatMap((at) => [
      `${name}-u${at}`,
      `email=${name}-e${at}@example.com`,
      `anonymous=${name}-d${at}`,
    ]);
    const asked = [...new Set([...names, ...oracle.customers.map(({ id }) => id)])];
    const persons = await Promise.all(asked.map((who) => this.person(who)));
    for (const [at, person] of persons.entries()) {
      const who = asked[at]!;
      const streams = person.customers.map(({ customerId: id }) => ({
        id,
        events: oracle.find(id)?.events ?? [],
      }));
      const state = person.state.length === 0 ? undefined : JSON.parse(utf8Text(person.state));
      deepStrictEqual(state, foldTogether(streams), `the state of ${who} is not the fold over its customers`);
      if (streams.length > 1) this.counts.linkedPersons++;
      if (family.isExact) this.checkExactly(oracle, who, person);
      else await this.checkWhole(family, who, person);
    }
  }

  private checkExactly(oracle: Oracle, who: string, { customers, links, conflicts }: Person): void {
    const start = oracle.find(who) ?? oracle.holder(who);
    const expected = start === undefined ? [] : oracle.personOf(start);
    deepStrictEqual(
      customers.map((one) => [one.customerId, one.kind, ...identifiersOf(one)].join(' ')).sort(),
      expected.map((one) => [one.id, one.kind, ...one.identifiers].join(' ')).sort(),
    );
    deepStrictEqual(
      links.map(({ customerId, otherId }) => [customerId, otherId].sort().join(' ')).sort(),
      expected
        .flatMap((one) => [...one.links].filter(({ id }) => one.id < id).map(({ id }) => `${one.id} ${id}`))
        .sort(),
    );
    if (links.every(({ by }) => by !== '')) deepStrictEqual(conflicts, []);
  }

  /** Every customer of the person sees the same person, no device has two links, and no removed customer is linked. */
  private async checkWhole({ removedId }: Family, who: string, person: Person): Promise<void> {
    for (const { customerId, kind } of person.customers) {
      const links = person.links.filter(
        (link) => link.customerId === customerId || link.otherId === customerId,
      );
      ok(kind !== 'anonymous' || links.length <= 1, `the device ${customerId} has ${links.length} links`);
      ok(customerId !== removedId, `${customerId} was removed, and is back`);
      if (idsOf(await this.person(customerId)) === idsOf(person)) continue;
      // An abandoned call may have taken effect between the two lookups.
      ok(idsOf(await this.person(who)) !== idsOf(person), `${who} and ${customerId} are half linked`);
      return;
    }
  }

  /** @param who a customer id, or `kind=value` */
  private async person(who: string): Promise<Person> {
    const [kind, value] = who.split('=');
    for (;;) {
      try {
        return await this.port.call('getPerson', {
          who: value === undefined ? who : { kind: kind!, value },
          aggregateType: 'customer',
        });
      } catch (thrown) {
        await this.port.afterFailure(RingfoldError.from(thrown));
      }
    }
  }
}

function identifiersOf({ identifiers }: Person['customers'][number]): string[] {
  return identifiers.map(({ kind, value }) => `${kind}=${value}`);
}

function idsOf({ customers }: Person): string {
  return customers.map(({ customerId }) => customerId).join(' ');
}
