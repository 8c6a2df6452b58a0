import { isWriteKey, writeKeyPrefix } from '../../core/access/write-key-text.js';
import type { CallContext } from '../../core/customer-store.js';
import { invalidArgument, RingfoldError } from '../../core/errors.js';
import {
  type KeySite,
  type SiteAcceptance,
  sitesAfterAcceptance,
  sitesAfterDelivery,
} from '../../core/shop/webhook-sites.js';
import {
  type MessageNotice,
  type MessageWarning,
  type NewWriteKey,
  type RejectedMessage,
  type RejectionReason,
  WRITE_KEYS_STREAM,
  type WriteKey,
  type WriteKeyAdmin,
} from '../../core/shop/write-keys.js';
import { hexText, NO_BYTES, utf8Bytes } from '../../lib/binary/bytes.js';
import { byName } from '../../lib/collections/by-name.js';
import { shorten } from '../../lib/text/shorten.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import { type Change, NO_CHANGE } from '../base/optimistic-updates.js';
import { InnerContext, type ReadCopies, type Revised } from '../base/reserved-streams.js';
import type { NodePeople } from '../people/node-people.js';
import { DeliveryCounts } from './delivery-counts.js';
import { ModelFaults } from './model-faults.js';
import { RecentNotices } from './recent-notices.js';
import { TRACKING_LIMITS } from './tracking-limits.js';
import { checkHasSites, checkOwnVariable, checkWebhookKey } from './webhook-key.js';
import { WEBHOOK_LIMITS } from './webhook-limits.js';
import { type StoredKey, type WriteKeysState, writeKeysAggregate } from './write-keys-aggregate.js';

const NAME = /^[a-z0-9][\w.-]{0,63}$/i;
const READ_MS_MAX = 2000;

export interface WriteKeysOptions {
  readonly readCopies: ReadCopies;
  readonly people: Pick<NodePeople, 'services' | 'wasRemoved'>;
  readonly clock: Clock;
  readonly digest: Digest;
}

/** Undefined for a key that is wrong or revoked. It is a promise only if the keys have to be read first. */
export type FoundKey = StoredKey | undefined | Promise<StoredKey | undefined>;

/**
 * The write keys of the cluster, and this node's copy of them. They are a reserved stream, so backups and both engines
 * have them. They are not accounts, because the first account turns access control on.
 */
export class WriteKeys implements WriteKeyAdmin {
  readonly rejected: RecentNotices<RejectionReason>;
  readonly warnings: RecentNotices<string>;
  readonly faults: ModelFaults;
  readonly deliveries = new DeliveryCounts();
  readonly #options: WriteKeysOptions;
  #byDigest = new Map<string, StoredKey>();
  /** The revision of `#byDigest`. */
  #revision = -1;
  /** False while the keys' partition has no owner, so that a key may be missing. */
  #isConfirmed = false;
  /** When the read of `#byDigest` began. */
  #readAtMs = Number.NEGATIVE_INFINITY;
  #lastRead: Promise<unknown> = Promise.resolve();
  #nextRead: Promise<void> | undefined;

  constructor(options: WriteKeysOptions) {
    this.#options = options;
    this.rejected = new RecentNotices(options.clock);
    this.warnings = new RecentNotices(options.clock);
    this.faults = new ModelFaults(options.clock);
  }

