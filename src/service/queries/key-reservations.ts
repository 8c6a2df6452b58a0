/**
 * Lets a unique index refuse a taken key (docs/internals/decisions/0107-unique-keys-are-reserved-in-memory.md).
 *
 * A customer's owner first reserves a write's new keys in its memory. Then it asks every partition's owner who has
 * reserved them, or has them. So of two racing writes, at least one sees the other. The lower customer id wins:
 *
 * - A write that meets a lower id gives up all its keys, and reserves them again after that reservation has ended.
 * - A write that meets only higher ids keeps its keys, and waits for these reservations to end. It need not wait for
 *   later ones, because those see its own.
 *
 * A reservation lasts until the log has answered its entry, which is offered only in the reservation's tenure
 * (`partition/unique/key-checks.ts`). The next owner decides all earlier entries before it answers a search.
 */

import { RingfoldError } from '../../core/errors.js';
import { keysUnknown, keyTaken } from '../../core/model/key-errors.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import { NOT_DONE } from '../../core/write-outcome.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import { ChurningMap } from '../../lib/collections/churning-map.js';
import type { KeyClaim, KeyReserver } from '../../partition/unique/key-checks.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import { type Cancel, type Clock, sleep } from '../../ports/clock.js';
import { RETRY_WHEN_FULL_MS } from '../../ports/partition-log.js';
import { HolderSearches, type HolderSearchesOptions, nameOf } from './holder-searches.js';

/** New keys of unique indexes that a node's writes may wait for or hold. Past this limit, a write fails as retryable. */
const CLAIMED_KEYS_MAX = 16_384;
/**
 * It covers a routine failover.
 * @limit write Time after which a write with a new key of a unique index stops asking the partitions. It fails with `UNAVAILABLE`, and the clients try again.
 */
const WAIT_MS_MAX = 3000;
/** The wait ends before the deadline, so that the caller learns its cause. */
const DEADLINE_SHARE_MAX = 0.8;
/** The pause between a write's searches doubles up to this bound. */
const PAUSE_MS_MAX = 64;

export class KeyReservations implements KeyReserver {
  readonly #clock: Clock;
  readonly #searches: HolderSearches;
  /** The customer of each reserved key, of any version. Writes on one node take a key in turn, so an answer names one at most. */
  readonly #reservers = new ChurningMap<string, string>();
  #claimedKeyCount = 0;

  constructor(options: HolderSearchesOptions) {
    this.#clock = options.clock;
    this.#searches = new HolderSearches(options, (index, key) =>
      this.#reservers.get(idOf(index, latin1Text(key))),
    );
  }

  async reserve(claim: KeyClaim): Promise<Cancel> {
    const { customerId, newKeys } = claim;
    const ids = newKeys.flatMap(({ index, keys }) => keys.map(({ key }) => idOf(index, key)));
    // A lone write may pass the bound, or it could never be stored.
    if (this.#claimedKeyCount > 0 && this.#claimedKeyCount + ids.length > CLAIMED_KEYS_MAX)
      throw tooManyClaims();
    this.#claimedKeyCount += ids.length;
    let isHeld = false;
    /** The rivals whose reservations must end. Undefined until a search has followed the reservation. */
    let awaited: string[] | undefined = [];
    const giveUp = () => {
      if (isHeld) for (const id of ids) this.#reservers.delete(id);
      isHeld = false;
    };
    const release = () => {
      giveUp();
      this.#claimedKeyCount -= ids.length;
    };
    try {
      await this.#repeat(claim, async () => {
        if (!isHeld && awaited?.length === 0 && !ids.some((id) => this.#reservers.has(id))) {
          for (const id of ids) this.#reservers.set(id, customerId);
          [isHeld, awaited] = [true, undefined];
        }
        const rivals = await this.#rivalsOf(claim);
        const lower = awaited === undefined ? rivals.filter((rival) => rival < customerId) : [];
        if (lower.length > 0) giveUp();
        awaited = lower.length > 0 ? lower : (awaited?.filter((rival) => rivals.includes(rival)) ?? rivals);
        return isHeld && awaited.length === 0;
      });
      return release;
    } catch (thrown) {
      release();
      throw thrown;
    }
  }

  checkFree(claim: KeyClaim): Promise<void> {
    return this.#repeat(claim, () => this.#rivalsOf(claim).then(() => true));
  }

  /** Repeats the attempt until it returns true, also after a temporary failure. */
  async #repeat(
    { newKeys, context, sinceMs, check }: KeyClaim,
    attempt: () => Promise<boolean>,
  ): Promise<void> {
    const startMs = sinceMs ?? this.#clock.monotonicMs();
    const untilMs = startMs + Math.min(WAIT_MS_MAX, (context.deadlineMs - startMs) * DEADLINE_SHARE_MAX);
    for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      check?.();
      checkStillWanted(context, this.#clock);
      let failure: RingfoldError | undefined;
      try {
        if (await attempt()) return;
      } catch (thrown) {
        failure = RingfoldError.from(thrown);
        if (!failure.retryable) throw failure;
      }
      if (this.#clock.monotonicMs() + pauseMs >= untilMs)
        throw failure ?? undecided(newKeys[0]!.index, 'another write has reserved a key');
      await sleep(this.#clock, pauseMs);
    }
  }

  /** The other customers who have reserved one of the keys. @throws KEY_TAKEN, FOLD_FAILED, UNAVAILABLE */
  async #rivalsOf({ customerId, newKeys }: KeyClaim): Promise<string[]> {
    const answers = await Promise.allSettled(newKeys.map((asked) => this.#searches.search(asked)));
    const rivals: string[] = [];
    for (const [at, { index, keys }] of newKeys.entries()) {
      const answer = answers[at]!;
      if (answer.status === 'rejected') throw searchFailure(index, answer.reason);
      for (const wanted of keys) {
        const others = answer.value.get(nameOf(wanted))?.filter((one) => one.customerId !== customerId) ?? [];
        const holder = others.find(({ isReserved }) => !isReserved);
        if (holder !== undefined)
          throw keyTaken(index, decodeKey(Buffer.from(wanted.key, 'latin1')).key, holder.customerId);
        for (const other of others) rivals.push(other.customerId);
      }
    }
    return rivals;
  }
}

function idOf(index: string, key: string): string {
  return `${index} ${key}`;
}

/** Another partition's error would mislead the caller: it may name another owner, or a write of unknown outcome. */
function searchFailure(index: string, thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code === 'FOLD_FAILED') return keysUnknown(index, error);
  if (error.code === 'MODEL_OUTDATED')
    return undecided(index, 'the model of another node lacks this version of it');
  return undecided(
    index,
    error.details.isBeingBuilt ? 'the index is being built' : 'a partition does not answer',
  );
}

function undecided(index: string, why: string): RingfoldError {
  const message = `the unique index '${index}' cannot check this write yet, because ${why}; nothing was stored; try again`;
  return new RingfoldError('UNAVAILABLE', message, { details: { index, ...NOT_DONE } });
}

function tooManyClaims(): RingfoldError {
  return new RingfoldError(
    'RESOURCE_EXHAUSTED',
    `writes with ${CLAIMED_KEYS_MAX} new keys of unique indexes may wait on a node; try again in ${RETRY_WHEN_FULL_MS} ms`,
    { retryAfterMs: RETRY_WHEN_FULL_MS },
  );
}
