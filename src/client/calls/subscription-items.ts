import { decodeCheckpoint, encodeCheckpoint } from '../../codec/checkpoint.js';
import type * as domain from '../../core/customer-store.js';
import type { RecordedEvent, RedactionItem, RemovalItem, StreamRemoval, SubscriptionItem } from '../types.js';
import { answer } from './answer.js';
import { recordedEvent } from './results.js';

/**
 * The checkpoints inside a step. After the last item it is the step's own. Earlier it is the checkpoint before the
 * step, updated with the cursors of the items so far. They are built on demand, because few callers keep one per event.
 */
export class StepCheckpoints {
  private readonly before: string;
  private readonly step: domain.SubscriptionStep;
  private readonly places: readonly (domain.SubscribedRemoval | domain.SubscribedEvent)[];
  private cursors: Map<number, Uint8Array> | undefined;
  /** The number of items applied to `cursors`. */
  private included = 0;

  /** @param before the checkpoint that the step continues from; empty for the first step of a new subscription */
  constructor(before: string, step: domain.SubscriptionStep) {
    this.before = before;
    this.step = step;
    this.places = [...(step.removals ?? []), ...step.events];
  }

  /** Returns the checkpoint after the item at this position in the step. Removals come first. */
  after(at: number): string {
    if (at === this.places.length - 1) return this.step.checkpoint;
    if (this.cursors === undefined || this.included > at + 1) this.startAgain();
    const cursors = this.cursors as Map<number, Uint8Array>;
    for (; this.included <= at; this.included++) {
      const { partition, cursor } = this.places[this.included]!;
      cursors.set(partition, cursor);
    }
    const { clusterId } = decodeCheckpoint(this.step.checkpoint);
    return encodeCheckpoint({ clusterId, cursors });
  }

  private startAgain(): void {
    this.cursors = new Map(this.before === '' ? [] : decodeCheckpoint(this.before).cursors);
    this.included = 0;
  }
}

/** Makes `console.log` show only an item's public fields. */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');

class EventItem {
  readonly kind = 'event';
  readonly event: RecordedEvent;
  private readonly checkpoints: StepCheckpoints;
  private readonly at: number;

  constructor(event: RecordedEvent, checkpoints: StepCheckpoints, at: number) {
    this.event = event;
    this.checkpoints = checkpoints;
    this.at = at;
  }

  get checkpoint(): string {
    return this.checkpoints.after(this.at);
  }

  toJSON(): SubscriptionItem {
    const { kind, event, checkpoint } = this;
    return { kind, event, checkpoint };
  }

  [INSPECT](): SubscriptionItem {
    return this.toJSON();
  }
}

class RemovedItem {
  readonly kind = 'removed';
  readonly removal: StreamRemoval;
  declare readonly continues?: true;
  private readonly checkpoints: StepCheckpoints;
  private readonly at: number;

  constructor({ removal, continues }: domain.SubscribedRemoval, checkpoints: StepCheckpoints, at: number) {
    this.removal = streamRemoval(removal);
    if (continues) this.continues = true;
    this.checkpoints = checkpoints;
    this.at = at;
  }

  get checkpoint(): string {
    return this.checkpoints.after(this.at);
  }

  toJSON(): RemovalItem {
    const { kind, removal, continues, checkpoint } = this;
    return { kind, removal, ...(continues && { continues }), checkpoint };
  }

  [INSPECT](): RemovalItem {
    return this.toJSON();
  }
}

/** A step's events as the node has sent them, for a tool that copies their JSON. */
export interface EncodedItem {
  readonly kind: 'encoded';
  readonly events: readonly domain.SubscribedEvent[];
  readonly checkpoint: string;
}

/** Yields a step's removals, then its events, then `caughtUp` if it applies. */
export function* itemsOf(
  step: domain.SubscriptionStep,
  before: string,
  isEncoded = false,
): Generator<SubscriptionItem | RemovalItem | RedactionItem | EncodedItem> {
  const checkpoints = new StepCheckpoints(before, step);
  const removals = step.removals ?? [];
  for (const [at, sent] of removals.entries()) {
    const { removal } = sent;
    if (removal.isRedaction)
      yield { kind: 'redacted', redaction: redactionOf(removal), checkpoint: checkpoints.after(at) };
    else yield new RemovedItem(sent, checkpoints, at);
  }
  const { events, checkpoint } = step;
  if (!isEncoded)
    for (const [at, { event }] of events.entries())
      yield new EventItem(recordedEvent(event), checkpoints, removals.length + at);
  else if (events.length > 0) yield { kind: 'encoded', events, checkpoint };
  if (step.caughtUp) yield { kind: 'caughtUp', checkpoint };
}

function redactionOf(notice: domain.StreamRemoval): RedactionItem['redaction'] {
  const { customerId, aggregateType, lastRevision, lastRecordedAtMs, audit } = notice;
  return answer({
    customerId,
    aggregate: aggregateType,
    revision: BigInt(lastRevision),
    redactedAt: new Date(lastRecordedAtMs),
    ...(audit && { actor: audit.actor }),
  });
}

function streamRemoval(removal: domain.StreamRemoval): StreamRemoval {
  const { customerId, customerDigest, aggregateType, lastRevision, lastRecordedAtMs, audit } = removal;
  return answer({
    ...(customerId !== '' && { customerId }),
    customerDigest: Buffer.from(customerDigest).toString('hex'),
    aggregate: aggregateType,
    lastRevision: BigInt(lastRevision),
    lastRecordedAt: new Date(lastRecordedAtMs),
    ...(audit && { audit: { actor: audit.actor, at: new Date(audit.atMs) } }),
  });
}
