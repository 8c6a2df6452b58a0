import type { ClockReport } from '../../core/raft/frame.js';

/** A reading that took longer is dropped, so none is wrong by more than half of this time. */
const ROUND_TRIP_MS_MAX = 2000;

/**
 * Reads the clock of one other voter. As in NTP (RFC 5905, section 8), each report echoes the last one from the other
 * side. The echo shows how long the report has been under way, so a late one is dropped and never looks like a slow clock.
 *
 * Times are those of this machine's wall clock. After a step of that clock, the owner begins a new exchange.
 */
export class ClockExchange {
  readonly #beganAtMs: number;
  #received: { readonly wallMs: number; readonly atMs: number } | undefined;
  #reading: { readonly offsetMs: number; readonly atMs: number } | undefined;
  /** The voter lacks a reading of this node's clock, and waits for a report. */
  isAsking = false;

  constructor(nowMs: number) {
    this.#beganAtMs = nowMs;
  }

  get receivedAtMs(): number {
    return this.#received?.atMs ?? this.#beganAtMs;
  }

  /** How far the voter's clock is ahead of this one. Undefined without a reading since `sinceMs`. */
  offsetMsSince(sinceMs: number): number | undefined {
    return this.#reading !== undefined && this.#reading.atMs >= sinceMs ? this.#reading.offsetMs : undefined;
  }

  report(nowMs: number, isAsking: boolean): ClockReport {
    const received = this.#received;
    this.isAsking = false;
    return {
      wallMs: nowMs,
      echoedWallMs: received?.wallMs ?? 0,
      heldMs: received === undefined ? 0 : Math.max(0, nowMs - received.atMs),
      isAsking,
    };
  }

  receive(nowMs: number, report: ClockReport): void {
    this.#received = { wallMs: report.wallMs, atMs: nowMs };
    this.isAsking ||= report.isAsking;
    if (report.echoedWallMs !== 0) this.read(report.echoedWallMs, report.wallMs, nowMs, report.heldMs);
  }

  /** Records that the voter's clock showed `wallMs` between the two times, and after it had waited for `heldMs`. */
  read(askedAtMs: number, wallMs: number, nowMs: number, heldMs = 0): void {
    // A question from before a restart or a step was timed by another clock.
    if (askedAtMs < this.#beganAtMs) return;
    const roundTripMs = nowMs - askedAtMs - heldMs;
    if (Math.abs(roundTripMs) > ROUND_TRIP_MS_MAX) return;
    this.#reading = { offsetMs: Math.round(wallMs + roundTripMs / 2 - nowMs), atMs: nowMs };
  }
}
