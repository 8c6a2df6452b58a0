import { createHmac, createSecretKey, type KeyObject } from 'node:crypto';
import type { CallContext } from '../../core/customer-store.js';
import { normalEmail } from '../../core/model/normal-forms.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import type { Identifier } from '../../core/shop/people.js';
import { emailSpellings } from '../../lib/network/email-spellings.js';
import { type Clock, sleep, within } from '../../ports/clock.js';
import type { Random } from '../../ports/random.js';
import { InnerContext, type ReadCopies, type ReservedStreams, unchanged } from '../base/reserved-streams.js';
import { digestKeys } from './aggregates.js';
import { EMAIL } from './identifiers.js';

const KEYS_ID = `${HIDDEN_ID_PREFIX}digest-keys`;
/** How long a node caches the digest keys. Existing keys never change, but an import can add one. */
const REFRESH_MS = 1000;
const REFRESH_TIMEOUT_MS = 250;
/** 128 bits in base 64. */
const DIGEST_LENGTH = 22;

export interface HiddenIdsEnvironment {
  readonly clock: Clock;
  readonly random: Random;
  /** Absent: the keys of the digests can be read only from their owner. */
  readonly readCopies?: ReadCopies;
}

/** Names the hidden customer of an identifier by a keyed digest, so that no address is in a key or outlives a removal. */
export class HiddenIds {
  private readonly streams: ReservedStreams;
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly readCopies: ReadCopies | undefined;
  private keys: readonly KeyObject[] = [];
  private refreshAtMs = 0;
  private refreshing: Promise<void> | undefined;

  constructor(streams: ReservedStreams, { clock, random, readCopies }: HiddenIdsEnvironment) {
    this.readCopies = readCopies;
    this.streams = streams;
    this.clock = clock;
    this.random = random;
  }

  /** Loads the keys that `of` uses. Returns false if the cluster has none, and so has no identifiers. */
  async load(context: CallContext): Promise<boolean> {
    if (this.keys.length === 0) await this.read(context);
    else if (this.clock.monotonicMs() >= this.refreshAtMs) {
      this.refreshing ??= this.refresh();
      await this.refreshing;
    }
    return this.keys.length > 0;
  }

  /** As `load`, and gives the cluster its key if it has none. */
  async loadOrCreate(context: CallContext): Promise<void> {
    if (await this.load(context)) return;
    const key = Buffer.concat([this.random.uuid(), this.random.uuid()]).toString('base64url');
    const events = [{ type: 'key-added', data: { key } }] as const;
    await this.streams.append(KEYS_ID, digestKeys, { events, expected: unchanged(undefined) }, context);
    await this.read(context);
  }

  /** Call it after an import into a customer. If that may have added a key, it waits until no node has the old list. */
  async awaitImportedKey(customerId: string, context: CallContext): Promise<void> {
    if (customerId !== KEYS_ID) return;
    await this.read(context);
    // A node caches nothing while the cluster has no key.
    if (this.keys.length > 1) await sleep(this.clock, REFRESH_MS + REFRESH_TIMEOUT_MS);
  }

  get keyCount(): number {
    return this.keys.length;
  }

  /**
   * Returns the ids of the identifier's hidden customers, one for each digest key. A digest cannot be converted, so an
   * email address has them for each spelling that may be stored. A new claim goes to the first.
   */
  of(identifier: Identifier): string[] {
    const { kind, value } = identifier;
    if (kind !== EMAIL) return this.ofExactly(kind, value);
    const spellings = spellingsOf(identifier);
    if (spellings.length === 1) return this.ofExactly(kind, value);
    const ordered = new Set([value, ...spellings]);
    return [...ordered].flatMap((one) => this.ofExactly(kind, one));
  }

  /** Returns the id of the hidden customer that gets a new restriction. Call it once the cluster has a key. */
  toRestrict({ kind, value }: Identifier): string {
    return this.ofExactly(kind, kind === EMAIL ? normalEmail(value) : value)[0]!;
  }

  /** As `of`, for one spelling. */
  ofExactly(kind: string, value: string): string[] {
    return this.keys.map((key) => {
      const digest = createHmac('sha256', key).update(`${kind}\0${value}`).digest('base64url');
      return `${HIDDEN_ID_PREFIX}id/${digest.slice(0, DIGEST_LENGTH)}`;
    });
  }

  /**
   * Returns the id for a customer that an import creates with this identifier. It is always the same, so that a later
   * import finds the append ids of that customer after its removal. Empty if the cluster has no key.
   */
  importedCustomerId({ kind, value }: Identifier): string {
    if (this.keys.length === 0) return '';
    const digest = createHmac('sha256', this.keys[0]!).update(`\0${kind}\0${value}`).digest('hex');
    return `cus_${digest.slice(0, 32)}`;
  }

  /**
   * Reads the keys again. After a failure the known keys stay in use, so that an outage of their partition does not
   * stop the other partitions.
   */
  private async refresh(): Promise<void> {
    const deadlineMs = this.clock.monotonicMs() + REFRESH_TIMEOUT_MS;
    await within(this.clock, REFRESH_TIMEOUT_MS, this.read({ principal: '', deadlineMs })).catch(
      () => undefined,
    );
    this.refreshAtMs = this.clock.monotonicMs() + REFRESH_MS;
    this.refreshing = undefined;
  }

  private async read(context: CallContext): Promise<void> {
    // Read the keys outside the caller's reading. Otherwise every cached person would depend on the keys' partition.
    const found = await this.streams
      .get(KEYS_ID, digestKeys, new InnerContext(context))
      .catch(async (thrown) => {
        const copy = this.keys.length === 0 ? await this.readCopies?.(KEYS_ID, digestKeys) : undefined;
        if (copy === undefined) throw thrown;
        return copy;
      });
    if (found === undefined) return;
    this.keys = found.state.keys.map((key) => createSecretKey(key, 'utf8'));
    this.refreshAtMs = this.clock.monotonicMs() + REFRESH_MS;
  }
}

/** Returns the spellings under which an email address may be stored, the normal form first. */
export function spellingsOf({ value, spelling = value }: Identifier): string[] {
  return emailSpellings(normalEmail(value), spelling);
}
