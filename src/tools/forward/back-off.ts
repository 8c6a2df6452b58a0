const FIRST_DELAY_MS = 100;
/** Longest delay of `ringfold forward` between requests to a failing receiver. */
const DELAY_MS_MAX = 60_000;

/**
 * Returns a delay that doubles with each failure. Up to half of it is taken off at random, so that processes do not
 * retry together.
 */
export function backOffMs(failures: number): number {
  return (Math.min(DELAY_MS_MAX, FIRST_DELAY_MS * 2 ** (failures - 1)) * (1 + Math.random())) / 2;
}

/** The permission for one request. */
export interface Permit {
  readonly round: number;
}

/**
 * Decides when requests may start. After a failure all wait, and then one at a time probes the receiver. The pause
 * doubles from 0.1 s to a minute. A failed message also has its own delay, which doubles from a second to a minute.
 */
export class BackOff {
  readonly #stopped: AbortSignal;
  readonly #waiting: ((permit: Permit | undefined) => void)[] = [];
  #failures = 0;
  /** Each pause begins a round, so that requests that fail together count as one failure. */
  #round = 0;
  #untilMs = 0;
  #probe: Permit | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(stopped: AbortSignal) {
    this.#stopped = stopped;
    stopped.addEventListener('abort', () => this.#admit());
  }

  /** Serves callers in order. Each must `release` its permit. @throws the signal's reason once it is stopped */
  async acquire(): Promise<Permit> {
    const permit = await new Promise<Permit | undefined>((resolve) => {
      this.#waiting.push(resolve);
      this.#admit();
    });
    if (permit === undefined) throw this.#stopped.reason;
    return permit;
  }

  /** False if a pause has begun since the permit was given. */
  isValid(permit: Permit): boolean {
    return permit.round === this.#round && !this.#stopped.aborted;
  }

  succeed(permit: Permit): void {
    if (this.isValid(permit)) this.#failures = 0;
  }

  fail(permit: Permit): void {
    if (this.isValid(permit)) this.pause(backOffMs(++this.#failures));
  }

  pause(delayMs: number): void {
    this.#round++;
    this.#failures ||= 1;
    this.#untilMs = Math.max(this.#untilMs, performance.now() + delayMs);
  }

  release(permit: Permit): void {
    if (this.#probe === permit) this.#probe = undefined;
    this.#admit();
  }

  #admit(): void {
    clearTimeout(this.#timer);
    if (this.#stopped.aborted) for (const resolve of this.#waiting.splice(0)) resolve(undefined);
    while (this.#waiting.length > 0 && this.#probe === undefined) {
      const leftMs = this.#untilMs - performance.now();
      if (leftMs > 0) {
        this.#timer = setTimeout(() => this.#admit(), Math.ceil(leftMs));
        return;
      }
      const permit = { round: this.#round };
      if (this.#failures > 0) this.#probe = permit;
      this.#waiting.shift()!(permit);
    }
  }
}
