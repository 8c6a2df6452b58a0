import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FoldedEvent } from '../../../src/core/model/aggregate.js';
import { customer } from '../../../src/core/shop/customer.js';
import { type CustomerState, noCustomer } from '../../../src/core/shop/customer-state.js';
import type { ProfileChange, ProfileEvent } from '../../../src/core/shop/profile/change.js';
import { consentDoubts } from '../../../src/core/shop/profile/consent-doubts.js';
import { movedConsents } from '../../../src/core/shop/profile/consent-order.js';
import type { ProfileStatement } from '../../../src/core/shop/profile/decide.js';
import { decideConsents, isConsentRepeat } from '../../../src/core/shop/profile/decide-consents.js';
import { dueConsents } from '../../../src/core/shop/profile/due-consents.js';
import type { StatedTimes } from '../../../src/core/shop/profile/facts.js';
import { statedTimes } from '../../../src/features/identity/stated-times.js';
import { mergedOrder } from '../../../src/features/person-reads/merge-events.js';

const anySaying = fc.record({
  customerAt: fc.nat(2),
  source: fc.constantFrom('shop', 'mailer', 'crm'),
  word: fc.constantFrom('agreed', 'true', 'still yes', 'still yes', 'opted out', 'still no', 'never asked'),
  atMs: fc.integer({ min: 1, max: 12 }),
});
type Saying = typeof anySaying extends fc.Arbitrary<infer Value> ? Value : never;

const saysYes = ({ word }: Saying) => ['agreed', 'true', 'still yes'].includes(word);

/** The oracle compares every yes with every no. */
function mayMail(sayings: readonly Saying[]): boolean {
  const noes = sayings.filter((one) => !saysYes(one));
  const beats = (yes: Saying, no: Saying) => {
    if (no.source === yes.source) return no.atMs < yes.atMs;
    if (no.word === 'never asked') return true;
    if (yes.word === 'agreed') return no.atMs < yes.atMs;
    return noes.some(({ source, atMs }) => source === yes.source && no.atMs <= atMs && atMs < yes.atMs);
  };
  return sayings.filter(saysYes).some((yes) => noes.every((no) => beats(yes, no)));
}

function statementOf(saying: Saying): ProfileStatement {
  const { source, word, atMs } = saying;
  const basis = word === 'never asked' ? 'unasked' : word.startsWith('still') ? 'undated' : undefined;
  return {
    profile: {},
    consents: [
      { purpose: 'news', isGiven: saysYes(saying), atMs: word === 'agreed' ? atMs : undefined, basis },
    ],
    consentSource: { name: source },
    asOfMs: atMs,
    isDated: true,
  };
}

function fold(events: readonly ProfileEvent[]): CustomerState {
  const folded = events.map((event) => ({ ...event, version: 1, isTimeGiven: true }) as FoldedEvent);
  return folded.reduce((state, event) => customer.fold(state, event) as CustomerState, noCustomer);
}

const GIVING = { purposes: ['news'], mayGive: true };

class Profile {
  readonly optOuts = [];
  readonly events: ProfileEvent[] = [];
  times: StatedTimes = {};
  state = noCustomer;

  write({ events, times }: ProfileChange): void {
    this.events.push(...events);
    this.times = statedTimes.fold(this.times, {
      type: 'stated',
      version: 1,
      data: times,
    } as FoldedEvent) as StatedTimes;
    this.state = fold(this.events);
  }
}

function isMailed(person: readonly Profile[]): boolean {
  const streams = person.map(({ events }, at) =>
    events.map(
      (event) =>
        ({
          metadata: {},
          ...event,
          recordedAtMs: 1000,
          customerId: `${at}`,
          isTimeGiven: true,
        }) as FoldedEvent & ProfileEvent,
    ),
  );
  const moved = new Map(movedConsents(streams.flat()));
  const order = mergedOrder(streams.map((events) => events.map(({ occurredAtMs }) => occurredAtMs)));
  const merged = [...order].map((at) => streams[at]!.shift()!);
  const { news } = fold(merged.map((one) => ({ ...one, ...moved.get(one) }))).consents;
  return news !== undefined && news.withdrawnAtMs === undefined;
}

function restate(person: readonly Profile[]): void {
  const changes = () => dueConsents(person, GIVING);
  for (const [at, change] of changes().entries()) person[at]!.write(change);
  expect(changes().flatMap(({ events }) => events)).toEqual([]);
}

