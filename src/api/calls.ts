/**
 * The table of calls. A row says how a call is encoded, routed, authorized, masked and metered, and call.ts explains
 * its fields. The node and the client read the same rows, so this folder holds no handlers and no state. A call without
 * a right or a handler does not compile. The guide for contributors shows how to add one.
 *
 * `AppendBatch`, `BatchGet` and `Exchange` only carry other calls, so they have no row. The list of persons and the
 * search have a composite handler: it makes other calls as its caller, so their rights, masks and read log apply.
 */
import type { ValueOf } from '../codec/plain.js';
import type { CallContext } from '../core/customer-store.js';
import type { HandlersOf } from './call.js';
import { CONTROL_CALLS } from './control-calls.js';
import { DATA_CALLS } from './data-calls.js';

/** Every call that a node answers. Ports, forwarding, access control and metrics are loops over this table. */
export const CALLS = { ...DATA_CALLS, ...CONTROL_CALLS };

export type CallName = keyof typeof CALLS;

export type RequestOf<Name extends CallName> = ValueOf<(typeof CALLS)[Name]['codec']['request']>;

/** For a stream, this is the type of one response. */
export type ResponseOf<Name extends CallName> = ValueOf<(typeof CALLS)[Name]['codec']['response']>;

/** One function for each call. */
export type Calls = HandlersOf<typeof CALLS>;

/**
 * The handler of a call that is made of other calls. `calls` belongs to the dispatcher that runs it, so each of them has
 * its own right, mask and line in the read log.
 */
export interface Composite<Request = unknown, Response = unknown> {
  readonly compose: (calls: Calls, request: Request, context: CallContext) => Promise<Response>;
}
