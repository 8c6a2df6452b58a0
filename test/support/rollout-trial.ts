import { expect } from 'vitest';
import type { Model } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { done, nameOf } from './consumed-node.js';
import { anyCall } from './open-node.js';
import { peopleOf } from './people.js';
import { segmentsOf } from './segments.js';
import { anAppend, anEvent, appendIdOf, eventsOf, stateOf } from './store-requests.js';
import type { Waiter } from './wait-until.js';
import {
  ACCEPTING,
  aggregateType,
  firstStep,
  newModel,
  oldModel,
  totalsAt,
  wishedAt,
} from './wishlist-models.js';

/** Three nodes that run `oldModel`, on any engine. */
export interface RolloutCluster extends Pick<Waiter, 'until' | 'patiently'> {
  running(): RingfoldNode[];
  restart(at: number, model: Model): Promise<void>;
}

export const ROLLOUT_SETTINGS = { ...ACCEPTING, partitions: 3, truncationIntervalMs: 100 };

/** Retention checks a stream every 16 events, and truncates it if it has 16 too many. */
const PAST_ROUNDS = 32;
const CUSTOMERS = ['ada', 'bob', 'cy', 'dee', 'eva', 'fay'];
const CONSUMER = { name: 'mail', aggregateTypes: [aggregateType], eventTypes: [] };

/** Rolls a model forward, back, forward and to the end, under a program that knows only the old model. */
export async function tryRollout(cluster: RolloutCluster): Promise<void> {
  const program = new OldProgram(cluster);
  await program.prepare();
  for (const model of [firstStep, oldModel, firstStep, newModel]) {
    for (const at of [0, 1, 2]) {
      await Promise.all([program.appendRound(), cluster.restart(at, model)]);
      await program.appendRound();
      await program.checkAnswers();
    }
  }
  await program.checkEnd();
}

/** Like a client, it repeats a call only if the error is retryable. */
class OldProgram {
  readonly #cluster: RolloutCluster;
  readonly #totals: Record<string, number> = {};
  readonly #consumed = new Set<string>();
  readonly #receivedIds = new Map<RingfoldNode, number>();
  readonly #segments = segmentsOf(() => this.#nextNode().store);
  readonly #people = peopleOf(() => this.#nextNode().store);
  #rounds = 0;
  #calls = 0;

  constructor(cluster: RolloutCluster) {
    this.#cluster = cluster;
  }

  async prepare(): Promise<void> {
    const { patiently, until } = this.#cluster;
    while (this.#rounds < PAST_ROUNDS) await this.appendRound('tea');
    await until(() => this.#isTruncated(), 'a truncation by the old model');
    await this.#consumeAll();
    await patiently(() => this.#people.link('ada', 'bob'));
    await patiently(() =>
      this.#segments.define('keen', { aggregate: aggregateType, state: 'count', gte: PAST_ROUNDS + 10 }),
    );
    await this.appendRound();
    await this.checkAnswers();
  }

  async appendRound(sku = `sku-${this.#rounds >> 2}`): Promise<void> {
    const appendId = appendIdOf(++this.#rounds);
    this.#totals[sku] = (this.#totals[sku] ?? 0) + CUSTOMERS.length;
    for (const customerId of CUSTOMERS) {
      const request = anAppend(customerId, [anEvent('added', { sku, note: 'secret' })], {
        aggregateType,
        appendId,
      });
      await this.#cluster.patiently(() => this.#nextNode().store.append(request, anyCall));
    }
  }

  async checkAnswers(): Promise<void> {
    const { patiently } = this.#cluster;
    const wished = Object.keys(this.#totals).flatMap((sku) => CUSTOMERS.map((id) => `${sku} ${id}`));
    for (const node of this.#cluster.running()) {
      for (const customerId of CUSTOMERS) {
        const get = (more = {}) =>
          patiently(() => stateOf(node.store, customerId, { aggregateType, ...more }));
        expect((await get()).state.count).toBe(this.#rounds);
        expect((await get({ consistency: 'eventual' })).result.status).toBe('found');
      }
      const person = await patiently(() => peopleOf(() => node.store).person('ada', aggregateType));
      expect(person.ids).toEqual(['ada', 'bob']);
      expect(await patiently(() => wishedAt(node))).toEqual(wished.sort());
      expect(await patiently(() => totalsAt(node, 'wishes'))).toEqual(this.#totals);
    }
    await this.#consumeAll();
  }

  async checkEnd(): Promise<void> {
    const { patiently, until } = this.#cluster;
    const members = async () => (await patiently(() => this.#segments.members('keen'))).join();
    await until(async () => (await members()) === 'ada+bob,cy,dee,eva,fay', 'all members of the segment');
    for (const customerId of CUSTOMERS)
      expect((await patiently(() => this.#segments.changes(customerId))).join()).not.toContain('left');
  }

  async #isTruncated(): Promise<boolean> {
    const events = await this.#cluster.patiently(() =>
      eventsOf(this.#nextNode().store, 'ada', { aggregateType }),
    );
    return events.length < this.#rounds;
  }

  async #consumeAll(): Promise<void> {
    await this.#cluster.until(async () => {
      for (const node of this.#cluster.running()) await this.#cluster.patiently(() => this.#consumeAt(node));
      return this.#consumed.size === (this.#rounds - PAST_ROUNDS) * CUSTOMERS.length;
    }, 'the delivery of all events');
  }

  async #consumeAt(node: RingfoldNode): Promise<void> {
    const session = { nodeId: '', sessionId: 'program' };
    const taken = await node.consumers.takeEvents(
      {
        ...session,
        consumer: CONSUMER,
        start: { kind: 'beginning' },
        capacity: 1000,
        waitMs: 0,
        receivedId: this.#receivedIds.get(node) ?? 0,
        isLeaving: false,
        doneIds: [],
      },
      anyCall,
    );
    if (taken.length === 0) return;
    this.#receivedIds.set(node, taken.at(-1)!.id);
    for (const delivery of taken)
      if (delivery.subject.kind === 'event' && delivery.subject.event.revision >= PAST_ROUNDS)
        this.#consumed.add(nameOf(delivery));
    const deliveries = taken.map(({ id }) => ({ id, outcome: done() }));
    await node.consumers.finishEvents({ ...session, consumer: CONSUMER.name, deliveries }, anyCall);
  }

  #nextNode(): RingfoldNode {
    const nodes = this.#cluster.running();
    return nodes[this.#calls++ % nodes.length]!;
  }
}
