/** What the clients of the world `people` sent and were answered. The checkers judge it when the run is over. */

/** A call's beginning and end, as steps of one counter. A call without an answer never ends, and may take effect at any time. */
export interface Span {
  readonly invokedAt: number;
  completedAt: number;
}

export type MessageKind = 'page view' | 'identify' | 'order' | 'alias';

export interface TrackedMessage {
  /** The `messageId`. No other text on a disk is equal to it. */
  readonly id: string;
  readonly kind: MessageKind;
  readonly isFromBrowser: boolean;
  readonly userId: string | undefined;
  readonly deviceId: string | undefined;
  readonly email: string | undefined;
  /** An identify whose trait `createdAt` is its time. */
  readonly isSignUp: boolean;
  /** Only an alias has it. */
  readonly previousId: string | undefined;
  /** A value that clients redact. An alias has none. */
  readonly secret: string | undefined;
  /** The `timestamp`, by the clients' clock, which is exact. */
  readonly statedAtMs: number;
  readonly attempts: TrackAttempt[];
}

export interface TrackAttempt extends Span {
  /** The reason, if the answer lists the message as rejected. */
  rejection: string | undefined;
}

export interface EventPlace {
  readonly customerId: string;
  readonly aggregateType: string;
  readonly revision: number;
}

export interface ShownEvent extends EventPlace {
  readonly type: string;
  readonly occurredAtMs: number;
  readonly data: Readonly<Record<string, unknown>>;
  readonly messageId: string | undefined;
  /** The message's secret, or what a redaction has put in its place. */
  readonly secret: string | undefined;
}

export interface ShownPerson {
  /** Sorted. Empty if there is no such person. */
  readonly customerIds: readonly string[];
  readonly anonymousIds: readonly string[];
  readonly links: readonly (readonly [string, string])[];
  /** The folded state, as JSON. */
  readonly state: string;
}

/** A linearizable read of one stream, or of all streams of a person's aggregate. */
export interface EventsRead extends Span {
  readonly events: readonly ShownEvent[];
}

export interface PersonRead extends Span, ShownPerson {}

/** One attempt to link or unlink two customers. */
export interface LinkChange extends Span {
  readonly kind: 'link' | 'unlink';
  readonly customerIds: readonly [string, string];
  isChanged: boolean;
}

/** One attempt to remove a customer or a person. */
export interface Removal extends Span {
  readonly kind: 'customer' | 'person';
  /** By the clients' clock. */
  readonly invokedAtMs: number;
  completedAtMs: number;
  /** The customer ids and identifiers that the client saw before it asked. The call can remove no others. */
  readonly names: readonly string[];
  /** The customers that the answer lists. */
  removedIds: readonly string[];
}

/** One attempt to redact a message's secret. */
export interface Redaction extends Span, EventPlace {
  readonly messageId: string;
}

/** A complete receipt for a removal or a redaction. */
export interface Receipt extends Span {
  readonly erasure: Span;
  /** For each node that has confirmed: the texts on its disk when the receipt arrived. */
  readonly textsByNode: ReadonlyMap<string, ReadonlySet<string>>;
}

export const PEOPLE_STEPS = [
  'page view',
  'identify',
  'order',
  'alias',
  'message from a browser',
  'repeated message',
  'repeated message of a removed person',
  'link',
  'unlink',
  'redaction',
  'removal of a customer',
  'removal of a person',
  'receipt',
  'definition of a segment',
  'entered segment',
  'left segment',
  'failed attempt',
  'abandoned call',
] as const;

export type PeopleCounts = Record<(typeof PEOPLE_STEPS)[number], number>;

export function noPeopleSteps(): PeopleCounts {
  return Object.fromEntries(PEOPLE_STEPS.map((step) => [step, 0])) as PeopleCounts;
}

export class PeopleHistory {
  readonly messages = new Map<string, TrackedMessage>();
  readonly eventReads: EventsRead[] = [];
  readonly personReads: PersonRead[] = [];
  readonly linkChanges: LinkChange[] = [];
  readonly removals: Removal[] = [];
  readonly redactions: Redaction[] = [];
  readonly receipts: Receipt[] = [];
  /** A change counts once it is acknowledged. */
  readonly counts = noPeopleSteps();
  #steps = 0;

  begin(): Span {
    return { invokedAt: this.#steps++, completedAt: Number.POSITIVE_INFINITY };
  }

  complete(span: Span): void {
    span.completedAt = this.#steps++;
  }
}

export function isAnswered({ completedAt }: Span): boolean {
  return Number.isFinite(completedAt);
}

/** Whether the first call was answered before the second began. */
export function precedes(first: Span, second: Span): boolean {
  return first.completedAt < second.invokedAt;
}

export function placeText({ customerId, aggregateType, revision }: EventPlace): string {
  return `${customerId}/${aggregateType}/${revision}`;
}

/** All that the cluster says about its people after the faults. */
export interface Census {
  readonly customers: ReadonlyMap<string, CountedCustomer>;
  readonly segments: readonly CountedSegment[];
}

export interface CountedCustomer {
  /** The events of all its streams, also of `$identity` and `$segments`. */
  readonly events: readonly ShownEvent[];
  /** With the state of the aggregate `customer`. */
  readonly person: ShownPerson;
  readonly segmentNames: readonly string[];
}

export interface CountedSegment {
  readonly name: string;
  /** JSON. */
  readonly condition: string;
  readonly status: string;
  readonly count: number;
  /** Each member as its sorted customer ids. */
  readonly members: readonly (readonly string[])[];
}
