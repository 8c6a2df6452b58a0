/**
 * Finds the application's OpenTelemetry SDK without loading a package. All copies of `@opentelemetry/api` 1.x share one
 * global registry, and the client reads it too. A copy of its own would ignore an SDK that an older copy has
 * registered. An optional import would also trouble bundlers.
 *
 * The registry and two context keys are how OpenTelemetry's packages share state, but they are not its public API. A
 * test with the real SDK guards the registry and the active span's key. Version 2 of the API will need a change here.
 */
import type { Context, ContextManager, Tracer, TracerProvider } from '@opentelemetry/api';
import { reasonOf } from '../check-arguments.js';

const REGISTRY = Symbol.for('opentelemetry.js.api.1');
const ACTIVE_SPAN = Symbol.for('OpenTelemetry Context Key SPAN');
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

const globals = globalThis as { [REGISTRY]?: { trace?: TracerProvider; context?: ContextManager } };

let hasWarned = false;

/** The SDK lets the errors of samplers and span processors through. They must not make a stored write look failed. */
export function trySdk<Result>(use: () => Result): Result | undefined {
  try {
    return use();
  } catch (thrown) {
    if (!hasWarned)
      process.emitWarning(`spans are lost, because the OpenTelemetry SDK has failed: ${reasonOf(thrown)}`, {
        code: 'RINGFOLD_TRACING_FAILED',
      });
    hasWarned = true;
    return undefined;
  }
}

/** Returns undefined while no SDK is registered. */
export function registeredTracer(): Tracer | undefined {
  return globals[REGISTRY]?.trace?.getTracer('ringfold');
}

export function activeContext(): Context | undefined {
  return globals[REGISTRY]?.context?.active();
}

/** Starts work that outlives its caller, so that its spans do not join the caller's trace. */
export function outsideTrace<Result>(start: () => Result): Result {
  return inContext((active) => active.deleteValue(ACTIVE_SPAN), start);
}

/**
 * Hides work from the instrumentations of gRPC and sockets. They would attach a shared stream to its first caller's
 * trace, and record error messages, which may name a customer.
 */
export function withoutSpans<Result>(start: () => Result): Result {
  return inContext((active) => active.setValue(SUPPRESS_TRACING, true), start);
}

function inContext<Result>(change: (active: Context) => Context, start: () => Result): Result {
  const contexts = globals[REGISTRY]?.context;
  return contexts === undefined ? start() : contexts.with(change(contexts.active()), start);
}
