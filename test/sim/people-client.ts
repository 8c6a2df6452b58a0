import { writeKeyPrefix } from '../../src/core/access/write-key-text.js';
import { customerHash } from '../../src/core/hash.js';
import type { Person, PersonRequest } from '../../src/core/shop/people.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { textsOnDisk } from './checkers/removed-from-disk.js';
import { exponential } from './exponential.js';
import type { History } from './history.js';
import type { Pace } from './pace.js';
import {
  isAnswered,
  type LinkChange,
  type PeopleHistory,
  type Redaction,
  type Removal,
  type Span,
  type TrackAttempt,
  type TrackedMessage,
} from './people-history.js';
import { batchOf, Family } from './people-messages.js';
import { PeoplePort, type PeopleSurroundings } from './people-port.js';
import { NAIVE_SEGMENTS, SEGMENT_NAMES } from './people-segments.js';
import type { SimTime } from './sim-clock.js';
import type { SimMachine } from './sim-machine.js';

const THINK_MS_MEAN = 10;
/** A step has about this many calls or messages. */
const OPERATIONS_PER_STEP = 3;
const MESSAGES_PER_FAMILY = 30;
const BATCH_MESSAGES_MAX = 3;
const RECEIPT_ATTEMPTS_MAX = 3;
const RECEIPT_PAUSE_MS = 40;
/** These say that a customer or an event is gone, or that two customers may not be linked. */
const REFUSALS = ['INVALID_ARGUMENT', 'CUSTOMER_REMOVED'] as const;

export interface PeopleClientSurroundings extends PeopleSurroundings {
  readonly families: Family[];
  readonly pace: Pace;
  readonly machines: readonly SimMachine[];
  /** The run's counts of operations, which decide its length. */
  readonly tally: Pick<History, 'begun' | 'operations'>;
}

/** Tracks, links, unlinks, redacts, removes, reads and defines segments. It records everything and judges nothing. */
export class SimPeopleClient {
  readonly name: string;
  isDone = false;
  readonly #surroundings: PeopleClientSurroundings;
  readonly #history: PeopleHistory;
  readonly #time: SimTime;
  readonly #port: PeoplePort;
  readonly #random: Prng;
  readonly #firstSegment: string | undefined;
  #isStopping = false;

  /** @param number from 0 */
  constructor(number: number, surroundings: PeopleClientSurroundings, random: Prng) {
    this.name = `people${number + 1}`;
    this.#surroundings = surroundings;
    this.#history = surroundings.history;
    this.#time = surroundings.network.time;
    this.#port = new PeoplePort(this.name, surroundings, random);
    this.#random = random;
    this.#firstSegment = SEGMENT_NAMES[number];
  }

  start(): void {
    this.#run().catch((thrown) => this.#time.fail(thrown));
  }

  stop(): void {
    this.#isStopping = true;
  }

