/**
 * A segment is a named condition on persons (docs/internals/decisions/0047-segments.md). `predicate.ts` parses a condition,
 * and `evaluate.ts` gives its verdict on a person's facts, with the time until which that holds.
 *
 * A question about one person is evaluated on demand. Counts and lists come from stored memberships, which may lag: a
 * job calls `reconcile-memberships.ts`, which appends the changes to `$segments`. Those appends expect the revisions that were
 * read, so evaluations can be repeated or run concurrently, and a person still enters only once.
 */

import type { RequestOf, ResponseOf } from '../../api/calls.js';
import type { Segment } from '../../api/segment-calls.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { SegmentProgress, Viewed } from '../../core/shop/segments.js';
import { shorten } from '../../lib/text/shorten.js';
import { ageText } from '../../lib/time/duration.js';
import type { Catalog } from '../../ports/engine.js';
import type { Reading } from '../base/reading/reading.js';
import { InnerContext } from '../base/reserved-streams.js';
import { failureKey, memberKey, membersIndex } from './aggregates.js';
import { checkPredicate } from './check-predicate.js';
import { type Definition, isInEffect } from './definitions.js';
import { DefinitionsLease } from './definitions-lease.js';
import { EvaluatedPerson } from './evaluated-person.js';
import { SEGMENT_LIMITS } from './limits.js';
import { type ListSources, MemberList } from './member-list.js';
import { personSegments } from './person-segments.js';
import { nearest, type Predicate, parsePredicate } from './predicate.js';
import { inTimeSlices, preview, sampledStatePages, sampledStates } from './preview-sample.js';
import type { ReconcileParts } from './reconcile-memberships.js';
import { isAnsweredTo, refusalOf, withoutDetails } from './rights.js';
import { unseenEventWarnings } from './unseen-event-warnings.js';

export interface SegmentsParts extends ReconcileParts, Pick<ListSources, 'reconciler'> {
  readonly catalog: Pick<Catalog, 'record'>;
  readonly confirmEveryRead?: boolean | undefined;
  /**
   * Asks all partitions for their progress and member counts. It also makes their leaders begin, if these are the first
   * segments.
   */
  progress(names: readonly string[], context: CallContext): Promise<SegmentProgress>;
}

type SegmentName = RequestOf<'listSegments'>;

const RETRY_BUILDING_MS = 500;

/** The calls about segments. Any node can answer them, and each can be repeated. An unknown segment is INVALID_ARGUMENT. */
export class NodeSegments {
  private readonly parts: SegmentsParts;
  readonly #lease: DefinitionsLease;

  constructor(parts: SegmentsParts) {
    this.parts = parts;
    this.#lease = new DefinitionsLease({ ...parts, clock: parts.services.clock });
  }

  async defineSegment(request: RequestOf<'defineSegment'>, caller: CallContext): Promise<Segment> {
    const { name, viewer } = request;
    const context = new InnerContext(caller);
    const predicate = parsePredicate(request.condition, this.parts.services.model);
    const condition = JSON.stringify(JSON.parse(request.condition));
    const earlier = (await this.all()).find((segment) => segment.name === name);
    // Skip the checks for an unchanged definition. Programs repeat their definitions when they start, and the checks
    // may have become stricter since.
    if (!isInEffect(earlier, condition)) {
      await this.checkedPredicate(request, context);
      const check = (segment: Definition) => allow(request, predicateForRights(request, segment));
      await this.parts.definitions.change(name, { condition, predicate }, check, context);
    }
    // An unchanged definition waits too, because the call that has stored it may have failed or may still be waiting.
    const leasesEnded = this.#lease.outlast();
    // List the segment before sampling customers for warnings, because listing checks the caller's rights.
    const [segment] = await this.listSegments({ name, viewer }, caller);
    const warnings = await this.#warningsOf(predicate, context);
    await leasesEnded;
    return { ...segment!, ...warnings };
  }

  async deleteSegment(request: SegmentName, caller: CallContext): Promise<{ isChanged: boolean }> {
    const context = new InnerContext(caller);
    const check = (segment: Definition) => allow(request, predicateForRights(request, segment));
    const isChanged = await this.parts.definitions.change(request.name, undefined, check, context);
    await this.#lease.outlast();
    return { isChanged };
  }

