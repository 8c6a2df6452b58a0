import type { Answer } from '../readings/answers.js';
import { halvesOf, linkedIds } from '../readings/naive-person.js';
import type { AggregateType, Customers, Moment, Timeline } from '../readings/timeline.js';
import { Violation } from './violation.js';

export interface Judgement {
  /** How many of the consulted customers changed during the call. */
  readonly changedCount: number;
  /** False if the answer is right only by the exception for several changing customers. */
  readonly isOfOneMoment: boolean;
}

/**
 * An answer equals the oracle's at some moment of its call. There is one exception: if two or more of the consulted
 * customers changed during the call, each stream may be as it was at another moment of the call. No moment of the call
 * has data that was erased before it, so no accepted answer has any.
 *
 * Call it as soon as the answer has arrived.
 * @param begunAt the timeline's moment when the call began
 * @throws Violation
 */
export function checkOneMoment(answer: Answer, timeline: Timeline, begunAt: number): Judgement {
  const moments = timeline.since(begunAt);
  const shown = JSON.stringify(answer.shown);
  const fits = (customers: Customers) =>
    answer.startIds.some((id) => JSON.stringify(answer.expected(id, customers)) === shown);
  const changedCount = consultedIds(answer, moments).filter(
    (id) => moments[0]!.customers[id] !== moments.at(-1)!.customers[id],
  ).length;
  if (moments.some(({ customers }) => fits(customers))) return { changedCount, isOfOneMoment: true };
  for (const customers of setsOfHeads(answer, moments)) {
    if (!fits(customers)) continue;
    if (changedCount >= 2) return { changedCount, isOfOneMoment: false };
    violated('mixes moments, although only one customer changed', answer, moments);
  }
  violated('fits no set of heads from the time of its call', answer, moments);
}

/** Returns the customers that halves of links lead to, at any moment of the call. */
function consultedIds({ startIds }: Answer, moments: readonly Moment[]): string[] {
  const ids = new Set(startIds);
  for (const id of ids)
    for (const { customers } of moments) for (const otherId of halvesOf(id, customers)) ids.add(otherId);
  return [...ids];
}

/** Yields every choice of one version for each stream that the answer can depend on. */
function* setsOfHeads(answer: Answer, moments: readonly Moment[]): Iterable<Customers> {
  const identities = consultedIds(answer, moments).map((id) => [id, '$identity'] as const);
  for (const linked of choices(moments[0]!.customers, identities, moments)) {
    const memberIds = new Set(answer.startIds.flatMap((id) => linkedIds(id, linked)));
    const streams = [...memberIds].flatMap((id) => [[id, 'customer'] as const, [id, 'activity'] as const]);
    yield* choices(linked, streams, moments);
  }
}

function* choices(
  chosen: Customers,
  [next, ...rest]: readonly (readonly [customerId: string, type: AggregateType])[],
  moments: readonly Moment[],
): Iterable<Customers> {
  if (next === undefined) {
    yield chosen;
    return;
  }
  const [id, type] = next;
  for (const stream of new Set(moments.map(({ customers }) => customers[id]![type])))
    yield* choices({ ...chosen, [id]: { ...chosen[id]!, [type]: stream } }, rest, moments);
}

function violated(what: string, answer: Answer, moments: readonly Moment[]): never {
  const expected = moments.map(({ customers }) =>
    JSON.stringify(answer.expected(answer.startIds[0]!, customers)),
  );
  const lines = moments.flatMap(({ cause }, at) => [
    at === 0 ? '  when the call began:' : `  after ${cause}`,
    ...(expected[at] === expected[at - 1] ? [] : [`    ${expected[at]}`]),
  ]);
  const head = [`the answer to "${answer.question}" ${what}:`, `    ${JSON.stringify(answer.shown)}`];
  throw new Violation('one-moment', [...head, ...lines].join('\n'));
}
