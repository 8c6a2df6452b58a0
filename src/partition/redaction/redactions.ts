/**
 * A redaction replaces one value in a stored event, and keeps the event's revision
 * (docs/internals/decisions/0044-redaction.md).
 *
 * The leader computes the new commit and the customer's index keys. Replicas apply them only if the rows that they were
 * computed from have not changed (`apply-redaction.ts`). The tombstone records the replacement, but never the old
 * value, so that older backups can be redacted too. The erasure job clears the old bytes.
 *
 * The leader cannot compute the keys of an index that its model lacks. Keeping the old keys would keep the value, and
 * deleting them would hide the customer. So it drops that index first, and a model that has it builds it again.
 */

import { decodeAppendRecord, decodeCommit } from '../../codec/rows.js';
import { isActor } from '../../core/access/actor.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { rewritingModel } from '../../core/model/rollout.js';
import {
  includesRedaction,
  joinRedactions,
  type Redaction,
  type RedactRequest,
  type RedactResult,
  redactedEvent,
  redactionsAt,
} from '../../core/redaction.js';
import type { RedactEntry } from '../../core/stream/log-entry.js';
import type { StreamHead, Tombstone } from '../../core/stream/records.js';
import { compareBytes, hexText, utf8SizeBytes } from '../../lib/binary/bytes.js';
import { redactedCommit } from '../backup/redacted-commit.js';
import type { TotalsCatchUp } from '../erasure/totals-catch-up.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import type { Positions } from '../read/session-positions.js';
import { notRetained, stateBefore } from '../retention/truncated-states.js';
import { type CustomerAddress, customerAddress, parseDigestKey, parseStreamKey } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { movedOn } from '../split/moved-customer-error.js';
import type { ViewEnvironment } from '../views/derive-step.js';
import type { CustomerWrites } from '../write/customer-writes.js';
import { dropCheckpoints } from '../write/save-checkpoints.js';
import { absentTotals } from './absent-totals.js';
import { indexesOf } from './apply-redaction.js';
import { checkedReplacement, replacementsInQuotes } from './check-replacement.js';
import { redactedKeys } from './redacted-keys.js';

/** Attempts at a redaction. A few suffice: the customer's new writes wait, so only writes in flight can conflict. */
const ATTEMPTS_MAX = 4;
const APPEND_IDS_PER_PAGE = 1000;

interface RedactionParts {
  copy: PartitionCopy;
  positions: Positions;
  writes: CustomerWrites;
  catchUp: TotalsCatchUp;
}

interface PreparedRedaction {
  entry: RedactEntry;
  /** The ids of the views to drop before the entry is proposed. */
  dropped: readonly string[];
}

/** Turns a request to redact an event into a log entry. The leader does all that needs the model or a scan. */
export class Redactions {
  private readonly parts: RedactionParts;
  private readonly environment: ViewEnvironment;

  constructor(parts: RedactionParts, environment: ViewEnvironment) {
    this.parts = parts;
    this.environment = environment;
  }