  /** With an empty name, it lists all segments that the caller may use. */
  async listSegments(request: SegmentName, caller: CallContext): Promise<readonly Segment[]> {
    const segments = request.name === '' ? await this.usable(request) : [await this.named(request)];
    if (segments.length === 0) return [];
    const context = new InnerContext(caller);
    const { parts, counts } = await this.parts.progress(
      segments.map(({ name }) => name),
      context,
    );
    const asOfMs = Math.min(...parts.map((part) => part.asOfMs));
    const lag = lagText(this.parts.services.clock.nowMs() - asOfMs);
    const listed = segments.map(
      async ({ name, version, condition, definedAtMs, revision, predicate }, at): Promise<Segment> => {
        const { members, failed, failure } = counts[at]!;
        const unbuilt = parts.filter(({ builtRevision }) => builtRevision < revision);
        const hashesLeft = unbuilt.reduce(
          (sum, { end, nextHash, earlierRevision = -1, earlierNextHash = 0 }) =>
            sum + end - Math.max(nextHash, revision <= earlierRevision ? earlierNextHash : 0),
          0,
        );
        const problem = predicate instanceof RingfoldError ? predicate.message : failure;
        const doubts = async () =>
          [lag, await this.failureText(name, failed, context)].filter(Boolean).join('. ');
        return {
          name,
          version,
          condition,
          definedAtMs,
          count: members,
          asOfMs,
          status: problem ? 'failed' : unbuilt.length > 0 ? 'building' : 'live',
          builtPercent:
            unbuilt.length === 0 ? 100 : Math.min(99, Math.floor(100 - (100 * hashesLeft) / HASH_SPACE_SIZE)),
          problem: problem || (await doubts()),
        };
      },
    );
    return await Promise.all(listed);
  }

  /** @throws UNAVAILABLE with `isBeingBuilt` while the list would be incomplete, unless the request names a customer */
  async listSegmentMembers(
    request: RequestOf<'listSegmentMembers'>,
    caller: CallContext,
  ): Promise<ResponseOf<'listSegmentMembers'>> {
    const { name, limit, pageToken } = request;
    const segment = await this.named(request);
    const predicate = predicateOf(segment);
    const context = new InnerContext(caller);
    const list = new MemberList(this.parts, request, predicate, context);
    if (request.customerId !== undefined) {
      const member = await list.personOf(request.customerId);
      return { members: member === undefined ? [] : [member], nextPageToken: '' };
    }
    const tokenPrefix = `${segment.revision}.`;
    if (pageToken !== '' && !pageToken.startsWith(tokenPrefix)) {
      const message = `the segment '${name}' has changed since the first page, or the page token is of another list: begin again`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    if (pageToken === '') {
      const [{ status, builtPercent, problem }] = (await this.listSegments(request, caller)) as [Segment];
      if (status === 'failed')
        throw new RingfoldError('MODEL_OUTDATED', problem, { details: { segment: name } });
      if (status === 'building') {
        const message = `the segment '${name}' is still being built (${builtPercent} %); try again`;
        throw new RingfoldError('UNAVAILABLE', message, {
          retryAfterMs: RETRY_BUILDING_MS,
          details: { isBeingBuilt: true },
        });
      }
    }
    const { customers, nextPageToken } = await this.find(
      memberKey(name),
      { limit, pageToken: pageToken.slice(tokenPrefix.length) },
      context,
    );
    const check = ({ customerId }: { customerId: string }) => list.memberAt(customerId);
    const members = await inTimeSlices(this.parts, customers, check, context);
    const traitsBytes = Buffer.byteLength(JSON.stringify(members.map((member) => member?.traits)));
    // The index gives a token only for the end of a page, so a shorter page must be read again.
    if (traitsBytes > SEGMENT_LIMITS.pageTraitsBytesMax && customers.length > 1)
      return await this.listSegmentMembers({ ...request, limit: Math.floor(customers.length / 2) }, caller);
    return {
      members: members.filter((member) => member !== undefined),
      nextPageToken: nextPageToken && tokenPrefix + nextPageToken,
    };
  }

  /** Asks for the definitions now, so that a later `getPersonSegments` in this reading need not wait for them. */
  expectDefinitions(reading: Reading): void {
    this.#lease.in(reading).catch(() => undefined);
  }

  getPersonSegments(
    request: RequestOf<'getPersonSegments'>,
    caller: CallContext,
  ): Promise<ResponseOf<'getPersonSegments'>> {
    return this.parts.services.readings.run(caller, async (reading) => {
      const readPerson = this.#startReading(request.customerId, reading);
      const { definitions, isStale: hasStaleDefinitions } = await this.#lease.in(reading);
      const { viewer } = request;
      const segments = definitions.segments.filter((segment) => isAnsweredTo(viewer, segment));
      if (segments.length === 0) return { names: [], staleSegments: [], hasStaleDefinitions };
      const person = await readPerson();
      const { names, staleSegments } = await personSegments(
        this.parts.services.model,
        person,
        segments,
        viewer,
      );
      return { names, staleSegments, hasStaleDefinitions };
    });
  }

  explainSegment(
    request: RequestOf<'explainSegment'>,
    caller: CallContext,
  ): Promise<ResponseOf<'explainSegment'>> {
    return this.parts.services.readings.run(caller, async (reading) => {
      const readPerson = this.#startReading(request.customerId, reading);
      const predicate = predicateOf(await this.named(request, await this.all(reading)));
      const person = await readPerson();
      const reason = await withoutDetails(request, () =>
        person.verdict(predicate, (facts) => facts.explained()),
      );
      return { personId: person.facts.customers[0]!.customerId, reason };
    });
  }

  /**
   * Starts to read the person beside the definitions, so that each owner is asked once. A cluster without segments
   * reads no person.
   */
  #startReading(customerId: string, reading: Reading) {
    const read = () => EvaluatedPerson.read(this.parts, customerId, reading);
    const early = this.parts.definitions.latest.segments.length > 0 ? read() : undefined;
    early?.catch(() => undefined);
    return () => early ?? read();
  }

