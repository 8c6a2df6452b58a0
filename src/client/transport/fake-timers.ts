import { invalidConfiguration } from '../../core/errors.js';

/**
 * Refuses to work while a test has faked `process.nextTick`, as Jest does by default, because gRPC would wait for ever.
 * Other fake timers do no harm: the package imports the real ones (see scripts/bundle.mjs).
 * @throws INVALID_CONFIGURATION
 */
export function checkRealTicks(): void {
  // Jest and Vitest use @sinonjs/fake-timers, which gives each fake its `clock`.
  if (!('clock' in process.nextTick)) return;
  throw invalidConfiguration(
    'fake timers have replaced process.nextTick, which gRPC needs. In Jest, call ' +
      "jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] })",
  );
}
