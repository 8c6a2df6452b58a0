import { setTimeout as sleep } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';

/** Up to this much idle time can be made up in a burst. */
const BURST_MS = 100;

/** Limits a transfer to a number of bytes per second. */
export class ByteRate {
  readonly #bytesPerSecond: number;
  #freeAtMs = 0;

  /** @param bytesPerSecond Infinity: no limit */
  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Resolves when `sizeBytes` more bytes may be sent. @throws CANCELLED */
  async take(sizeBytes: number, signal?: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs - BURST_MS) + (sizeBytes / this.#bytesPerSecond) * 1000;
    const waitMs = this.#freeAtMs - nowMs;
    if (waitMs <= 0) return;
    await sleep(waitMs, undefined, { signal }).catch((cause: unknown) => {
      throw new RingfoldError('CANCELLED', 'stopped while waiting', { cause });
    });
  }
}
