import type { RestoreOutcome } from '../../../src/client/types.js';
import type { CustomerHistory, RecordedEvent } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { assert } from '../../../src/lib/assert.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import {
  type RestoreCustomerOptions,
  restoreBackedUp,
} from '../../../src/tools/backup/restore/restore-customer.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import type { Role } from '../readings/client.js';
import { idBytes } from '../ringfold-requests.js';
import { BAD_NOTE, type Change, type Customer, type Event, RETAINED_EVENTS } from './facts.js';
import type { Surroundings } from './surroundings.js';

/** Long enough for a removal's whole wait for the projections. */
const TIMEOUTS_MS = [2500];
const RETRY_MS = 30;
/** The state's key has a letter for each event, and a total lists them all. */
const EVENTS_MAX = 60;
const GOOD_NOTE = 'fine';
const REDACTED_NOTE = 'redacted';

interface Backup {
  readonly histories: readonly CustomerHistory[];
  readonly events: readonly Event[];
}

/** Makes all changes of one customer. */
export class Writer implements Role {
  readonly thinkMsMean = 70;
  readonly #customer: Customer;
  readonly #stream: { customerId: string; aggregateType: string };
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #port: CallPort;
  readonly #badProbability: number;
  /** By an event's id: where it was first stored. */
  readonly #origins = new Map<string, { appendId: Uint8Array; revision: number }>();
  #eventCount = 0;
  #lastRevision = -1;
  #backup: Backup | undefined;

  constructor(customer: Customer, surroundings: Surroundings, random: Prng, badProbability: number) {
    this.#customer = customer;
    this.#stream = { customerId: customer.id, aggregateType: customer.aggregateType };
    this.#surroundings = surroundings;
    this.#random = random;
    this.#port = new CallPort(`writer-${customer.id}`, surroundings, random, TIMEOUTS_MS);
    this.#badProbability = badProbability;
  }

  async step(): Promise<boolean> {
    const { length } = this.#events;
    const hasBad = this.#events.some(({ note }) => note === BAD_NOTE);
    const steps = [
      { weight: length < EVENTS_MAX ? 12 : 0, take: () => this.#append() },
      { weight: length > 0 ? 2 : 0, take: () => this.#redact(length - 1 - this.#random.below(this.#reach)) },
      { weight: length > 0 ? 1 : 0, take: () => this.#appendAndRemove() },
      { weight: length > 0 ? 2 : 0, take: () => this.#backUp() },
      {
        weight: length === 0 && this.#backup !== undefined ? 40 : 0,
        take: () => this.#restore(this.#backup!),
      },
      { weight: hasBad ? 4 : 0, take: () => this.mend() },
    ];
    await this.#random.weighted(steps, ({ weight }) => weight).take();
    return true;
  }

  /** Redacts or removes the events for which a function throws. */
  async mend(): Promise<void> {
    for (;;) {
      const at = this.#events.findIndex(({ note }) => note === BAD_NOTE);
      if (at === -1) return;
      const isInReach = at >= this.#events.length - this.#reach;
      await (isInReach && this.#random.chance(0.7) ? this.#redact(at) : this.#remove());
    }
  }

  get #events(): readonly Event[] {
    return this.#customer.changes.at(-1)!.events;
  }

  /** The number of latest events that are surely not truncated. */
  get #reach(): number {
    const { length } = this.#events;
    return this.#customer.aggregateType === 'usage' ? Math.min(length, RETAINED_EVENTS) : length;
  }

  async #append(): Promise<void> {
    const length = this.#random.between(1, this.#customer.aggregateType === 'usage' ? 9 : 3);
    const added = Array.from({ length }, () => ({
      id: `${this.#customer.id}-${++this.#eventCount}`,
      note: this.#random.chance(this.#badProbability / length) ? BAD_NOTE : GOOD_NOTE,
    }));
    const request = {
      ...this.#stream,
      appendId: idBytes(added[0]!.id),
      expected: { kind: 'any' } as const,
      events: added.map((data) => ({
        type: 'noted',
        data: utf8Bytes(JSON.stringify(data)),
        metadata: NO_BYTES,
      })),
    };
    await this.#change('append', [[...this.#events, ...added]], async () => {
      this.#lastRevision = (await this.#patiently(() => this.#port.call('append', request))).lastRevision;
    });
    for (const [at, { id }] of added.entries())
      this.#origins.set(id, { appendId: request.appendId, revision: this.#lastRevision + 1 - length + at });
    this.#surroundings.counts.append++;
  }

