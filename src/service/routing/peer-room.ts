import type { AnswerRoom } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';

/** @limit node Large states and values being read for lookups forwarded by other nodes. `RESOURCE_EXHAUSTED`. */
const FORWARDED_BYTES_MAX = 16 * 1024 * 1024;
const LARGE_BYTES_MIN = 16 * 1024;
const RETRY_MS = 50;

/** Bounds the answers to forwarded lookups until the link, which has a bound of its own, has taken them. */
export class PeerRoom implements AnswerRoom {
  private readonly defer: (task: () => void) => void;
  private claimedBytes = 0;

  constructor(defer: (task: () => void) => void) {
    this.defer = defer;
  }

  check(): void {
    if (this.claimedBytes < FORWARDED_BYTES_MAX) return;
    const message = `the owner reads at most ${FORWARDED_BYTES_MAX} bytes at once for other nodes; try again in ${RETRY_MS} ms`;
    throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: RETRY_MS });
  }

  claim(sizeBytes: number): void {
    if (sizeBytes < LARGE_BYTES_MIN) return;
    this.check();
    if (this.claimedBytes === 0)
      this.defer(() => {
        this.claimedBytes = 0;
      });
    this.claimedBytes += sizeBytes;
  }
}