it('gives the consent of the oracle after each statement, link and unlink', async () => {
  const anyGrouping = fc.constantFrom([[0, 1, 2]], [[0, 1], [2]], [[0], [2, 1]], [[0], [1], [2]]);
  const anyStep = fc.oneof({ arbitrary: anySaying, weight: 4 }, anyGrouping);
  const property = fc.property(
    anyGrouping,
    fc.array(anyStep, { minLength: 4, maxLength: 14 }),
    (first, steps) => {
      const profiles = [new Profile(), new Profile(), new Profile()];
      const personOf = (group: readonly number[]) => group.map((at) => profiles[at]!);
      const said: Saying[] = [];
      const saidIn = (group: readonly number[]) =>
        said.filter(({ customerAt }) => group.includes(customerAt));
      let groups: readonly (readonly number[])[] = first;
      for (const step of steps) {
        if ('word' in step) {
          const group = groups.find((one) => one.includes(step.customerAt))!;
          const [own, person, statement] = [profiles[step.customerAt]!, personOf(group), statementOf(step)];
          const linked = person.filter((other) => other !== own);
          const doubts = consentDoubts(own, linked, statement).map(({ code }) => code);
          own.write(decideConsents(own, isConsentRepeat(own, statement) ? [] : linked, statement));
          said.push(step);
          if (saysYes(step) && step.word !== 'agreed' && !mayMail(saidIn(group))) {
            expect(isMailed(person)).toBe(false);
            if (saidIn(group).every((one) => saysYes(one) || one.atMs < step.atMs))
              expect(doubts).toEqual(['withdrawal-stands']);
          }
          if (linked.length > 0) restate(person);
          const { events, times } = decideConsents(own, linked, statement);
          expect([events, times]).toEqual([[], {}]);
        } else {
          groups = step;
          for (const group of groups) restate(personOf(group));
        }
        for (const group of groups) expect(isMailed(personOf(group))).toBe(mayMail(saidIn(group)));
      }
    },
  );
  // One consent ends by a withdrawal, and the other because its source has no answer from a linked customer.
  const endedInTwoWays: Saying[] = [
    { customerAt: 0, source: 'shop', word: 'agreed', atMs: 2 },
    { customerAt: 0, source: 'mailer', word: 'agreed', atMs: 1 },
    { customerAt: 1, source: 'shop', word: 'still no', atMs: 1 },
    { customerAt: 2, source: 'shop', word: 'never asked', atMs: 2 },
  ];
  await fc.assert(property, {
    numRuns: 600,
    examples: [
      [
        [[0], [1], [2]],
        [...endedInTwoWays, [[0, 1, 2]]],
      ],
    ],
  });
});

it('at level 12 moves the event itself, because older nodes merge by its time', () => {
  const person = [new Profile(), new Profile()];
  const sayings: Saying[] = [
    { customerAt: 0, source: 'shop', word: 'still yes', atMs: 20 },
    { customerAt: 1, source: 'mailer', word: 'opted out', atMs: 5 },
  ];
  for (const [at, own] of person.entries()) own.write(decideConsents(own, [], statementOf(sayings[at]!)));
  expect(dueConsents(person, { ...GIVING, movesEvents: true }).flatMap(({ events }) => events)).toEqual([
    { type: 'consent-withdrawn', data: { purpose: 'news' }, occurredAtMs: 21 },
  ]);
});

it('appends nothing for linked customers whose decisions all have their own, distinct times', async () => {
  const anyDecision = fc.record({ customerAt: fc.nat(3), isGiven: fc.boolean() });
  const property = fc.property(fc.array(anyDecision, { minLength: 3, maxLength: 8 }), (decisions) => {
    const person = Array.from({ length: 4 }, () => new Profile());
    for (const [at, { customerAt, isGiven }] of decisions.entries()) {
      const word = isGiven ? 'agreed' : 'opted out';
      const statement = statementOf({ customerAt, source: 'shop', word, atMs: 10 * (at + 1) });
      person[customerAt]!.write(decideConsents(person[customerAt]!, [], statement));
    }
    // A repeated decision leaves no event, so the order of the events may differ from that of the decisions.
    fc.pre(person.flatMap(({ events }) => events).length === decisions.length);
    expect(dueConsents(person, GIVING).flatMap(({ events }) => events)).toEqual([]);
  });
  await fc.assert(property, { numRuns: 200 });
});

