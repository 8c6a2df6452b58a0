import { expect, it } from 'vitest';
import { isRenewalLate } from '../../../src/lib/network/certificate-status.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

it.each([
  [365 * DAY_MS, 15 * DAY_MS, false],
  [365 * DAY_MS, 13 * DAY_MS, true],
  [6 * DAY_MS, 2 * DAY_MS, false],
  [6 * DAY_MS, DAY_MS, true],
  [HOUR_MS, HOUR_MS / 3, false],
  [HOUR_MS, HOUR_MS / 6, true],
])(
  'the renewal of a certificate of %i ms, with %i ms left, is late: %s',
  (lifetimeMs, remainingMs, isLate) => {
    expect(isRenewalLate({ option: '--tls-cert', expiresAtMs: 0, lifetimeMs, remainingMs })).toBe(isLate);
  },
);
