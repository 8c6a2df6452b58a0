import { CALLS } from '../../src/api/calls.js';
import type { CallContext } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import type { RouteUpdate } from '../../src/core/routes.js';
import { Dispatcher, type Handlers, type Steps } from '../../src/service/dispatch.js';

type AnyHandlers = Record<string, ((request: unknown, context: CallContext) => unknown) | undefined>;

/**
 * A real dispatcher in front of an object that has only some of the handlers. A test may replace them later. Other
 * calls are refused, except `watchRoutes`, which reports that this node has everything.
 */
export function dispatcherOf(service: object, steps: Partial<Steps> = {}): Dispatcher {
  const given = service as AnyHandlers;
  const handlers = Object.keys(CALLS).map((name) => [
    name,
    typeof given[name] === 'object'
      ? given[name]
      : (request: unknown, context: CallContext) => {
          if (given[name] !== undefined) return given[name](request, context);
          if (name === 'watchRoutes') return nothingElsewhere(context);
          throw new RingfoldError('INVALID_ARGUMENT', `this test has no handler for ${name}`);
        },
  ]);
  const none = { access: undefined, meters: undefined, catalog: undefined, router: undefined };
  return new Dispatcher(Object.fromEntries(handlers) as Handlers, { ...none, ...steps });
}

async function* nothingElsewhere({ signal }: CallContext): AsyncIterable<RouteUpdate> {
  yield {
    clusterId: '',
    version: 0,
    isComplete: true,
    featureLevel: FEATURE_LEVEL,
    nodes: [],
    partitions: [],
  };
  await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()));
}
