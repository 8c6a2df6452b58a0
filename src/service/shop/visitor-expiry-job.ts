/**
 * Removes the visitors that have been quiet for `--expire-visitors-ms`. Retention keeps a stream's latest append, so
 * they would otherwise stay for ever. Each leader sweeps its customer rows and uses no index, so a page view costs no
 * more.
 *
 * A sweep finds the visitors first, which is slow, and then removes them together. Removing each at once would spread them
 * over many rounds of erasure, and each round rewrites the partition's indexes.
 *
 * A removal lists the streams and revisions that were judged, and the log refuses it if the customer has changed. The
 * device's claim lies in another partition, whose own sweep removes it. So no step depends on another one's success.
 *
 * A login changes the device too, because a link needs its half. A message that loses the race fails its removal guard,
 * and gets a new customer. Nothing is suppressed.
 *
 * The device and its claim each keep a tombstone and their append ids, under digests:
 * - Without a tombstone, an incremental backup would restore the visitor, a lagging view or SQL copy would keep it, and
 *   a late write would pass its guard.
 * - Append ids keep a leftover claim or a second import from creating the visitor again. A chain of backups cannot
 *   express their deletion either, so a restore would find its digests wrong and refuse to restore it.
 *
 * Deleting these rows needs a horizon that all backups and subscribers have passed, and a new backup format.
 */

import { decodeAppendRecord, decodeCommit, decodeCustomerRecord } from '../../codec/rows.js';
import type { StoredEvent } from '../../core/customer-store.js';
import { EXPIRY_ACTOR } from '../../core/shop/visitor-expiry.js';
import type { RemoveEntry } from '../../core/stream/log-entry.js';
import { type Commit, type CustomerRecord, headOf, type StreamHead } from '../../core/stream/records.js';
import { type ReservedStreams, unchanged } from '../../features/base/reserved-streams.js';
import { claim, identity } from '../../features/identity/aggregates.js';
import { deviceOfClaim, isVisitorIdentity, visitorStreamsOf } from '../../features/identity/visitors.js';
import { type Job, PROPOSAL_TIMEOUT_MS } from '../../partition/jobs.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { PartitionScope } from '../../partition/partition-scope.js';
import {
  type CustomerAddress,
  customerAddress,
  customerDigest,
  hashOf,
  parseCustomerKey,
} from '../../partition/rows/keys.js';
import { withRows } from '../../partition/rows/prefetch-rows.js';
import type { Digest } from '../../ports/digest.js';
import type { Logger } from '../../ports/logger.js';

const SWEEPS_PER_QUIET_TIME = 4;
/** Pause between two sweeps for expired visitors. It is a quarter of `--expire-visitors-ms`, up to this. */
const SWEEP_INTERVAL_MS_MAX = 86_400_000;
/** A sweep skips what was stored within this time before it, so that it does not disturb a running import or restore. */
const SETTLING_MS_MAX = 600_000;
/** A visitor's identity has two events as a rule. A customer with more than this is kept unread. */
const IDENTITY_EVENTS_MAX = 64;
const PAGE_ROWS = 64;
const PAGE_PAUSE_MS = 100;
const LOOKUP_MS_MAX = 1000;
/** Visitors and claims that the sweep of a partition keeps in memory. It then removes them, and goes on. */
const EXPIRED_MAX = 20_000;
/** Removals that wait for the log together. Callers' appends share that queue. */
const REMOVALS_AT_ONCE = 32;

/** A visitor or a claim that is to be removed, unless it changes first. */
interface Expired {
  readonly address: CustomerAddress;
  readonly what:
    | Pick<RemoveEntry, 'isOfCustomer' | 'expectedStreams'>
    | Pick<RemoveEntry, 'aggregateType' | 'expectedRevision'>;
  /** For a claim: its removed device. */
  readonly deviceId?: string;
}

interface ExpiryParts {
  readonly streams: Pick<ReservedStreams, 'lookUp' | 'append'>;
  readonly local: Pick<LocalPartitions, 'ofCustomer'>;
  readonly digest: Digest;
  readonly logger: Logger;
}

