/**
 * A service configuration retries by method, so gRPC also repeats an append that has no id. It marks each attempt after
 * the first with a header, except when the node has provably not seen the earlier one (gRFC A6).
 */
import type { OrError } from '../../codec/method.js';
import { RingfoldError } from '../../core/errors.js';
import type { CallMetadata } from './call-context.js';

type Append = OrError<{ readonly appendId: Uint8Array }>;

const RETRY_WITHOUT_ID = new RingfoldError(
  'INVALID_ARGUMENT',
  'gRPC has retried this write, which has no append_id, and an earlier attempt may have stored it; read the ' +
    'customer before you send it again, and give every write an append_id of 16 bytes, such as a UUID',
  { details: { reason: 'retry_without_id' } },
);

/**
 * Takes an append, a write or a batch of appends. In a retried batch, it replaces each append without an id by its error.
 * @throws INVALID_ARGUMENT if a single request is a retry without an id
 */
export function refuseUnsafeRetries<Request>(request: Request, metadata: CallMetadata): Request {
  if (!(Number(metadata.get('grpc-previous-rpc-attempts')[0]) > 0)) return request;
  if (Array.isArray(request)) return request.map((one) => (lacksId(one) ? RETRY_WITHOUT_ID : one)) as Request;
  if (lacksId(request as Append)) throw RETRY_WITHOUT_ID;
  return request;
}

function lacksId(append: Append): boolean {
  return !(append instanceof RingfoldError) && append.appendId.length === 0;
}
