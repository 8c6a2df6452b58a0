import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import { BUILT_IN_FOLDS_VERSION } from '../../core/model/built-in-versions.js';
import { fingerprintOf } from '../../core/model/fingerprint.js';
import type { Model } from '../../core/model/model.js';
import { foldingFingerprint, outlineOf } from '../../core/model/model-outline.js';
import { stateOf } from '../../core/model/stored-json.js';
import { newestShape } from '../../core/model/upcast.js';
import { AttemptBudget, untilDecided } from '../../core/retry-budget.js';
import { byName } from '../../lib/collections/by-name.js';
import { shorten } from '../../lib/text/shorten.js';
import { type Cancel, type Clock, wallMsOf } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Derivation, Reading } from '../base/reading/reading.js';
import { type ReservedStreams, unchanged } from '../base/reserved-streams.js';
import { MERGE_VERSION } from '../person-reads/merge-events.js';
import { DEFINITIONS_ID, type StoredDefinition, segmentDefinitions } from './aggregates.js';
import { canMatch, isAdditive } from './cached-verdicts.js';
import { evaluate, type Facts } from './evaluate.js';
import { MatchTally } from './event-matches.js';
import { SEGMENT_LIMITS } from './limits.js';
import { type Fit, fitOf, initialPathsOf } from './model-compatibility.js';
import { type LeafPredicate, leavesOf, type Predicate } from './predicate.js';

const NAME = /^[a-z0-9][a-z0-9-]*$/;
const READ_MS_MAX = 5000;
/** Each attempt completes one definition, because all of them may not fit into one append. */
const UPGRADE_ATTEMPTS_MAX = 2 * SEGMENT_LIMITS.segmentsMax;

type DefinitionEvent = EventOf<typeof segmentDefinitions>;

export interface Definition extends StoredDefinition, Fit {}

/** All segments, as of one revision of their stream. */
export interface Definitions {
  /** The revision of the definitions' stream, or -1 if it has no events. */
  readonly revision: number;
  /** Sorted by name. */
  readonly segments: readonly Definition[];
  /** The single conditions in all segments. */
  readonly leaves: readonly LeafPredicate[];
  /** The aggregates that they read. */
  readonly aggregateTypes: ReadonlySet<string>;
  /** The aggregates whose new events can be applied to a cached verdict without a full evaluation. */
  readonly additiveTypes: ReadonlySet<string>;
  /** Changes when the same events and conditions may give other answers. */
  readonly modelFingerprint: string;
  /** Whether an event of an ordinary aggregate can change some membership. */
  isRelevant(event: RecordedEvent, nowMs: number): boolean;
}

const NO_DEFINITIONS: Definitions = {
  revision: -1,
  segments: [],
  leaves: [],
  aggregateTypes: new Set(),
  additiveTypes: new Set(),
  modelFingerprint: '',
  isRelevant: () => false,
};

/** What a node knew when it sent a read of the definitions that then succeeded. */
interface Confirmation {
  /** On the monotonic clock. */
  readonly askedAtMs: number;
  readonly askedAtWallMs: number;
  readonly restoreId: string | undefined;
}

/** The definitions of the cluster, and this node's copy of them. */
export class DefinitionStore {
  /** The definitions as this node last read them. */
  latest = NO_DEFINITIONS;
  /** The last read that has returned `latest`. Undefined if this node has never read the definitions. */
  confirmation: Confirmation | undefined;
  private readonly streams: ReservedStreams;
  private readonly model: Model;
  private readonly clock: Clock;
  private readonly catalog: Pick<Catalog, 'record' | 'featureLevel'>;
  private upgrading: Promise<Definitions> | undefined;
  private readonly listeners = new Set<() => void>();
  private version: { revision: number; stateVersion: number; sessionToken: string } | undefined;
  /** Whether `latest` was read at a level at which segments follow the model's code. */
  #followsCode = false;
  private lastRead: Promise<unknown> = Promise.resolve();
  private nextRead: Promise<Definitions> | undefined;

  constructor(
    { streams, model, clock }: { streams: ReservedStreams; model: Model; clock: Clock },
    catalog: Pick<Catalog, 'record' | 'featureLevel'>,
  ) {
    this.catalog = catalog;
    this.streams = streams;
    this.model = model;
    this.clock = clock;
  }

