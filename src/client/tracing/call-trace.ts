/**
 * Puts the application's calls into its traces. A call's bounds carry its `CallTrace` to the transport, which records
 * each request in the open span. The bounds have none while no SDK is registered, or if the call is the client's own,
 * such as a poll. A hit in the near cache has no span, because the span would cost more than the hit. Nodes make no
 * spans, so a trace ends at the client, and the request id leads on to the node's log.
 */
import type { Context, Tracer } from '@opentelemetry/api';
import { type Called, callName } from '../transport/call-origin.js';
import { CallSpan } from './call-span.js';
import { activeContext, registeredTracer } from './open-telemetry.js';

export interface CallTrace {
  readonly tracer: Tracer;
  /** The context in which the application has made the call. */
  readonly parent: Context | undefined;
  /** The open span. A call that fetches pages has one after the other. */
  span: CallSpan | undefined;
}

interface Traceable {
  readonly trace?: CallTrace;
}

export function activeTrace(): CallTrace | undefined {
  const tracer = registeredTracer();
  return tracer && { tracer, parent: activeContext(), span: undefined };
}

/** Runs a call in a span. A step of a call that has a span already gets none of its own. */
export function traced<Result>(
  called: Called,
  { trace }: Traceable,
  run: () => Promise<Result>,
  itemCount?: number,
): Promise<Result> {
  if (trace === undefined || trace.span !== undefined) return run();
  return runInSpan(called, trace, run, itemCount);
}

/** Gives a stream a span that lasts as long as its iteration. */
export function tracedStream<Item>(
  called: Called,
  { trace }: Traceable,
  items: AsyncGenerator<Item, void, undefined>,
): AsyncGenerator<Item, void, undefined> {
  return trace === undefined ? items : iterateInSpan(called, trace, items);
}

async function runInSpan<Result>(
  called: Called,
  trace: CallTrace,
  run: () => Promise<Result>,
  itemCount?: number,
): Promise<Result> {
  const span = openSpan(called, trace, itemCount);
  try {
    return await run();
  } catch (thrown) {
    span.fail(thrown);
    throw thrown;
  } finally {
    closeSpan(trace);
  }
}

async function* iterateInSpan<Item>(
  called: Called,
  trace: CallTrace,
  items: AsyncGenerator<Item, void, undefined>,
): AsyncGenerator<Item, void, undefined> {
  const span = openSpan(called, trace);
  try {
    yield* items;
  } catch (thrown) {
    span.fail(thrown);
    throw thrown;
  } finally {
    closeSpan(trace);
  }
}

function openSpan(called: Called, trace: CallTrace, itemCount?: number): CallSpan {
  trace.span = new CallSpan(trace.tracer, trace.parent, callName(called), itemCount);
  return trace.span;
}

function closeSpan(trace: CallTrace): void {
  trace.span?.end();
  trace.span = undefined;
}