  async previewSegment(
    request: RequestOf<'previewSegment'>,
    caller: CallContext,
  ): Promise<ResponseOf<'previewSegment'>> {
    const context = new InnerContext(caller);
    const predicate = await this.checkedPredicate(request, context);
    const [counts, warnings] = await Promise.all([
      preview(this.parts, predicate, context),
      this.#warningsOf(predicate, context),
    ]);
    return { ...counts, ...warnings };
  }

  async #warningsOf(predicate: Predicate, context: CallContext): Promise<{ warnings?: string[] }> {
    const warnings = await unseenEventWarnings(predicate, (aggregate) =>
      sampledStatePages(this.parts, aggregate, context),
    );
    return warnings.length === 0 ? {} : { warnings };
  }

  private async checkedPredicate(
    request: RequestOf<'previewSegment'>,
    context: CallContext,
  ): Promise<Predicate> {
    const predicate = parsePredicate(request.condition, this.parts.services.model);
    allow(request, predicate);
    await checkPredicate(predicate, this.parts.services.model, (aggregate) =>
      sampledStates(this.parts, aggregate, context),
    );
    return predicate;
  }

  private async all(reading?: Reading): Promise<readonly Definition[]> {
    const { definitions } = this.parts;
    return (await (reading ? definitions.in(reading) : definitions.current())).segments;
  }

  private async usable(request: Viewed): Promise<Definition[]> {
    return (await this.all()).filter(
      (segment) => !refusalOf(request.viewer, predicateForRights(request, segment)),
    );
  }

  private async named(request: SegmentName, all?: readonly Definition[]): Promise<Definition> {
    const segment = (all ?? (await this.all())).find(({ name }) => name === request.name);
    if (segment !== undefined) {
      allow(request, predicateForRights(request, segment));
      return segment;
    }
    const name = shorten(request.name, 100);
    const known = (await this.usable(request)).map((one) => one.name);
    throw new RingfoldError('INVALID_ARGUMENT', `there is no segment '${name}'${nearest(name, known)}`, {
      details: { unknownSegment: name },
    });
  }

  private find(key: string, page: { limit: number; pageToken: string }, context: CallContext) {
    const request = { index: membersIndex.name, keys: { equals: key }, isDescending: false, ...page };
    return this.parts.services.streams.calls.find(request, context);
  }

  private async failureText(name: string, count: number, context: CallContext): Promise<string> {
    const { customers } =
      count === 0
        ? { customers: [] }
        : await this.find(failureKey(name), { limit: 1, pageToken: '' }, context);
    if (customers.length === 0) return '';
    return (
      `${count === 1 ? '1 person' : `${count} persons`} could not be evaluated, and ${count === 1 ? 'is' : 'are'} left out of exports. ` +
      `For the reason, run: ringfold segments why ${name} ${JSON.stringify(customers[0]!.customerId)}`
    );
  }
}

function lagText(behindMs: number): string {
  if (behindMs <= SEGMENT_LIMITS.behindMsMax) return '';
  return (
    `its count and its list of members are ${ageText(behindMs)} behind: the nodes are overloaded, or their work has stalled. ` +
    'See `ringfold status`'
  );
}

function allow({ viewer }: Viewed, predicate: Definition['predicate']): void {
  const refusal = refusalOf(viewer, predicate);
  if (refusal !== undefined) throw refusal;
}

/**
 * Returns the predicate to check rights against. If the model has lost one of its paths, a masked caller gets the error
 * instead, because that path may have been masked.
 */
function predicateForRights({ viewer }: Viewed, { predicate, parsed }: Definition): Definition['predicate'] {
  return viewer?.rights.masked ? predicate : parsed;
}

function predicateOf({ predicate }: Definition): Predicate {
  if (predicate instanceof RingfoldError) throw predicate;
  return predicate;
}
