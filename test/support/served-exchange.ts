import { OPEN_GATE } from '../../src/core/access/gate.js';
import type { CustomerStore } from '../../src/core/customer-store.js';
import { exchange } from '../../src/server/exchange.js';
import { OpenCalls } from '../../src/server/open-calls.js';
import { NO_CONSUMERS, NO_QUERIES } from '../../src/server/service-environment.js';
import { ManualClock } from './manual-clock.js';
import { silentLogger } from './open-node.js';

/** A node's side of one stream of calls, from what answers lookups. */
export function serveExchange(store: Pick<CustomerStore, 'get'>, stream: unknown): void {
  const environment = {
    store: store as CustomerStore,
    queries: NO_QUERIES,
    consumers: NO_CONSUMERS,
    clock: new ManualClock(),
    logger: silentLogger,
    gate: OPEN_GATE,
    calls: new OpenCalls(),
    routes: async function* () {},
  };
  exchange(environment)(stream as never);
}
