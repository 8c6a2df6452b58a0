import { createHmac } from 'node:crypto';
import type { CallContext } from '../../core/customer-store.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import type { Identifier } from '../../core/shop/people.js';
import { type Clock, within } from '../../ports/clock.js';
import type { Random } from '../../ports/random.js';
import { InnerContext, type ReadCopies, type ReservedStreams, unchanged } from '../base/reserved-streams.js';
import { digestKeys } from './aggregates.js';

const KEYS_ID = `${HIDDEN_ID_PREFIX}digest-keys`;
/** How long a node caches the digest keys. Existing keys never change, but an import can add one. */
const REFRESH_MS = 1000;
const REFRESH_TIMEOUT_MS = 250;
/** 128 bits in base 64. */
const DIGEST_LENGTH = 22;

/** Names the hidden customer of an identifier by a keyed digest, so that no address is in a key or outlives a removal. */
export class HiddenIds {
  private readonly streams: ReservedStreams;
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly readCopies: ReadCopies | undefined;
  private keys: readonly string[] = [];
  private refreshAtMs = 0;
  private refreshing: Promise<void> | undefined;

  constructor(streams: ReservedStreams, clock: Clock, random: Random, readCopies?: ReadCopies) {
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

  get keyCount(): number {
    return this.keys.length;
  }

  /**
   * Returns the ids of the identifier's hidden customers, one for each digest key. New claims and restrictions go to
   * the first.
   */
  of({ kind, value }: Identifier): string[] {
    return this.keys.map((key) => {
      const digest = createHmac('sha256', key).update(`${kind}\0${value}`).digest('base64url');
      return `${HIDDEN_ID_PREFIX}id/${digest.slice(0, DIGEST_LENGTH)}`;
    });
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
    this.keys = found.state.keys;
    this.refreshAtMs = this.clock.monotonicMs() + REFRESH_MS;
  }
}
