import { Metadata } from '@grpc/grpc-js';
import { afterEach, expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { watchCall } from '../../../src/server/grpc/call-context.js';

afterEach(() => {
  vi.restoreAllMocks();
});

it('lets every item of a batch listen for the end of its call without a warning', () => {
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const call = { cancelled: false, getDeadline: () => Number.POSITIVE_INFINITY, on: () => undefined };
  const { context } = watchCall(
    { ...call, metadata: new Metadata(), getAuthContext: () => ({}) },
    'shop',
    systemClock,
  );
  for (let item = 0; item < 100; item++) context.signal.addEventListener('abort', () => item);
  expect(warnings).not.toHaveBeenCalled();
});