  /** Finds the write key that a request has sent. Rejects if the keys cannot be read. */
  find(text: string): FoundKey {
    if (!isWriteKey(text, false) && !isWriteKey(text, true)) return undefined;
    // A digest for each request is the price of keeping no server's key in memory.
    return this.findAgain({ digest: this.#digestOf(text) });
  }

  /** As `find`, for a key that may have been revoked since it was found. */
  findAgain({ digest }: Pick<StoredKey, 'digest'>): FoundKey {
    return this.#lookUp(() => this.#byDigest.get(digest));
  }

  /**
   * Checks a key again after its call has waited. A webhook key that was created anew has the same digest, but its
   * secret may have changed, so it counts as another key.
   * @throws UNAUTHENTICATED, or UNAVAILABLE if the keys cannot be read
   */
  async checkNotRevoked(key: StoredKey): Promise<void> {
    if ((await this.findAgain(key))?.createdAtMs !== key.createdAtMs)
      throw new RingfoldError('UNAUTHENTICATED', 'the write key was revoked while the request waited');
  }

  /** Returns undefined unless a webhook key has that name. @throws if the keys cannot be read */
  async findWebhook(name: string): Promise<StoredKey | undefined> {
    if (!NAME.test(name)) return undefined;
    const key = await this.#lookUp(() => this.#named(name));
    return key?.webhook && key;
  }

  #named(name: string): StoredKey | undefined {
    return [...this.#byDigest.values()].find((key) => key.name === name);
  }

  #lookUp(known: () => StoredKey | undefined): FoundKey {
    const isFresh = this.#options.clock.monotonicMs() - this.#readAtMs < TRACKING_LIMITS.keyAgeMsMax;
    // An unknown key may have just been created through another node.
    return (isFresh ? known() : undefined) ?? this.#lookUpAfterRead(known);
  }

  async #lookUpAfterRead(known: () => StoredKey | undefined): Promise<StoredKey | undefined> {
    await this.#refresh();
    const key = known();
    if (key === undefined && !this.#isConfirmed) throw unreadable();
    return key;
  }

  async createWriteKey(request: NewWriteKey, context: CallContext): Promise<WriteKey> {
    this.#checkNew(request);
    const { name, isBrowser, key, webhook, dropsCrawlers, isHistory } = request;
    const { browserRateDefault, serverRateDefault, keysMax } = TRACKING_LIMITS;
    const rate = request.rate || (isBrowser ? browserRateDefault : serverRateDefault);
    const digest = webhook
      ? `webhook:${this.#digestOf(JSON.stringify([name, rate, webhook.vendor, webhook.shop, webhook.mapping]))}`
      : this.#digestOf(key);
    // Create the digest key for identifiers now. Otherwise the first message would create it, and depend on its
    // partition.
    await this.#options.people.services.hiddenIds.loadOrCreate(new InnerContext(context));
    const { shownKey } = await this.#update(context, ({ keys }): Change & { shownKey: WriteKey } => {
      const other = keys.find((one) => one.name === name || one.digest === digest);
      if (other?.name === name && other.digest === digest) return { ...NO_CHANGE, shownKey: shown(other) };
      if (other !== undefined)
        throw invalidArgument(`the write key '${other.name}' exists; choose another name, or revoke it`);
      if (keys.length >= keysMax)
        throw invalidArgument(`a cluster has at most ${keysMax} write keys; revoke one first`);
      if (webhook) checkOwnVariable(name, keys);
      const created = {
        name,
        isBrowser,
        key: isBrowser ? key : '',
        rate,
        ...(webhook && { webhook }),
        ...(dropsCrawlers && { dropsCrawlers }),
        ...(isHistory && { isHistory }),
      };
      const createdAtMs = this.#options.clock.nowMs();
      return {
        ...changeOf('created', { ...created, digest }, createdAtMs),
        shownKey: { ...created, createdAtMs },
      };
    });
    return shownKey;
  }

  async listWriteKeys(_: object, context: CallContext): Promise<readonly WriteKey[]> {
    const { keys } = (await this.#read(context)).state;
    return keys
      .map((key) => ({ ...shown(key), ...(key.webhook && { deliveries: this.deliveries.of(key) }) }))
      .sort(byName);
  }

  async revokeWriteKey({ name }: { name: string }, context: CallContext): Promise<{ isChanged: boolean }> {
    const change = await this.#update(context, ({ keys }) =>
      keys.some((key) => key.name === name)
        ? changeOf('revoked', { name }, this.#options.clock.nowMs())
        : NO_CHANGE,
    );
    if (change === NO_CHANGE) return { isChanged: false };
    this.#readAtMs = Number.NEGATIVE_INFINITY;
    return { isChanged: true };
  }

  async acceptWebhookSites(request: SiteAcceptance, context: CallContext): Promise<WriteKey> {
    const changed = await this.#changeSites(request.name, context, (key, former) => {
      checkHasSites(key);
      return sitesAfterAcceptance(key.knownSites ?? former, request);
    });
    return shown(changed);
  }

  /**
   * Records the site of a webhook, unless the key has other sites. Returns the key's sites, or undefined if the keys'
   * owner does not answer.
   */
  async learnSite({ name, digest }: StoredKey, header: string): Promise<readonly KeySite[] | undefined> {
    if (!this.#isConfirmed) return undefined;
    const { clock } = this.#options;
    const { siteLearningMsMax } = WEBHOOK_LIMITS;
    const context = { principal: `write-key:${name}`, deadlineMs: clock.monotonicMs() + siteLearningMsMax };
    const learning = this.#changeSites(name, context, (key, former) => {
      if (key.digest !== digest) throw unknownKey(name);
      return sitesAfterDelivery(key.knownSites ?? [], header, former);
    });
    return (await within(clock, siteLearningMsMax, learning).catch(() => undefined))?.knownSites;
  }

  async #changeSites(
    name: string,
    context: CallContext,
    sitesOf: (key: StoredKey, former: readonly KeySite[]) => readonly KeySite[],
  ): Promise<StoredKey> {
    const { changed, isSame } = await this.#update(context, ({ keys, revoked }) => {
      const key = keys.find((one) => one.name === name);
      if (key === undefined) throw unknownKey(name);
      const sites = sitesOf(key, revoked?.find((one) => one.name === name)?.sites ?? []);
      const isSame = JSON.stringify(sites) === JSON.stringify(key.knownSites);
      const change = isSame
        ? NO_CHANGE
        : changeOf('sites-changed', { name, sites }, this.#options.clock.nowMs());
      return { ...change, isSame, changed: { ...key, knownSites: sites } };
    });
    if (!isSame) this.#readAtMs = Number.NEGATIVE_INFINITY;
    return changed;
  }

  listRejectedMessages(
    { name }: { name: string },
    context: CallContext,
  ): Promise<readonly RejectedMessage[]> {
    return this.#noticesOf(name, this.rejected, context);
  }

  listMessageWarnings({ name }: { name: string }, context: CallContext): Promise<readonly MessageWarning[]> {
    return this.#noticesOf(name, this.warnings, context);
  }

  async #noticesOf<Reason extends string>(
    name: string,
    notices: RecentNotices<Reason>,
    context: CallContext,
  ): Promise<MessageNotice<Reason>[]> {
    await this.#refresh();
    const key = this.#named(name);
    if (key === undefined) throw this.#isConfirmed ? unknownKey(name) : unreadable();
    return await notices.of(key.digest, (one) => this.#options.people.wasRemoved(one, context));
  }

  /** Waits for a read that begins after this call. Callers share reads, so a flood of wrong keys causes one at a time. */
  #refresh(): Promise<void> {
    if (this.#nextRead !== undefined) return this.#nextRead;
    const { clock, readCopies } = this.#options;
    const next = this.#lastRead.then(async () => {
      this.#nextRead = undefined;
      const atMs = clock.monotonicMs();
      const confirmed = await this.#readFromOwner();
      // If the owner does not answer, read a replica, so that other partitions go on taking messages. Nobody can revoke
      // a key without the owner.
      const read = confirmed ?? (await readCopies(WRITE_KEYS_STREAM.customerId, writeKeysAggregate));
      this.#isConfirmed = confirmed !== undefined;
      if (read !== undefined && (this.#isConfirmed || read.revision > this.#revision)) {
        this.#byDigest = new Map(read.state.keys.map((key) => [key.digest, key]));
        this.#revision = read.revision;
      }
      this.#readAtMs = this.#isConfirmed ? atMs : clock.monotonicMs();
      this.rejected.prune(this.#byDigest);
      this.warnings.prune(this.#byDigest);
      this.deliveries.retain(this.#byDigest);
      this.faults.retain(this.#byDigest);
    });
    this.#nextRead = next;
    this.#lastRead = next.catch(() => undefined);
    return next;
  }

  /** Returns undefined if the owner does not answer. */
  async #readFromOwner(): Promise<Revised<WriteKeysState> | undefined> {
    const { clock } = this.#options;
    const reading = this.#read({ principal: '', deadlineMs: clock.monotonicMs() + READ_MS_MAX });
    return await within(clock, READ_MS_MAX, reading).catch(() => undefined);
  }

  async #read(context: CallContext): Promise<Revised<WriteKeysState>> {
    const found = await this.#options.people.services.streams.get(
      WRITE_KEYS_STREAM.customerId,
      writeKeysAggregate,
      context,
    );
    return found ?? { state: { keys: [] }, revision: -1 };
  }

  async #update<Decision extends Change>(
    context: CallContext,
    decide: (state: WriteKeysState) => Decision,
  ): Promise<Decision> {
    const { customerId, aggregateType } = WRITE_KEYS_STREAM;
    const wanted = {
      aggregateTypes: [aggregateType],
      read: async (reading: CallContext) => (await this.#read(reading)).state,
    };
    const { updates } = this.#options.people.services;
    return (await updates.update(customerId, wanted, decide, new InnerContext(context))).decision;
  }

  #checkNew(request: NewWriteKey): void {
    const { name, isBrowser, key, rate, webhook } = request;
    if (!NAME.test(name))
      throw invalidArgument(
        "a write key's name has 1 to 64 letters, digits, dots, dashes and underscores, and begins with a letter or digit",
      );
    if (webhook) checkWebhookKey(request, webhook);
    else if (!isWriteKey(key, isBrowser))
      throw invalidArgument(`the key must be ${writeKeyPrefix(isBrowser)} and 32 random bytes in base64url`);
    if (!Number.isInteger(rate) || rate < 0 || rate > TRACKING_LIMITS.rateMax)
      throw invalidArgument(
        `the rate must be a whole number of messages per second, up to ${TRACKING_LIMITS.rateMax}`,
      );
    if (request.isHistory && isBrowser)
      throw invalidArgument("a browser's key cannot load history; leave out --browser (`isBrowser`)");
    if (request.dropsCrawlers && !isBrowser)
      throw invalidArgument("only a browser's key can drop crawlers; add --browser (`isBrowser`)");
  }

  /** A key is fully random, so it needs neither a salt nor a slow hash. */
  #digestOf(key: string): string {
    return hexText(this.#options.digest(utf8Bytes(key)));
  }
}

function changeOf(type: 'created' | 'revoked' | 'sites-changed', data: object, occurredAtMs: number): Change {
  const events = [{ type, data: utf8Bytes(JSON.stringify(data)), metadata: NO_BYTES, occurredAtMs }];
  return { streams: [{ aggregateType: WRITE_KEYS_STREAM.aggregateType, events }] };
}

function shown({ digest: _, knownSites, ...key }: StoredKey): WriteKey {
  return { ...key, ...(knownSites && { sites: knownSites.map(({ address }) => address) }) };
}

function unknownKey(name: string): RingfoldError {
  return invalidArgument(`there is no write key '${shorten(name, 64)}'`);
}

function unreadable(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the write keys cannot be read now; try again');
}