  async #run(): Promise<void> {
    // A definition waits for all partitions, so the client works meanwhile.
    await Promise.all([this.#firstSegment && this.#define(this.#firstSegment), this.#work()]);
    this.isDone = true;
  }

  async #work(): Promise<void> {
    const { pace, tally } = this.#surroundings;
    await Promise.all([this.#createKey(true), this.#createKey(false)]);
    while (!this.#isStopping) {
      await this.#time.sleep(exponential(this.#random, THINK_MS_MEAN));
      if (pace.areOperationsAhead) continue;
      tally.begun += OPERATIONS_PER_STEP;
      await this.#step(this.#family());
      tally.operations += OPERATIONS_PER_STEP;
    }
  }

  #family(): Family {
    const { families } = this.#surroundings;
    if (families.length === 0 || families.at(-1)!.messages.length >= MESSAGES_PER_FAMILY)
      families.push(new Family(families.length));
    return families.at(-1)!;
  }

  #step(family: Family): Promise<unknown> {
    const steps = [
      { weight: 30, take: () => this.#trackNew(family) },
      { weight: 8, take: () => this.#repeat(family.messages) },
      { weight: 16, take: () => this.#link(family) },
      { weight: 10, take: () => this.#unlink(family) },
      { weight: 14, take: () => this.#redact(family) },
      { weight: 4, take: () => this.#remove(family, 'customer') },
      { weight: 7, take: () => this.#remove(family, 'person') },
      { weight: 16, take: () => this.#read(family) },
      { weight: 1, take: () => this.#define(this.#random.pick(SEGMENT_NAMES)) },
    ];
    return this.#random.weighted(steps, ({ weight }) => weight).take();
  }

  // ---- tracking

  async #createKey(isBrowser: boolean): Promise<void> {
    const request = { name: isBrowser ? 'browser' : 'server', isBrowser, key: keyOf(isBrowser), rate: 0 };
    await this.#port.untilAnswered(() => this.#port.call('createWriteKey', request));
  }

  async #trackNew(family: Family): Promise<void> {
    const random = this.#random;
    const { counts } = this.#history;
    const isFromBrowser = random.chance(0.3);
    const messages = Array.from({ length: random.between(1, BATCH_MESSAGES_MAX) }, () =>
      family.drawMessage(random, isFromBrowser, this.#port.clock.nowMs()),
    );
    for (const message of messages) this.#history.messages.set(message.id, message);
    if (!(await this.#track(messages))) return;
    for (const { kind } of messages) counts[kind]++;
    if (isFromBrowser) counts['message from a browser'] += messages.length;
  }

  /** Sends some messages again, as a library does that has missed the answer. Returns how many were acknowledged. */
  async #repeat(candidates: readonly TrackedMessage[]): Promise<number> {
    const some = this.#random.shuffled(candidates).slice(0, BATCH_MESSAGES_MAX);
    const messages = some.filter(({ isFromBrowser }) => isFromBrowser === some[0]!.isFromBrowser);
    if (messages.length === 0 || !(await this.#track(messages))) return 0;
    this.#history.counts['repeated message'] += messages.length;
    return messages.length;
  }

  /** Returns whether the batch was acknowledged. @param messages are all from a browser, or all from a server */
  async #track(messages: readonly TrackedMessage[]): Promise<boolean> {
    const port = this.#port;
    const isAcknowledged = await port.change(async () => {
      const attempts = messages.map((message) => {
        const attempt: TrackAttempt = { ...this.#history.begin(), rejection: undefined };
        message.attempts.push(attempt);
        return attempt;
      });
      const body = batchOf(messages, port.clock.nowMs());
      const { rejections } = await port.track({ key: keyOf(messages[0]!.isFromBrowser), body });
      for (const [at, attempt] of attempts.entries()) {
        attempt.rejection = rejections[at];
        this.#history.complete(attempt);
      }
      return true;
    });
    return isAcknowledged ?? false;
  }

  // ---- links

  async #link(family: Family): Promise<void> {
    const userId = family.anyUserId(this.#random);
    const otherId = this.#anyCustomerOf(await this.#anyPerson(family))?.customerId;
    if (otherId !== undefined && otherId !== userId) await this.#changeLink('link', userId, otherId);
  }

  async #unlink(family: Family): Promise<void> {
    const { links } = await this.#anyPerson(family);
    if (links.length === 0) return;
    const { customerId, otherId } = this.#random.pick(links);
    await this.#changeLink('unlink', customerId, otherId);
  }

  async #changeLink(kind: LinkChange['kind'], customerId: string, otherId: string): Promise<void> {
    const history = this.#history;
    await this.#port.change(async () => {
      const change: LinkChange = {
        ...history.begin(),
        kind,
        customerIds: [customerId, otherId],
        isChanged: false,
      };
      history.linkChanges.push(change);
      change.isChanged = (await this.#port.call(kind, { customerId, otherId, evidence: '' })).isChanged;
      history.complete(change);
      if (change.isChanged) history.counts[kind]++;
    }, REFUSALS);
    await this.#port.person(customerId, 'activity');
  }

  // ---- erasure

  async #redact(family: Family): Promise<void> {
    const history = this.#history;
    const { personId } = await this.#anyPerson(family);
    if (personId === '') return;
    const aggregateType = this.#random.chance(0.75) ? 'activity' : 'customer';
    const events = await this.#port.events('readPerson', personId, aggregateType);
    const withSecrets = events.filter(({ secret }) => secret !== undefined);
    if (withSecrets.length === 0) return;
    const { customerId, revision, messageId } = this.#random.pick(withSecrets);
    const place = { customerId, aggregateType, revision };
    const path = aggregateType === 'activity' ? ['data', 'secret'] : ['metadata', 'properties', 'secret'];
    const acknowledged = await this.#port.change(async () => {
      const redaction: Redaction = { ...history.begin(), ...place, messageId: messageId! };
      history.redactions.push(redaction);
      await this.#port.call('redact', { ...place, path, replacement: NO_BYTES });
      history.complete(redaction);
      history.counts.redaction++;
      return redaction;
    }, REFUSALS);
    if (acknowledged !== undefined && this.#random.chance(0.5))
      await this.#askForReceipt(acknowledged, [customerId]);
    if (this.#random.chance(0.3)) await this.#repeat([history.messages.get(messageId!)!]);
    await Promise.all([
      this.#port.person(customerId, 'activity'),
      this.#port.events('readPerson', customerId, aggregateType),
    ]);
  }

  async #remove(family: Family, kind: Removal['kind']): Promise<void> {
    const who = this.#anyName(family);
    // As an operator does, the client lists the person again after each failure.
    const removal = await this.#port.change(async () => {
      const { person } = await this.#port.person(who, 'activity');
      return person.personId === '' ? undefined : await this.#attemptRemoval(person, kind);
    }, ['REVISION_CONFLICT']);
    if (removal === undefined) return;
    const { counts } = this.#history;
    counts[`removal of a ${kind}`]++;
    if (this.#random.chance(0.5)) await this.#askForReceipt(removal, removal.removedIds);
    const theirs = family.messages.filter(
      ({ userId, deviceId, attempts }) =>
        removal.names.includes(userId ?? deviceId!) && attempts.some(isAnswered),
    );
    const repeated = await this.#repeat(theirs);
    if (kind === 'person') counts['repeated message of a removed person'] += repeated;
    await this.#readStream(this.#random.pick(removal.removedIds));
  }

  async #attemptRemoval(person: Person, kind: Removal['kind']): Promise<Removal> {
    const port = this.#port;
    const customers = kind === 'person' ? person.customers : [this.#anyCustomerOf(person)!];
    const customerIds = customers.map(({ customerId }) => customerId);
    const identifiers = customers.flatMap((customer) => customer.identifiers.map(({ value }) => value));
    const removal: Removal = {
      ...this.#history.begin(),
      kind,
      invokedAtMs: port.clock.nowMs(),
      completedAtMs: Number.POSITIVE_INFINITY,
      names: [...customerIds, ...identifiers],
      removedIds: [],
    };
    this.#history.removals.push(removal);
    if (kind === 'customer') {
      await port.call('remove', { customerId: customerIds[0]! });
      removal.removedIds = customerIds;
    } else {
      const expected = {
        expectedCustomerIds: customerIds,
        expectedIdentifiers: identifiers.length,
        alone: true,
      };
      const result = await port.call('removePerson', { customerId: person.personId, ...expected });
      removal.removedIds = result.customerIds;
    }
    this.#history.complete(removal);
    removal.completedAtMs = port.clock.nowMs();
    return removal;
  }

  /** Gives up soon, because no receipt is complete while a node is down. */
  async #askForReceipt(erasure: Span, customerIds: readonly string[]): Promise<void> {
    const history = this.#history;
    const request = { customerHashes: customerIds.map((id) => customerHash('', id)), waitMs: 0 };
    const span = history.begin();
    for (let count = 0; count < RECEIPT_ATTEMPTS_MAX; count++) {
      const report = await this.#port.change(() => this.#port.call('awaitErasure', request));
      if (report?.isComplete) {
        history.complete(span);
        const confirmed = this.#surroundings.machines.filter(({ nodeId }) =>
          report.nodes.some((node) => node.nodeId === nodeId),
        );
        const textsByNode = new Map(
          confirmed.map(({ nodeId, store }) => [nodeId, textsOnDisk(store.image())]),
        );
        history.receipts.push({ ...span, erasure, textsByNode });
        history.counts.receipt++;
        return;
      }
      await this.#time.sleep(RECEIPT_PAUSE_MS);
    }
  }

  // ---- segments and reads

  async #define(name: string): Promise<void> {
    const condition = JSON.stringify(this.#random.pick(NAIVE_SEGMENTS).condition);
    await this.#port.untilAnswered(() => this.#port.call('defineSegment', { name, condition }));
    this.#history.counts['definition of a segment']++;
  }

  async #read(family: Family): Promise<void> {
    const customer = this.#anyCustomerOf(await this.#anyPerson(family));
    await this.#readStream(customer?.customerId ?? family.anyUserId(this.#random));
  }

  async #readStream(customerId: string): Promise<void> {
    const aggregateType = this.#random.pick(['activity', 'activity', 'customer', '$identity', '$segments']);
    await this.#port.events('read', customerId, aggregateType);
  }

  async #anyPerson(family: Family): Promise<Person> {
    return (await this.#port.person(this.#anyName(family), 'activity')).person;
  }

  #anyName(family: Family): PersonRequest['who'] {
    const random = this.#random;
    return random.chance(0.6)
      ? family.anyUserId(random)
      : { kind: 'anonymous', value: family.anyDeviceId(random) };
  }

  #anyCustomerOf({ customers }: Person): Person['customers'][number] | undefined {
    return customers.length === 0 ? undefined : this.#random.pick(customers);
  }
}

function keyOf(isBrowser: boolean): string {
  return writeKeyPrefix(isBrowser) + 'k'.repeat(43);
}
