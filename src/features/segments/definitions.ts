import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { stateOf } from '../../core/model/stored-json.js';
import { shorten } from '../../lib/shorten.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import { type OwnStreams, unchanged, untilDecided } from '../own-streams.js';
import { DEFINITIONS_ID, type StoredDefinition, segmentDefinitions } from './aggregates.js';
import { evaluate, type Facts } from './evaluate.js';
import { SEGMENT_LIMITS } from './limits.js';
import { leavesOf, parseRule, type Rule } from './rule.js';

const NAME = /^[a-z0-9][a-z0-9-]*$/;
const READ_MS_MAX = 5000;

export interface Definition extends StoredDefinition {
  /** An error if the condition no longer fits this node's model. */
  readonly rule: Rule | RingfoldError;
}

/** All segments, as of one revision of their stream. */
export interface Definitions {
  /** -1: the stream has no events. */
  readonly revision: number;
  /** Sorted by name. */
  readonly segments: readonly Definition[];
  /** Whether an event of an ordinary aggregate can change some membership. */
  isRelevant(event: Pick<RecordedEvent, 'aggregateType' | 'type'>): boolean;
}

/** The definitions of the cluster, and this node's copy of them. */
export class DefinitionStore {
  /** As of the last read. */
  latest: Definitions = { revision: -1, segments: [], isRelevant: () => false };
  private readonly streams: OwnStreams;
  private readonly model: Model;
  private readonly clock: Clock;
  private readonly listeners = new Set<() => void>();
  private version: { revision: number; stateVersion: number; sessionToken: string } | undefined;
  private lastRead: Promise<unknown> = Promise.resolve();
  private nextRead: Promise<Definitions> | undefined;

  constructor({ streams, model, clock }: { streams: OwnStreams; model: Model; clock: Clock }) {
    this.streams = streams;
    this.model = model;
    this.clock = clock;
  }

  /** Waits for a read that begins after this call. Concurrent callers share it. */
  current(): Promise<Definitions> {
    if (this.nextRead !== undefined) return this.nextRead;
    const next = this.lastRead.then(() => {
      this.nextRead = undefined;
      return this.read();
    });
    this.nextRead = next;
    this.lastRead = next.catch(() => undefined);
    return next;
  }

  /** Calls `listener` when a read has found a change. */
  follow(listener: () => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Sets a segment's condition, or deletes the segment. Returns whether that has changed anything.
   * @param checkEarlier may refuse to replace the segment's present definition
   */
  change(
    name: string,
    condition: string | undefined,
    checkEarlier: (earlier: Definition) => void,
    context: CallContext,
  ) {
    checkName(name);
    return untilDecided('the segments', async () => {
      const { revision, segments } = await this.current();
      const earlier = segments.find((segment) => segment.name === name);
      if (earlier !== undefined) checkEarlier(earlier);
      if (earlier?.condition === condition) return false;
      if (earlier === undefined && segments.length >= SEGMENT_LIMITS.segmentsMax) {
        const message = `a cluster has at most ${SEGMENT_LIMITS.segmentsMax} segments: delete one first`;
        throw new RingfoldError('INVALID_ARGUMENT', message);
      }
      const event =
        condition === undefined
          ? ({ type: 'deleted', data: { name } } as const)
          : ({ type: 'defined', data: { name, condition } } as const);
      const expected = unchanged({ revision: revision === -1 ? undefined : revision });
      const stored = await this.streams.append(
        DEFINITIONS_ID,
        segmentDefinitions,
        { events: [event], expected },
        context,
      );
      return stored === undefined ? undefined : true;
    });
  }

  private async read(): Promise<Definitions> {
    const stream = { customerId: DEFINITIONS_ID, aggregateType: segmentDefinitions.type };
    const found = await this.streams.calls.get(
      { ...stream, notModifiedSince: this.version, consistency: 'linearizable', sessionToken: '' },
      { principal: '', deadlineMs: this.clock.monotonicMs() + READ_MS_MAX },
    );
    if (found.status !== 'found') return this.latest;
    const { revision, stateVersion, sessionToken } = found;
    const stored = stateOf(segmentDefinitions, found).segments;
    const segments = stored
      .map((one) => ({ ...one, rule: ruleOrError(one, this.model) }))
      .sort((one, other) => (one.name < other.name ? -1 : 1));
    this.latest = { revision, segments, isRelevant: await relevanceOf(segments) };
    this.version = { revision, stateVersion, sessionToken };
    for (const listener of this.listeners) listener();
    return this.latest;
  }
}

function checkName(name: string): void {
  const { nameLengthMax } = SEGMENT_LIMITS;
  if (NAME.test(name) && name.length <= nameLengthMax) return;
  const message =
    `'${shorten(name, nameLengthMax)}' cannot name a segment: use up to ${nameLengthMax} lower-case letters, ` +
    'digits and dashes, like lapsed-buyers';
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

function ruleOrError({ name, condition }: StoredDefinition, model: Model): Rule | RingfoldError {
  try {
    return parseRule(condition, model);
  } catch (thrown) {
    const message =
      `the segment '${name}' does not fit this node's model, so define it again or delete it. ` +
      RingfoldError.from(thrown).message;
    return new RingfoldError('MODEL_OUTDATED', message, { details: { segment: name } });
  }
}

const NO_FACTS: Facts = {
  nowMs: 0,
  states: async ({ initial }) => [initial],
  async *events() {},
  orders: async () => [],
};

async function relevanceOf(segments: readonly Definition[]): Promise<Definitions['isRelevant']> {
  const rules = segments.flatMap(({ rule }) => (rule instanceof RingfoldError ? [] : rule));
  // Any first event makes a new person a member of such a segment.
  for (const rule of rules) if ((await evaluate(rule, NO_FACTS)).holds) return () => true;
  const leaves = rules.flatMap(leavesOf);
  const states = new Set(leaves.flatMap((leaf) => (leaf.kind === 'did' ? [] : leaf.aggregate.type)));
  const events = new Set(
    leaves.flatMap((leaf) => (leaf.kind === 'did' ? `${leaf.aggregate.type} ${leaf.type}` : [])),
  );
  // Whether a person's order or payment counts depends on its other events of `customer`.
  if (leaves.some(({ aggregate }) => aggregate.type === 'customer')) states.add('customer');
  return ({ aggregateType, type }) => states.has(aggregateType) || events.has(`${aggregateType} ${type}`);
}