it('keeps a withdrawal in force without another restatement when a linked customer leaves', () => {
  const sayings: Saying[] = [
    { customerAt: 0, source: 'shop', word: 'still yes', atMs: 20 },
    { customerAt: 1, source: 'mailer', word: 'opted out', atMs: 5 },
    { customerAt: 2, source: 'shop', word: 'never asked', atMs: 10 },
    { customerAt: 2, source: 'crm', word: 'opted out', atMs: 15 },
  ];
  const person = [new Profile(), new Profile(), new Profile()];
  for (const saying of sayings) {
    const own = person[saying.customerAt]!;
    own.write(decideConsents(own, [], statementOf(saying)));
  }
  restate(person);
  expect(isMailed(person.slice(0, 2))).toBe(false);
});

it('gives no new consent if linked customers leave and nothing is restated', async () => {
  const property = fc.property(
    fc.array(fc.tuple(anySaying, fc.boolean()), { minLength: 3, maxLength: 10 }),
    (steps) => {
      const person = [new Profile(), new Profile(), new Profile()];
      for (const [saying, isLinked] of steps) {
        const own = person[saying.customerAt]!;
        own.write(
          decideConsents(own, isLinked ? person.filter((one) => one !== own) : [], statementOf(saying)),
        );
        if (isLinked) restate(person);
      }
      restate(person);
      const said = steps.map(([saying]) => saying);
      for (const rest of [[0], [1], [2], [0, 1], [0, 2], [1, 2]])
        if (isMailed(rest.map((at) => person[at]!)))
          expect(mayMail(said) || mayMail(said.filter(({ customerAt }) => rest.includes(customerAt)))).toBe(
            true,
          );
    },
  );
  await fc.assert(property, { numRuns: 300 });
});

it.for([
  ['a repeated yes loses if later fields fill the profile', 'still yes', 'field', false],
  ['a real yes wins if later fields fill the profile', 'agreed', 'field', true],
  ['a repeated yes loses if later answers displace it', 'still yes', 'sms:shop::', false],
] as const)('against an older withdrawal, %s', ([, word, keyPrefix, counts]) => {
  const [subscriber, optedOut] = [new Profile(), new Profile()];
  const say = (own: Profile, saying: Omit<Saying, 'customerAt'>) =>
    own.write(decideConsents(own, [], statementOf({ customerAt: 0, ...saying })));
  say(subscriber, { source: 'shop', word, atMs: 50 });
  const later = Array.from({ length: 600 }, (_, at) => [`${keyPrefix}${at}`, [0, 100]]);
  subscriber.write({ events: [], times: Object.fromEntries(later) });
  expect(Object.keys(subscriber.times)).toHaveLength(512);
  say(optedOut, { source: 'mailer', word: 'opted out', atMs: 20 });
  restate([subscriber, optedOut]);
  expect(isMailed([subscriber, optedOut])).toBe(counts);
});

it('keeps the effect of a true that an earlier release has stored as a decision, and warns of it', () => {
  const profile = new Profile();
  const yes = statementOf({ customerAt: 0, source: 'shop', word: 'true', atMs: 50 });
  const change = JSON.stringify(decideConsents(profile, [], yes));
  profile.write(JSON.parse(change.replace('listed-yes', 'plain-yes')));
  const no = statementOf({ customerAt: 0, source: 'mailer', word: 'opted out', atMs: 20 });
  expect(consentDoubts(profile, [], no)).toMatchObject([{ code: 'withdrawal-overridden' }]);
  profile.write(decideConsents(profile, [], no));
  expect(isMailed([profile])).toBe(true);
});

it('leaves room for a newer field in a profile that is full of answers', () => {
  const profile = new Profile();
  const answers = Array.from({ length: 600 }, (_, at) => [`news:shop:${at}:no`, [0, 100]]);
  profile.write({ events: [], times: Object.fromEntries(answers) });
  profile.write({ events: [], times: { redaction: [0, 200] } });
  expect(profile.times.redaction).toEqual([0, 200]);
});

it('moves an older withdrawal if the one that ends a consent cannot be restated', () => {
  const sayings: Saying[] = [
    { customerAt: 0, source: 'shop', word: 'opted out', atMs: 90 },
    { customerAt: 1, source: 'shop', word: 'opted out', atMs: 80 },
    { customerAt: 2, source: 'shop', word: 'agreed', atMs: 90 },
  ];
  const person = sayings.map(() => new Profile());
  for (const [at, own] of person.entries()) own.write(decideConsents(own, [], statementOf(sayings[at]!)));
  const changes = dueConsents(person, { ...GIVING, canRestate: (profile) => profile !== person[0] });
  for (const [at, change] of changes.entries()) person[at]!.write(change);
  expect(isMailed(person)).toBe(false);
});
