/**
 * Says what a view may answer, from the acknowledged changes alone. A read may see each customer at any moment of its
 * call, because partitions answer one by one.
 *
 * An index has the keys and amounts of the events as they are now. A projection counts each event once, with the note that it had
 * when the projection reached it. A removal takes a total by customer away, and leaves shared totals as they are. So
 * for a projection, the oracle walks through a customer's changes, and keeps the outcomes that each event can still have.
 */
import {
  type Change,
  type Customer,
  type Deployment,
  type Event,
  type Facts,
  isProjection,
  type Mark,
  overlap,
  RETAINED_EVENTS,
  type Span,
  TRUNCATED_FROM_LENGTH,
  throwsFor,
  type Versions,
  type View,
} from './facts.js';
import { redactedCount } from './sums.js';

/** A removal or a redaction waits a second for the projections. One that was answered sooner has not waited in vain. */
const CATCH_UP_MS = 900;
const UNCOUNTED = 'uncounted';

/** By an event's id: the notes with which a view may show it, and `UNCOUNTED` if it may lack it. */
type Outcomes = Map<string, Set<string>>;

/** One version of one view. */
export class Oracle {
  readonly #facts: Facts;
  readonly #view: View;
  readonly #version: number;
  readonly #customers: readonly Customer[];
  readonly #answers: readonly Span[];

  constructor(facts: Facts, view: View, version: number) {
    this.#facts = facts;
    this.#view = view;
    this.#version = version;
    this.#customers = facts.customers.filter(({ aggregateType }) => aggregateType === view.aggregateType);
    this.#answers = facts.answers.filter((answer) => answer.view === view && answer.version === version);
  }

