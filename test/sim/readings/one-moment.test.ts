import { expect, it } from 'vitest';
import { checkOneMoment } from '../checkers/one-moment.js';
import { type Answer, memberAnswer, segmentsAnswer } from './answers.js';
import { type AggregateType, Timeline } from './timeline.js';

const NO_HEADS = 'fits no set of heads';
const ONE_BUSY = 'only one customer changed';

/** Writes to the customers `al`, `bo` and `cy`. */
class Story {
  readonly timeline = new Timeline(['al', 'bo', 'cy']);
  #begunAt = 0;

  append(
    customerId: string,
    aggregateType: AggregateType,
    type: string,
    data: Record<string, unknown>,
  ): this {
    const { timeline } = this;
    const revision = timeline.customers[customerId]![aggregateType].length;
    const event = { customerId, revision, type, occurredAtMs: timeline.now + 1, data };
    timeline.append(customerId, { [aggregateType]: [event] });
    return this;
  }

  order(customerId: string): this {
    return this.append(customerId, 'customer', 'order-placed', { total: { amountMinor: 100 } });
  }

  view(customerId: string): this {
    return this.append(customerId, 'activity', 'page', { secret: 'secret-1' });
  }

  half(customerId: string, otherId: string, type = 'linked'): this {
    return this.append(customerId, '$identity', type, { customerId: otherId, sinceMs: 1 });
  }

  link(customerId: string, otherId: string): this {
    return this.half(customerId, otherId).half(otherId, customerId);
  }

  beginCall(): this {
    this.#begunAt = this.timeline.now;
    return this;
  }

  check(answer: Answer) {
    return checkOneMoment(answer, this.timeline, this.#begunAt);
  }
}

/** `buyers` needs an odd number of orders, and an even number of page views. */
const AS_BUYER = segmentsAnswer('al', ['buyers', 'visitors']);

function visitor(customerIds: string[], email = ''): Answer {
  return memberAnswer('visitors', ['al'], { personId: 'al', customerIds, name: '', email });
}

it('accepts the answer of each moment of the call', () => {
  const story = new Story().beginCall().order('al').view('al');
  for (const answer of [segmentsAnswer('al', []), AS_BUYER, segmentsAnswer('al', ['visitors'])])
    expect(story.check(answer)).toEqual({ changedCount: 1, isOfOneMoment: true });
});

it('accepts a missing segment only with stale definitions, and a wrong one never', () => {
  const story = new Story().order('al').beginCall();
  expect(story.check(segmentsAnswer('al', ['buyers'], true)).isOfOneMoment).toBe(true);
  expect(() => story.check(segmentsAnswer('al', ['buyers']))).toThrow(NO_HEADS);
  expect(() => story.check(segmentsAnswer('al', ['contradiction'], true))).toThrow(NO_HEADS);
});

it('rejects the answer of a moment before the call', () => {
  expect(() => new Story().order('al').view('al').beginCall().check(AS_BUYER)).toThrow(NO_HEADS);
});

it('rejects an answer that mixes two streams of one busy customer', () => {
  const story = new Story().link('al', 'bo').beginCall().view('al').order('al');
  expect(() => story.check(AS_BUYER)).toThrow(ONE_BUSY);
  // The call does not consult this customer.
  expect(() => story.order('cy').check(AS_BUYER)).toThrow(ONE_BUSY);
});

it('accepts one set of heads if two consulted customers have changed', () => {
  const story = new Story().link('al', 'bo').beginCall().view('al').order('bo');
  expect(story.check(AS_BUYER)).toEqual({ changedCount: 2, isOfOneMoment: false });
});

it('rejects two revisions of one stream, however many customers have changed', () => {
  const story = new Story().link('al', 'bo').beginCall().order('al').order('bo');
  expect(() => story.check(segmentsAnswer('al', ['contradiction', 'visitors']))).toThrow(NO_HEADS);
});

it('counts a link from its second half until the first write of an unlink', () => {
  const story = new Story().order('al').half('al', 'bo').beginCall();
  expect(() => story.check(visitor(['al', 'bo']))).toThrow(NO_HEADS);
  expect(story.half('bo', 'al').check(visitor(['al', 'bo'])).isOfOneMoment).toBe(true);
  story.half('bo', 'al', 'unlinked').beginCall();
  expect(() => story.check(visitor(['al', 'bo']))).toThrow(NO_HEADS);
});

it.each<[string, (timeline: Timeline) => void]>([
  ['redacted', (timeline) => timeline.redact('al', 'customer', 0, { email: 'erased@example.com' })],
  ['removed', (timeline) => timeline.remove('al', ['customer'])],
])('rejects an address that was %s before the call, even under the exception', (_, erase) => {
  const story = new Story().append('al', 'customer', 'email-changed', { email: 'al@example.com' });
  const answer = visitor(['al', 'bo'], 'al@example.com');
  erase(story.link('al', 'bo').view('bo').beginCall().timeline);
  expect(story.check(answer).isOfOneMoment).toBe(true);
  expect(() => story.beginCall().order('al').order('bo').check(answer)).toThrow(NO_HEADS);
});