  /** Waits for a read that begins after this call. Concurrent callers share it. */
  current(): Promise<Definitions> {
    if (this.nextRead !== undefined) return this.nextRead;
    const next = this.lastRead.then(async () => {
      this.nextRead = undefined;
      const asked = {
        askedAtMs: this.clock.monotonicMs(),
        askedAtWallMs: wallMsOf(this.clock),
        restoreId: this.catalog.record?.restore?.restoreId,
      };
      const definitions = await this.read();
      this.confirmation = asked;
      return definitions;
    });
    this.nextRead = next;
    this.lastRead = next.catch(() => undefined);
    return next;
  }

  /** Returns the definitions at the moment of a reading. */
  in(reading: Reading): Promise<Definitions> {
    const how: Derivation<Definitions> = {
      key: 'segments',
      fits: (definitions) => definitions === NO_DEFINITIONS || definitions === this.latest,
      // The cache entry takes no extra memory, because `latest` holds the same object.
      bytesOf: () => 0,
    };
    return reading.derive(how, async (part) => {
      const head = await part.head(DEFINITIONS_ID, segmentDefinitions.type);
      if (head === undefined) return NO_DEFINITIONS;
      const current = await this.current();
      if (current.revision !== head.lastRevision)
        await part.startOver(DEFINITIONS_ID, segmentDefinitions.type);
      return current;
    });
  }

  /** As `current`, but first completes the definitions that earlier releases stored without `initialPaths`. */
  async upgraded(): Promise<Definitions> {
    const definitions = await this.current();
    if (this.upgradesOf(definitions).length === 0) return definitions;
    this.upgrading ??= untilDecided(
      'the segments',
      { attempts: new AttemptBudget(UPGRADE_ATTEMPTS_MAX) },
      async () => {
        const current = await this.current();
        const [upgrade] = this.upgradesOf(current);
        if (upgrade === undefined) return current;
        await this.append(upgrade, current, this.ownContext());
        return undefined;
      },
    ).finally(() => {
      this.upgrading = undefined;
    });
    return await this.upgrading;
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
    wanted: { condition: string; predicate: Predicate } | undefined,
    checkEarlier: (earlier: Definition) => void,
    context: CallContext,
  ) {
    checkName(name);
    return untilDecided('the segments', context, async () => {
      const current = await this.current();
      const { segments } = current;
      const earlier = segments.find((segment) => segment.name === name);
      if (earlier !== undefined) checkEarlier(earlier);
      if (wanted === undefined ? earlier === undefined : isInEffect(earlier, wanted.condition)) return false;
      if (earlier === undefined && segments.length >= SEGMENT_LIMITS.segmentsMax) {
        const message = `a cluster has at most ${SEGMENT_LIMITS.segmentsMax} segments: delete one first`;
        throw new RingfoldError('INVALID_ARGUMENT', message);
      }
      if (wanted === undefined)
        return await this.append({ type: 'deleted', data: { name } }, current, context);
      const initialPaths = initialPathsOf(wanted.predicate, this.model);
      const data = { name, condition: wanted.condition, initialPaths };
      return await this.append({ type: 'defined', data }, current, context);
    });
  }

  private upgradesOf({ segments }: Definitions): DefinitionEvent[] {
    return segments.flatMap(({ name, parsed, initialPaths }) =>
      initialPaths !== undefined || parsed instanceof RingfoldError
        ? []
        : {
            type: 'upgraded',
            data: { name, initialPaths: initialPathsOf(parsed, this.model.previous ?? this.model) },
          },
    );
  }

  /** Appends an event to the definitions. Returns undefined if they have changed since they were read. */
  private async append(event: DefinitionEvent, { revision }: Definitions, context: CallContext) {
    const change = { events: [event], expected: unchanged(revision === -1 ? undefined : { revision }) };
    const stored = await this.streams.append(DEFINITIONS_ID, segmentDefinitions, change, context);
    return stored === undefined ? undefined : true;
  }

  private ownContext(): CallContext {
    return { principal: '', deadlineMs: this.clock.monotonicMs() + READ_MS_MAX };
  }