  async redact(request: RedactRequest, hash: number, context: CallContext): Promise<RedactResult> {
    const { copy, positions, writes, catchUp } = this.parts;
    copy.checkServing();
    checkRequest(request);
    this.environment.model.aggregate(request.aggregateType);
    const scope = new PartitionScope(copy);
    if (!scope.keys.has(hash)) throw movedOn();
    const projections = this.environment.model.projections.filter(
      ({ aggregateType }) => aggregateType === request.aggregateType,
    );
    await catchUp.reach(scope, projections, await scope.readIndex(), context.deadlineMs);
    const address = customerAddress('', request.customerId, hash);
    return await writes.alone(request.customerId, context, async () => {
      for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        const prepared = await scope.read(() => this.prepare(scope, request, address, context));
        if (prepared === 'repeated') return { repeated: true, sessionToken: positions.sessionToken() };
        if (prepared === 'overtaken') continue;
        const { entry, dropped } = prepared;
        if (dropped.length > 0) await dropCheckpoints(scope, dropped, context.deadlineMs);
        const outcome = await scope.propose(entry, context.deadlineMs);
        if (outcome.kind === 'refused') throw outcome.error;
        if (outcome.kind === 'redacted' && outcome.isApplied)
          return { repeated: false, sessionToken: positions.writeToken(hash, outcome.index) };
      }
      throw new RingfoldError('UNAVAILABLE', 'the stream kept changing, and nothing was redacted; try again');
    });
  }

  private async prepare(
    scope: PartitionScope,
    request: RedactRequest,
    address: CustomerAddress,
    { principal }: CallContext,
  ): Promise<PreparedRedaction | 'repeated' | 'overtaken'> {
    const { customerId, aggregateType, revision } = request;
    const readAtIndex = await scope.readIndex();
    const { head, tombstone } = await withRows(scope, () => streamWith(scope, address, request));
    const range = scope.keys.commits(address, aggregateType, head.firstRevision, revision + 1);
    const [row] = await scope.page(range, { reverse: true, limit: 1 });
    if (row === undefined) return 'overtaken';
    const { firstRevision } = parseStreamKey(row.key)!;
    const { events, appendId } = decodeCommit(row.value);
    const event = events[revision - firstRevision];
    if (event === undefined) return 'overtaken';

    const model = rewritingModel(this.environment.model, aggregateType, event);
    const replacement = checkedReplacement(request, event, model.aggregate(aggregateType));
    const all = tombstone?.redactions ?? [];
    const place = { aggregateType, revision, appendId };
    const [earlier] = redactionsAt(all, place);
    const stampedAtMs = scope.clock.nowMs();
    const added: Redaction = {
      aggregateType,
      revision,
      replacements: [replacement, ...replacementsInQuotes(event, replacement)],
      appendIds: await this.appendIdsOf(scope, address, appendId),
      atMs: Math.max(stampedAtMs, (earlier?.atMs ?? 0) + 1),
      actor: isActor(principal) ? principal : '',
    };
    const redaction = earlier === undefined ? added : joinRedactions(earlier, added);
    const next = redactedEvent(event, place, [redaction]);
    const isSame =
      compareBytes(next.data, event.data) === 0 && compareBytes(next.metadata, event.metadata) === 0;
    if (isSame && earlier !== undefined && includesRedaction(earlier, { ...added, atMs: 0 }))
      return 'repeated';
    checkRoom([...all.filter((one) => one !== earlier), redaction], customerId);
    const stored = indexesOf(scope.checkpoints().keepers, aggregateType);
    const indexes = await redactedKeys(scope, this.environment, stored, { address, head }, redaction);
    const absent = stored.filter(({ number }) => !indexes.some(({ checkpoint }) => checkpoint === number));
    absent.push(...(await absentTotals(scope, this.environment.model, aggregateType, customerId)));
    const entry: RedactEntry = {
      kind: 'redact',
      space: '',
      customerId,
      stampedAtMs,
      actor: redaction.actor,
      redaction,
      firstRevision,
      readAtIndex,
      lastRevision: head.lastRevision,
      row: redactedCommit(row.value, { aggregateType, firstRevision }, [redaction]),
      indexes,
    };
    return { entry, dropped: absent.map(({ id }) => id) };
  }

  /**
   * Returns all append ids of one write. A write to several streams has an id for each, and only their common request
   * digest connects them.
   */
  private async appendIdsOf(scope: PartitionScope, address: CustomerAddress, appendId: Uint8Array) {
    const { customers } = this.parts.copy;
    const ids = new Set([hexText(appendId)]);
    const own = await withRows(scope, () => scope.get(customers.appendKey(address, appendId)));
    const digest = own && decodeAppendRecord(own).requestDigest;
    if (digest === undefined || digest.length === 0) return [...ids];
    const range = scope.keys.appendIdsOf(address.hash, customers.digestOf(address));
    for await (const rows of scope.pages(range, APPEND_IDS_PER_PAGE))
      for (const { key, value } of rows)
        if (compareBytes(decodeAppendRecord(value).requestDigest, digest) === 0)
          ids.add(hexText(parseDigestKey(key).rest));
    return [...ids];
  }
}

function checkRequest({ revision, path, replacement }: RedactRequest): void {
  if (!Number.isSafeInteger(revision) || revision < 0)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `the revision must be a whole number from 0, not ${revision}`,
    );
  if (path.length === 0)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the path is empty: name a value, such as note or metadata.ip',
    );
  if (replacement.length <= LIMITS.replacementBytesMax) return;
  const message = `a replacement has at most ${LIMITS.replacementBytesMax} bytes, this one has ${replacement.length}`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

function checkRoom(redactions: readonly Redaction[], customerId: string): void {
  if (utf8SizeBytes(JSON.stringify(redactions)) <= LIMITS.redactionsBytesMax) return;
  throw new RingfoldError(
    'REQUEST_TOO_LARGE',
    `the redactions of customer ${JSON.stringify(customerId)} would take more than ${LIMITS.redactionsBytesMax} ` +
      'bytes; use a shorter replacement, or remove the stream',
  );
}

/** @throws REVISION_NOT_REACHED, CUSTOMER_REMOVED, INVALID_ARGUMENT unless the stream has the event */
function streamWith(
  scope: PartitionScope,
  address: CustomerAddress,
  { customerId, aggregateType, revision }: RedactRequest,
): { head: StreamHead; tombstone: Tombstone | undefined } {
  const head = scope.head(address, aggregateType);
  const tombstone = scope.tombstone(address);
  if (head !== undefined && revision >= head.firstRevision && revision <= head.lastRevision)
    return { head, tombstone };
  const stream = `the ${aggregateType} stream of customer ${JSON.stringify(customerId)}`;
  const removed = tombstone?.streams.find((one) => one.aggregateType === aggregateType);
  if (revision <= (removed?.lastRevision ?? -1))
    throw new RingfoldError('CUSTOMER_REMOVED', `revision ${revision} of ${stream} was removed`);
  if (head !== undefined && revision < head.firstRevision && stateBefore(scope, address, head) !== undefined)
    throw notRetained(customerId, aggregateType, `revision ${revision}`, head.firstRevision);
  throw new RingfoldError('REVISION_NOT_REACHED', `${stream} has no revision ${revision}`, {
    details: { actualRevision: head?.lastRevision ?? 'none' },
  });
}
