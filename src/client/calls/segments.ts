import { setTimeout as sleep } from 'node:timers/promises';
import { CUSTOMER_STORE_SERVICE as CALLS } from '../../api/customer-store-service.js';
import type * as api from '../../api/segment-calls.js';
import { RingfoldError } from '../../core/errors.js';
import type * as domain from '../../core/shop/segments.js';
import type { TimeInput } from '../call-types.js';
import { checkedId, checkText, invalid, timeTextOf } from '../check-arguments.js';
import type {
  Segment,
  SegmentControl,
  SegmentExplanation,
  SegmentMember,
  SegmentNames,
  SegmentPreview,
  SegmentReason,
} from '../segment-types.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callShared } from '../transport/shared-calls.js';
import type { CallOptions } from '../types.js';
import { CALL_OPTIONS, checkRequest } from './check-request.js';
import { type UnaryCall, unaryCall } from './unary-call.js';

/** A member is checked when its page is fetched, so pages are small. */
const PAGE_MEMBERS = 250;
const BUILD_POLL_MS = 250;

/** Implements `SegmentCalls`. Any node answers these calls, and the owner of a named customer is fastest. */
export class SegmentClient implements SegmentControl {
  private readonly nodes: ClusterConnections;
  private readonly deadlineMs: number;
  readonly #call: UnaryCall;

  constructor(nodes: ClusterConnections, deadlineMs: number) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
    this.#call = unaryCall(nodes, deadlineMs);
  }

  async define(
    name: string,
    condition: domain.Condition<TimeInput>,
    options: CallOptions = {},
  ): Promise<Segment> {
    const request = () => ({ name: checkedName(name), condition: conditionText(condition) });
    return publicSegment(await this.#call(CALLS.defineSegment, options, request));
  }

  async get(name: string, options: CallOptions = {}): Promise<Segment> {
    const [segment] = await this.#call(CALLS.listSegments, options, () => ({ name: checkedName(name) }));
    return publicSegment(segment!);
  }

  async list(options: CallOptions = {}): Promise<Segment[]> {
    return (await this.#call(CALLS.listSegments, options, () => ({ name: '' }))).map(publicSegment);
  }

  async delete(name: string, options: CallOptions = {}): Promise<boolean> {
    return (await this.#call(CALLS.deleteSegment, options, () => ({ name: checkedName(name) }))).isChanged;
  }

  async *members(name: string, options: CallOptions = {}): AsyncIterable<SegmentMember> {
    while ((await this.get(name, options)).status === 'building') await sleep(BUILD_POLL_MS);
    let pageToken = '';
    do {
      const page = await this.#call(CALLS.listSegmentMembers, options, () => ({
        name,
        limit: PAGE_MEMBERS,
        pageToken,
      }));
      yield* page.members.map(publicMember);
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }

  async member(
    name: string,
    customerId: string,
    options: CallOptions = {},
  ): Promise<SegmentMember | undefined> {
    const checked = checkRequest(options, CALL_OPTIONS, this.deadlineMs, () =>
      CALLS.listSegmentMembers.requestSerialize({
        name: checkedName(name),
        customerId: checkedId(customerId),
        limit: 1,
        pageToken: '',
      }),
    );
    const { members } = await callShared(this.nodes, 'listSegmentMembers', checked, customerId);
    return members.map(publicMember)[0];
  }

  async why(
    name: string,
    customerId: string,
    options: CallOptions = {},
  ): Promise<SegmentExplanation | undefined> {
    const request = () => ({ name: checkedName(name), customerId: checkedId(customerId) });
    const { personId, reason } = await this.#call(CALLS.explainSegment, options, request, {
      routingKey: customerId,
    });
    return reason && { segment: name, personId, isMember: reason.holds, reason: publicReason(reason) };
  }

  preview(condition: domain.Condition<TimeInput>, options: CallOptions = {}): Promise<SegmentPreview> {
    return this.#call(CALLS.previewSegment, options, () => ({ condition: conditionText(condition) }));
  }

  async of(customerId: string, options: CallOptions = {}): Promise<SegmentNames> {
    const checked = checkRequest(options, CALL_OPTIONS, this.deadlineMs, () =>
      CALLS.getPersonSegments.requestSerialize({ customerId: checkedId(customerId) }),
    );
    const { names, staleSegments, hasStaleDefinitions } = await callShared(
      this.nodes,
      'getPersonSegments',
      checked,
      customerId,
    );
    if (!hasStaleDefinitions && staleSegments.length === 0) return names;
    return Object.assign([...names], {
      ...(hasStaleDefinitions && { hasStaleDefinitions }),
      ...(staleSegments.length > 0 && { staleSegments }),
    });
  }
}

function checkedName(name: string): string {
  checkText(name, "the segment's name");
  if (name === '') throw invalid("the segment's name is empty");
  return name;
}

/** JSON would drop an undefined operand, and the condition would then match more than was meant. */
function conditionText(condition: unknown): string {
  try {
    return JSON.stringify(condition, function (field, value) {
      const isOptional = ['aggregate', 'within', 'where', 'sum'].includes(field);
      if (value === undefined && !isOptional)
        throw new Error(`${field === '' ? 'it' : `'${field}'`} is undefined`);
      // `value` is already the result of `toJSON`, and the node cannot read that of a ZonedDateTime.
      return timeTextOf(this[field], `the condition's '${field}'`) ?? value;
    });
  } catch (thrown) {
    if (thrown instanceof RingfoldError) throw thrown;
    const problem =
      thrown instanceof RangeError
        ? 'is nested too deeply: put conditions side by side in one list'
        : `is not JSON: ${(thrown as Error).message}`;
    throw new RingfoldError('INVALID_ARGUMENT', `the condition ${problem}`);
  }
}

function publicMember({ name, email, traits, ...others }: api.SegmentMember): SegmentMember {
  return { ...others, ...(name && { name }), ...(email && { email }), ...(traits && { traits }) };
}

function publicSegment({
  name,
  version,
  condition,
  definedAtMs,
  asOfMs,
  problem,
  ...progress
}: api.Segment): Segment {
  return {
    name,
    version,
    condition: JSON.parse(condition),
    definedAt: new Date(definedAtMs),
    ...progress,
    asOf: new Date(asOfMs),
    ...(problem && { problem }),
  };
}

function publicReason({ value, events, parts, ...found }: domain.Reason): SegmentReason {
  return {
    ...found,
    ...(value !== undefined && { value }),
    events: events.map(({ customerId, aggregateType: aggregate, revision, type, occurredAtMs }) => ({
      customerId,
      aggregate,
      revision,
      type,
      occurredAt: new Date(occurredAtMs),
    })),
    parts: parts.map(publicReason),
  };
}