  /** Returns undefined if a read may answer with these marks. */
  whyWrong(marks: readonly Mark[], read: Span): string | undefined {
    const stranger = marks.find(
      ({ customerId, version }) =>
        version !== this.#version || !this.#customers.some(({ id }) => id === customerId),
    );
    if (stranger !== undefined) return `it has ${JSON.stringify(stranger)}`;
    for (const customer of this.#customers) {
      const own = marks.filter(({ customerId }) => customerId === customer.id);
      const faults = [...customer.changes.keys()]
        .filter((at) => overlap(lifeOf(customer, at), read))
        .map((at) => faultOf(own, this.#outcomesAt(customer, at, read)));
      if (faults.includes(undefined)) continue;
      return `${faults[0]}. The changes of ${customer.id}: ${customer.changes.map(changeText).join(', ')}`;
    }
    return undefined;
  }

  /** Whether a function of the projection throws for an event that may exist in this time. */
  mayHaveThrown(span: Span): boolean {
    const isBad = ({ note, isOnlyInState }: Event) => !isOnlyInState && this.#throwsFor(note);
    return isProjection(this.#view) && this.#mayHaveHad(span, (events) => events.some(isBad));
  }

  /** Whether the index may have left out a customer in this time. */
  mayHaveLeftOut(span: Span): boolean {
    return this.#mayHaveHad(span, (events) => this.#throwsFor(events.at(-1)?.note ?? ''));
  }

  #mayHaveHad(span: Span, areMeant: (events: readonly Event[]) => boolean): boolean {
    return this.#customers.some((customer) =>
      customer.changes.some(({ events }, at) => overlap(lifeOf(customer, at), span) && areMeant(events)),
    );
  }

  /** Whether the view needs all events, and a build of it may have met a truncated stream. */
  mayHaveMetTruncation(read: Span): boolean {
    const { aggregateType, kind, retainedOnly } = this.#view;
    if (aggregateType !== 'usage' || kind === 'state' || kind === 'sums' || retainedOnly) return false;
    const sinceBuilt = this.#sinceBuilt(read);
    if (sinceBuilt !== undefined && !this.#mayBeDropped(sinceBuilt)) return false;
    return this.#customers.some(({ changes }) =>
      changes.some(({ events }) => events.length >= TRUNCATED_FROM_LENGTH),
    );
  }

  /** Whether the view needs all events, and a restore may have brought a stream without its first ones. */
  mayLackRestoredEvents(read: Span): boolean {
    const isTruncated = ({ events, beganAtMs }: Change) =>
      beganAtMs <= read.endedAtMs && events.some(({ isOnlyInState }) => isOnlyInState);
    return !this.#view.retainedOnly && this.#customers.some(({ changes }) => changes.some(isTruncated));
  }

  /** Whether a later version may have replaced shared totals. After a split, they are not built again. */
  mayBeReplaced(read: Span): boolean {
    const isLater = (versions: Versions) => versions.some((one) => one > this.#version);
    return (
      this.#view.kind === 'shared' && this.#ran(this.#sinceBuilt(read) ?? { ...read, beganAtMs: 0 }, isLater)
    );
  }

  /** The time from the latest earlier answer to the end of the read. */
  #sinceBuilt(read: Span): Span | undefined {
    const answer = this.#answers.findLast(({ endedAtMs }) => endedAtMs < read.beganAtMs);
    return answer && { ...read, beganAtMs: answer.beganAtMs };
  }

  #outcomesAt(customer: Customer, at: number, read: Span): Outcomes {
    if (isProjection(this.#view)) return this.#countedAt(customer, at, read);
    const { events } = customer.changes[at]!;
    if (this.#view.kind === 'events') {
      const outcomesOf = (event: Event) => [event.note, ...(this.#mayLack(event, events) ? [UNCOUNTED] : [])];
      return new Map(stored(events).map((event) => [event.id, new Set(outcomesOf(event))]));
    }
    const last = events.at(-1);
    if (last === undefined) return new Map();
    const isSummed = this.#view.kind === 'sums';
    // A read must fail if the function throws for a customer.
    if (this.#throwsFor(last.note)) return new Map([[last.id, new Set()]]);
    const initials = events.map(({ note }) => note[0]).join('');
    return new Map([[last.id, new Set([isSummed ? String(redactedCount(initials)) : initials])]]);
  }

  #countedAt(customer: Customer, last: number, read: Span): Outcomes {
    const outcomes: Outcomes = new Map();
    // Shared totals go on without the events that were truncated before their build, also if a restore brings them back.
    const skipped = new Set<string>();
    for (const [at, change] of customer.changes.slice(0, last + 1).entries()) {
      const life = at === last ? { ...change, endedAtMs: read.endedAtMs } : lifeOf(customer, at);
      if (change.kind === 'removal' && this.#view.kind === 'byCustomer') outcomes.clear();
      if (this.#mayBeDropped(life)) for (const possible of outcomes.values()) possible.add(UNCOUNTED);
      const mayCount = this.#ran(life, (versions) => versions.includes(this.#version));
      const hasCounted = at === last || this.#hasCaughtUp(change, customer.changes[at + 1]!);
      for (const event of stored(change.events)) {
        const possible = outcomes.get(event.id) ?? new Set([UNCOUNTED]);
        outcomes.set(event.id, possible);
        if (mayCount && possible.has(UNCOUNTED) && !this.#throwsFor(event.note)) possible.add(event.note);
        const mayLack = this.#mayLack(event, change.events);
        if (mayLack && possible.has(UNCOUNTED) && this.#view.kind === 'shared') skipped.add(event.id);
        if (hasCounted && !mayLack && !skipped.has(event.id)) possible.delete(UNCOUNTED);
      }
    }
    return outcomes;
  }

  /** Whether the projection has surely counted all events between two changes. */
  #hasCaughtUp(change: Change, next: Change): boolean {
    const since = this.#sinceBuilt(next);
    if (since === undefined || this.#mayBeDropped(since)) return false;
    if (since.beganAtMs > change.endedAtMs) return true;
    return (
      (next.kind === 'removal' || next.kind === 'redaction') &&
      next.endedAtMs - next.beganAtMs < CATCH_UP_MS &&
      !this.#ran(since, (versions) => !versions.includes(this.#version)) &&
      !this.mayHaveThrown(since)
    );
  }

  /** A newer version drops the view. So does a redaction on a node without it, unless its totals are shared. */
  #mayBeDropped(span: Span): boolean {
    const lacksIt = (versions: Versions) => !versions.includes(this.#version);
    if (this.#ran(span, (versions) => lacksIt(versions) && versions.some((one) => one > this.#version)))
      return true;
    const drops = (change: Change) =>
      change.kind === 'redaction' && overlap(change, span) && this.#ran(change, lacksIt);
    return this.#view.kind !== 'shared' && this.#customers.some(({ changes }) => changes.some(drops));
  }

  #mayLack(event: Event, events: readonly Event[]): boolean {
    return (
      this.#view.retainedOnly === true &&
      events.length >= TRUNCATED_FROM_LENGTH &&
      events.indexOf(event) < events.length - RETAINED_EVENTS
    );
  }

  #throwsFor(note: string): boolean {
    return throwsFor(this.#view, this.#version, note);
  }

  #ran(span: Span, isMeant: (versions: Versions) => boolean): boolean {
    return modelsIn(this.#facts, span).some(isMeant);
  }
}

/** The models that some node may have run in this time. */
export function modelsIn(facts: Facts, span: Span): Versions[] {
  return deploymentsIn(facts, span).map(({ versions }) => versions);
}

export function deploymentsIn({ deployments }: Facts, span: Span): Deployment[] {
  return deployments.filter(({ beganAtMs }, at) =>
    overlap({ beganAtMs, endedAtMs: endOf(deployments[at + 1]) }, span),
  );
}

/** The time in which the customer may have been as this change has left it. */
function lifeOf({ changes }: Customer, at: number): Span {
  return { beganAtMs: changes[at]!.beganAtMs, endedAtMs: endOf(changes[at + 1]) };
}

function endOf(next: Span | undefined): number {
  return next?.endedAtMs ?? Number.POSITIVE_INFINITY;
}

function stored(events: readonly Event[]): Event[] {
  return events.filter(({ isOnlyInState }) => !isOnlyInState);
}

function faultOf(marks: readonly Mark[], outcomes: Outcomes): string | undefined {
  const shown = new Map<string, string>();
  for (const { id, note } of marks) {
    if (shown.has(id)) return `it has ${id} twice`;
    if (!outcomes.has(id)) return `it has ${id}, which it must not have`;
    shown.set(id, note);
  }
  for (const [id, possible] of outcomes) {
    const outcome = shown.get(id) ?? UNCOUNTED;
    if (possible.has(outcome)) continue;
    return `${id} is '${outcome}', but must ${possible.size === 0 ? 'fail the read' : `be '${[...possible].join("' or '")}'`}`;
  }
  return undefined;
}

function changeText({ kind, events, beganAtMs, endedAtMs }: Change): string {
  return `${kind} (${events.length} events) at ${beganAtMs.toFixed(0)}-${endedAtMs.toFixed(0)}`;
}