/** All partitions that this node leads share this job. */
export class VisitorExpiryJob implements Job {
  readonly name = 'visitors';
  readonly on = 'leader';
  readonly #quietMs: number;
  readonly #parts: ExpiryParts;

  constructor(quietMs: number, parts: ExpiryParts) {
    this.#quietMs = quietMs;
    this.#parts = parts;
  }

  async run(scope: PartitionScope): Promise<void> {
    const { logger } = this.#parts;
    const intervalMs = Math.min(this.#quietMs / SWEEPS_PER_QUIET_TIME, SWEEP_INTERVAL_MS_MAX);
    const settlingMs = Math.min(intervalMs, SETTLING_MS_MAX);
    for (;;) {
      const settledIndex = scope.appliedIndex;
      await scope.sleep(settlingMs);
      const visitors = await this.#sweep(scope, settledIndex);
      if (visitors > 0) logger.info({ partition: scope.partition, visitors }, 'quiet visitors removed');
      await scope.sleep(intervalMs - settlingMs);
    }
  }

  /** Returns the number of removed visitors. */
  async #sweep(scope: PartitionScope, settledIndex: number): Promise<number> {
    let count = 0;
    const found: Expired[] = [];
    for await (const rows of scope.pages(scope.keys.all('customer'), PAGE_ROWS)) {
      for (const { key, value } of rows) {
        const { space, customerId } = parseCustomerKey(key)!;
        const address = customerAddress(space, customerId, hashOf(key));
        const customer = decodeCustomerRecord(value);
        const claimHead = headOf(customer, claim.type);
        const expired = await (claimHead === undefined
          ? this.#expiredVisitor(scope, address, customer, settledIndex)
          : this.#expiredClaim(scope, address, claimHead));
        if (expired !== undefined) found.push(expired);
      }
      if (found.length >= EXPIRED_MAX) count += await this.#removeAll(scope, found.splice(0));
      if (rows.length === PAGE_ROWS) await scope.sleep(PAGE_PAUSE_MS);
    }
    return count + (await this.#removeAll(scope, found));
  }

  /** Returns the number of removed visitors. */
  async #removeAll(scope: PartitionScope, found: readonly Expired[]): Promise<number> {
    let count = 0;
    for (let at = 0; at < found.length; at += REMOVALS_AT_ONCE) {
      const removals = found.slice(at, at + REMOVALS_AT_ONCE).map(async (expired) => {
        const { deviceId } = expired;
        // Ask again, because a device can come back, as by `restore --customer`, without a change of its claim.
        if (deviceId !== undefined && !(await scope.wait(this.#isRemoved(scope, deviceId)))) return;
        if ((await remove(scope, this.#parts.local, expired)) && deviceId === undefined) count++;
      });
      await Promise.all(removals);
    }
    return count;
  }

  async #expiredVisitor(
    scope: PartitionScope,
    address: CustomerAddress,
    customer: CustomerRecord,
    settledIndex: number,
  ): Promise<Expired | undefined> {
    const streams = visitorStreamsOf(customer);
    if (!streams?.every((head) => this.#isQuiet(scope, head))) return undefined;
    const head = headOf(customer, identity.type)!;
    if (head.lastRevision - head.firstRevision >= IDENTITY_EVENTS_MAX) return undefined;
    if (!isVisitorIdentity(await eventsOf(scope, address, head))) return undefined;
    let latest: Commit | undefined;
    for (const stream of streams) {
      const [last] = await scope.page(commitsOf(scope, address, stream), { reverse: true, limit: 1 });
      const commit = last && decodeCommit(last.value);
      if (commit === undefined || commit.index > settledIndex) return undefined;
      if (latest === undefined || commit.recordedAtMs > latest.recordedAtMs) latest = commit;
    }
    if (await this.#isFromExport(scope, address, latest!)) {
      await scope.wait(this.#postpone(scope, address, head));
      return undefined;
    }
    return { address, what: { isOfCustomer: true, expectedStreams: customer.streams } };
  }

  /** An export's events come without the digest of their request. If that follows, the customer is complete. */
  async #isFromExport(
    scope: PartitionScope,
    { space, customerId, hash }: CustomerAddress,
    { appendId }: Commit,
  ): Promise<boolean> {
    const key = scope.keys.appendId(hash, customerDigest(this.#parts.digest, space, customerId), appendId);
    const row = await withRows(scope, () => scope.get(key));
    return row !== undefined && decodeAppendRecord(row).requestDigest.length === 0;
  }

  /** Restarts the quiet time. An export's events keep their old times, and its import may have broken off before a link. */
  async #postpone(
    { clock, signal }: PartitionScope,
    { customerId }: CustomerAddress,
    head: StreamHead,
  ): Promise<void> {
    const context = { principal: '', deadlineMs: clock.monotonicMs() + PROPOSAL_TIMEOUT_MS, signal };
    const events = [{ type: 'expiry-postponed', data: {} }] as const;
    const expected = unchanged({ revision: head.lastRevision });
    await this.#parts.streams.append(customerId, identity, { events, expected }, context);
  }

  /** A claim expires with its device. Until it is removed it has no holder, so a device that returns replaces it. */
  async #expiredClaim(
    scope: PartitionScope,
    address: CustomerAddress,
    head: StreamHead,
  ): Promise<Expired | undefined> {
    if (!this.#isQuiet(scope, head)) return undefined;
    const [claimed] = await eventsOf(scope, address, head);
    const deviceId = claimed && deviceOfClaim(claimed);
    if (deviceId === undefined || !(await scope.wait(this.#isRemoved(scope, deviceId)))) return undefined;
    return { address, what: { aggregateType: claim.type, expectedRevision: head.lastRevision }, deviceId };
  }

  async #isRemoved({ clock, signal }: PartitionScope, customerId: string): Promise<boolean> {
    const context = { principal: '', deadlineMs: clock.monotonicMs() + LOOKUP_MS_MAX, signal };
    try {
      return (await this.#parts.streams.lookUp(customerId, identity.type, context)).status === 'removed';
    } catch {
      // Another partition's failure must not end this sweep. The next one asks again.
      return false;
    }
  }

  #isQuiet({ clock }: PartitionScope, { lastRecordedAtMs }: StreamHead): boolean {
    return lastRecordedAtMs + this.#quietMs <= clock.nowMs();
  }
}

function commitsOf({ keys }: PartitionScope, address: CustomerAddress, head: StreamHead) {
  return keys.commits(address, head.aggregateType, head.firstRevision, head.lastRevision + 1);
}

async function eventsOf(
  scope: PartitionScope,
  address: CustomerAddress,
  head: StreamHead,
): Promise<StoredEvent[]> {
  const rows = await scope.page(commitsOf(scope, address, head), { limit: IDENTITY_EVENTS_MAX });
  return rows.flatMap(({ value }) => decodeCommit(value).events);
}

/** Returns false if the customer has changed, or has left with a split. */
async function remove(
  scope: PartitionScope,
  local: ExpiryParts['local'],
  { address, what }: Expired,
): Promise<boolean> {
  const { space, customerId } = address;
  const { clock } = scope;
  const entry: RemoveEntry = {
    kind: 'remove',
    space,
    customerId,
    stampedAtMs: clock.nowMs(),
    actor: EXPIRY_ACTOR,
    aggregateType: undefined,
    expectedRevision: undefined,
    isOfCustomer: false,
    ...what,
  };
  const deadlineMs = clock.monotonicMs() + PROPOSAL_TIMEOUT_MS;
  const removals = local.ofCustomer(customerId)?.removals;
  if (removals === undefined) return false;
  const outcome = await scope.wait(
    removals.run(entry, deadlineMs, (complete) => scope.propose(complete, deadlineMs)),
  );
  return outcome.kind === 'removed';
}