  private async read(): Promise<Definitions> {
    const { model } = this;
    const stream = { customerId: DEFINITIONS_ID, aggregateType: segmentDefinitions.type };
    // A node of the previous release would take the code's fingerprint for another model, and build again.
    const followsCode = this.catalog.featureLevel >= FEATURE_LEVELS.recordedModel;
    const notModifiedSince = followsCode === this.#followsCode ? this.version : undefined;
    const found = await this.streams.calls.get(
      { ...stream, notModifiedSince, consistency: 'linearizable', sessionToken: '' },
      this.ownContext(),
    );
    if (found.status !== 'found') return this.latest;
    const { revision, stateVersion, sessionToken } = found;
    const stored = stateOf(segmentDefinitions, found).segments;
    const segments = stored.map((one) => ({ ...one, ...fitOf(one, model, model.previous) })).sort(byName);
    const modelFingerprint = modelFingerprintOf(model, followsCode);
    const predicates = segments.flatMap(({ predicate }) =>
      predicate instanceof RingfoldError ? [] : predicate,
    );
    const leaves = predicates.flatMap(leavesOf);
    const aggregateTypes = new Set(leaves.map(({ aggregate }) => aggregate.type));
    const additiveTypes = new Set(leaves.filter(isAdditive).map(({ aggregate }) => aggregate.type));
    const isRelevant = relevanceOf(predicates, model);
    this.latest = { revision, segments, leaves, aggregateTypes, additiveTypes, modelFingerprint, isRelevant };
    this.#followsCode = followsCode;
    this.version = { revision, stateVersion, sessionToken };
    for (const listener of this.listeners) listener();
    return this.latest;
  }
}

/** Whether the segment has this condition, and has not failed. */
export function isInEffect(segment: Definition | undefined, condition: string): boolean {
  return segment?.condition === condition && !(segment.predicate instanceof RingfoldError);
}

/** Checkpoints store this value, and another one builds all segments again. So the constant `true` must stay. */
function modelFingerprintOf(model: Model, followsCode: boolean): string {
  const outline = outlineOf(model).map((one) => (followsCode ? one : { ...one, codeFingerprint: undefined }));
  // While nodes of the previous release run, each change of a leader would otherwise build the segments again.
  const [mergeVersion, foldsVersion] = followsCode ? [MERGE_VERSION, BUILT_IN_FOLDS_VERSION] : [2, 2];
  return fingerprintOf(mergeVersion, foldingFingerprint(outline), true, foldsVersion);
}

function checkName(name: string): void {
  const { nameLengthMax } = SEGMENT_LIMITS;
  if (NAME.test(name) && name.length <= nameLengthMax) return;
  const message =
    `'${shorten(name, nameLengthMax)}' cannot name a segment: use up to ${nameLengthMax} lower-case letters, ` +
    'digits and dashes, like lapsed-buyers';
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

const NO_FACTS: Omit<Facts, 'isKnown'> = {
  nowMs: 0,
  states: ({ initial }) => [initial],
  activity: () => undefined,
  matches: (predicate) => new MatchTally(predicate, 0),
  orders: () => [],
};

function relevanceOf(predicates: readonly Predicate[], model: Model): Definitions['isRelevant'] {
  for (const predicate of predicates)
    for (const isKnown of [false, true]) {
      const { holds, untilMs } = evaluate(predicate, { ...NO_FACTS, isKnown });
      // This segment can match a person without data, now or later. So any first event can create a member.
      if (holds || Number.isFinite(untilMs)) return () => true;
    }
  const leaves = predicates.flatMap(leavesOf);
  const wholeTypes = new Set(leaves.flatMap((leaf) => (isAdditive(leaf) ? [] : leaf.aggregate.type)));
  const additive = Map.groupBy(
    leaves.filter(isAdditive),
    ({ aggregate, type }) => `${aggregate.type} ${type}`,
  );
  const newest = newestShape(model);
  return (event, nowMs) => {
    if (wholeTypes.has(event.aggregateType)) return true;
    const candidates = additive.get(`${event.aggregateType} ${event.type}`);
    if (candidates === undefined) return false;
    if (candidates.some(({ where }) => where.length === 0)) return true;
    try {
      const shaped = newest(event);
      return candidates.some((predicate) => canMatch(predicate, shaped, nowMs));
    } catch {
      // The model cannot read the event. Treat it as relevant, so that an evaluation records the failure.
      return true;
    }
  };
}
