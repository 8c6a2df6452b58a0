import type { CallKind } from '../../api/call.js';
import type { Method } from '../../codec/method.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import { callNode, type Destination } from '../transport/owner-calls.js';
import type { CallOptions } from '../types.js';
import { CALL_OPTIONS, checkRequest } from './check-request.js';

interface CallSettings extends Destination {
  /** The names of the options that the call takes. Default: `CALL_OPTIONS`. */
  readonly known?: readonly string[];
}

/**
 * Makes a separate gRPC call, outside the multiplexed stream. It retries, so the call must be safe to repeat.
 * @param request checks the caller's arguments and builds the request. It runs once, after the options' names are
 * checked
 * @throws RingfoldError
 */
export type UnaryCall = <Request, Response>(
  row: Method<Request, unknown, Response> & { readonly kind: CallKind },
  options: CallOptions,
  request: () => NoInfer<Request>,
  settings?: CallSettings,
) => Promise<Response>;

/** @param deadlineMs the default for a call that sets no deadline */
export function unaryCall(nodes: ClusterConnections, deadlineMs: number): UnaryCall {
  return async (row, options, request, { known = CALL_OPTIONS, ...destination } = {}) => {
    const checked = checkRequest(options, known, deadlineMs, () => row.requestSerialize(request()));
    return await callNode(nodes, row, checked, { ...destination, isWrite: row.kind === 'command' });
  };
}