  async #redact(at: number): Promise<void> {
    const events = this.#events.with(at, { ...this.#events[at]!, note: REDACTED_NOTE });
    const request = {
      ...this.#stream,
      revision: this.#lastRevision - (events.length - 1 - at),
      path: ['note'],
      replacement: utf8Bytes(JSON.stringify(REDACTED_NOTE)),
    };
    // A real backup would get the redaction from the removal log.
    this.#backup = undefined;
    await this.#change('redaction', [events], () =>
      this.#patiently(() => this.#port.call('redact', request)),
    );
    this.#surroundings.counts.redaction++;
  }

  /** Without a pause, no projection has counted the new events when the removal begins. */
  async #appendAndRemove(): Promise<void> {
    if (this.#random.chance(0.5)) await this.#append();
    if (this.#random.chance(0.5)) await this.#backUp();
    await this.#remove();
  }

  async #remove(): Promise<void> {
    // The expected revision keeps a late attempt from removing later events.
    const request = { ...this.#stream, expectedRevision: this.#lastRevision };
    const attempt = () =>
      this.#port.call('remove', request).catch((thrown: unknown) => {
        if (RingfoldError.from(thrown).code !== 'REVISION_CONFLICT') throw thrown;
      });
    await this.#change('removal', [[]], () => this.#patiently(attempt));
    this.#surroundings.counts.removal++;
  }

  async #backUp(): Promise<void> {
    const exported = (await this.#export()).filter(({ events }) => events.length > 0);
    const histories = exported.map((history) => ({
      ...history,
      events: history.events.map((event) => this.#withOrigin(event)),
      removals: [],
      removedAppends: [],
      knownAppends: undefined,
    }));
    const truncated = this.#events.length - histories.flatMap(({ events }) => events).length;
    assert(truncated <= this.#events.length - this.#reach, 'an export has all retained events');
    const events = this.#events.map(
      ({ id, note }, at): Event => (at < truncated ? { id, note, isOnlyInState: true } : { id, note }),
    );
    this.#backup = { histories, events };
  }

  /** A backup knows where a restored event was first stored, and an export does not. */
  #withOrigin(event: RecordedEvent): RecordedEvent {
    const origin = this.#origins.get(JSON.parse(utf8Text(event.data)).id)!;
    return origin.revision === event.revision ? event : { ...event, origin: { ...origin, countedBy: [] } };
  }

  /** Runs the steps of `ringfold restore --customer`, which stores the events append by append. */
  async #restore({ histories, events }: Backup): Promise<void> {
    const backedUp = { takenAtMs: 0, histories: () => histories, appendIds: () => [], withdrawals: () => [] };
    const options = { client: this.#restoreTarget(), customerId: this.#customer.id, callOptions: {} };
    const stages = events.flatMap(({ isOnlyInState }, at) =>
      isOnlyInState ? [] : [events.slice(0, at + 1)],
    );
    await this.#change('restore', stages, () => restoreBackedUp(backedUp, options));
    this.#lastRevision = (await this.#export()).flatMap((history) => history.events).at(-1)!.revision;
    this.#surroundings.counts['restore of a customer']++;
  }

  #restoreTarget(): RestoreCustomerOptions['client'] {
    const exported = () => this.#export();
    return {
      async *histories() {
        yield* await exported();
      },
      restore: async (histories) => {
        const outcomes: RestoreOutcome[] = [];
        for (const history of histories)
          outcomes.push(await this.#patiently(() => this.#port.call('restore', history)));
        return outcomes;
      },
    };
  }

  async #export(): Promise<CustomerHistory[]> {
    const request = { customerId: this.#customer.id, after: NO_BYTES };
    const chunks = await this.#patiently(() => this.#port.answersTo('export', request));
    return chunks.flatMap(({ customers }) => customers);
  }

  /** @param stages the events that the customer has during the change, and last those after it */
  async #change(
    kind: Change['kind'],
    stages: readonly (readonly Event[])[],
    make: () => Promise<unknown>,
  ): Promise<void> {
    const { time, trace } = this.#surroundings.network;
    const span = { beganAtMs: time.nowMs, endedAtMs: Number.POSITIVE_INFINITY };
    const changes = stages.map((events) => ({ ...span, kind, events }));
    this.#customer.changes.push(...changes);
    if (kind !== 'append') trace.tell(this.#port.name, kind, `leaves ${stages.at(-1)!.length} events`);
    await make();
    for (const change of changes) change.endedAtMs = time.nowMs;
  }

  async #patiently<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        checkClientError(thrown, this.#port.name, this.#surroundings);
      }
      await this.#surroundings.network.time.sleep(RETRY_MS);
    }
  }
}
