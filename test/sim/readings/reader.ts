import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import { checkOneMoment } from '../checkers/one-moment.js';
import {
  type Answer,
  LISTED_ORDERS,
  memberAnswer,
  overviewAnswer,
  segmentsAnswer,
  whyAnswer,
} from './answers.js';
import type { ReadingsSurroundings, Role } from './client.js';
import { SEGMENT_NAMES, type SegmentName } from './naive-segments.js';

const TIMEOUTS_MS = [500];
const PAGE = { limit: 100, pageToken: '' };
const READS = [
  { kind: 'answer of person', weight: 4 },
  { kind: 'answer of segmentsOf', weight: 2 },
  { kind: 'answer of why', weight: 2 },
  { kind: 'answer of member', weight: 1 },
  { kind: 'listed member', weight: 2 },
] as const;

/** Asks any node about a person, and has each answer checked at once. */
export class Reader implements Role {
  readonly thinkMsMean = 10;
  readonly #surroundings: ReadingsSurroundings;
  readonly #port: CallPort;
  readonly #random: Prng;

  constructor(name: string, surroundings: ReadingsSurroundings, random: Prng) {
    this.#surroundings = surroundings;
    this.#port = new CallPort(name, surroundings, random, TIMEOUTS_MS);
    this.#random = random;
  }

  async step(): Promise<boolean> {
    const { timeline, counts } = this.#surroundings;
    const { kind } = this.#random.weighted(READS, ({ weight }) => weight);
    const begunAt = timeline.now;
    const answers = await this.#read(kind).catch((thrown) => {
      checkClientError(thrown, `${this.#port.name} reads (${kind})`, this.#surroundings);
      return undefined;
    });
    counts[answers === undefined ? 'failed read' : 'answered read']++;
    for (const answer of answers ?? []) {
      const { changedCount, isOfOneMoment } = checkOneMoment(answer, timeline, begunAt);
      const changed = (['no customer', 'one customer'] as const)[changedCount] ?? 'several customers';
      counts[kind]++;
      counts[`answer while ${changed} changed`]++;
      if (!isOfOneMoment) counts['answer of no single moment']++;
    }
    return answers !== undefined;
  }

  async #read(kind: (typeof READS)[number]['kind']): Promise<Answer[]> {
    const port = this.#port;
    const customerId = this.#random.pick(this.#surroundings.timeline.customerIds);
    // Readers prefer `subscribers`, because only its addresses depend on each customer's own state.
    const name = this.#random.chance(0.3) ? 'subscribers' : this.#random.pick(SEGMENT_NAMES);
    switch (kind) {
      case 'answer of person':
        return [await this.#person(customerId)];
      case 'answer of segmentsOf': {
        const { names, hasStaleDefinitions } = await port.call('getPersonSegments', { customerId });
        return [segmentsAnswer(customerId, names, hasStaleDefinitions)];
      }
      case 'answer of why':
        return [whyAnswer(name, customerId, await port.call('explainSegment', { name, customerId }))];
      case 'answer of member': {
        const { members } = await port.call('listSegmentMembers', { name, customerId, ...PAGE });
        return [memberAnswer(name, [customerId], members[0])];
      }
      case 'listed member':
        return await this.#members(name);
    }
  }

  async #person(customerId: string): Promise<Answer> {
    const overview = await this.#port.call('getPersonOverview', {
      person: { who: customerId, aggregateType: 'customer' },
      aggregateTypes: ['activity'],
      withSegments: true,
      orderLimit: LISTED_ORDERS,
    });
    return overviewAnswer(customerId, overview);
  }

  /** The list may lag, so a person that it lacks is no answer. */
  async #members(name: SegmentName): Promise<Answer[]> {
    const { members } = await this.#port.call('listSegmentMembers', { name, ...PAGE });
    return members.map((member) => memberAnswer(name, member.customerIds, member));
  }
}
