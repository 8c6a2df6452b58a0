import { type StatusObject, status } from '@grpc/grpc-js';
import { ERROR_TRAILER, OTHER_CLUSTER } from '../../api/customer-store-service.js';
import { decodeError } from '../../codec/wire/error-detail.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { connectionFailure } from '../../lib/network/connection-failure.js';

/**
 * The code of a failure that has only a status: it comes from the transport or a proxy, or has the code of a newer
 * node.
 */
export const CODE_BY_STATUS: Readonly<Record<status, ErrorCode>> = {
  [status.OK]: 'INTERNAL',
  // The client detects its own cancellations earlier, so this means that the other side went away.
  [status.CANCELLED]: 'UNAVAILABLE',
  [status.UNKNOWN]: 'INTERNAL',
  [status.INVALID_ARGUMENT]: 'INVALID_ARGUMENT',
  [status.DEADLINE_EXCEEDED]: 'DEADLINE_EXCEEDED',
  [status.NOT_FOUND]: 'INVALID_ARGUMENT',
  [status.ALREADY_EXISTS]: 'INVALID_ARGUMENT',
  [status.PERMISSION_DENIED]: 'INVALID_CONFIGURATION',
  [status.RESOURCE_EXHAUSTED]: 'RESOURCE_EXHAUSTED',
  [status.FAILED_PRECONDITION]: 'INVALID_ARGUMENT',
  [status.ABORTED]: 'INVALID_ARGUMENT',
  [status.OUT_OF_RANGE]: 'INVALID_ARGUMENT',
  [status.UNIMPLEMENTED]: 'INVALID_CONFIGURATION',
  [status.INTERNAL]: 'INTERNAL',
  [status.UNAVAILABLE]: 'UNAVAILABLE',
  [status.DATA_LOSS]: 'STORAGE_DAMAGED',
  [status.UNAUTHENTICATED]: 'INVALID_CONFIGURATION',
};

/** How grpc-js ends a call whose stream was reset, and how it says that a message was too long for it. */
const RESET = /^Received RST_STREAM/;
const TOO_LARGE = /larger than max/;

const CLOSED_AT_ONCE = /Last error: Failed to connect/;
const WHY_CLOSED =
  'may be stopped behind a proxy or a published port, be starting, or have too many connections';

/** The messages of OpenSSL and grpc-js for a failed connection, each with its likely cause. */
const CONNECTION_MISTAKES: readonly (readonly [RegExp, string])[] = [
  [
    /wrong version number|packet length too long/,
    'this port does not use TLS; connect without it, or use the port of a node with a certificate',
  ],
  [
    /alert certificate required/,
    'the node requires a client certificate: --cert and --key, or `tls` in a program',
  ],
  [
    CLOSED_AT_ONCE,
    'the node closed the connection at once. If it uses TLS, connect with --ca, or `tls` in a program; ' +
      `if not, it ${WHY_CLOSED}`,
  ],
  [
    /^Name resolution failed/,
    'cannot be reached: the name does not resolve on this machine. For a node in a container, use its published port',
  ],
];

const OTHER_SERVER = 'another server has taken the address of this node';
/** The messages of grpc-js for a call that never had a connection, or that the node never started. */
const NEVER_SENT = new RegExp(
  `^(No connection established|Name resolution failed for target|Stream refused by server|Channel closed before call started|Getting metadata from plugin failed|${OTHER_CLUSTER}|${OTHER_SERVER})`,
);

/** Every release has these methods, so a server that lacks one is not the client port of a node. */
const BASIC_METHOD =
  /\.CustomerStore\/(?:Append|AppendBatch|Get|BatchGet|Read|Remove|Subscribe|Exchange|WatchRoutes)$/;

/**
 * Interprets a failure for a client that has already reached its cluster, so its TLS settings are right. A server that
 * lacks a basic method counts as unavailable: the node may have moved, and another server may have taken its address.
 */
export function atAnnouncedAddress(failure: StatusObject): StatusObject {
  if (CLOSED_AT_ONCE.test(failure.details))
    return { ...failure, details: `No connection established. Last error: the node ${WHY_CLOSED}` };
  if (failure.code !== status.UNIMPLEMENTED || !BASIC_METHOD.test(failure.details)) return failure;
  return { ...failure, code: status.UNAVAILABLE, details: OTHER_SERVER };
}

/** The error that a failed call stands for. */
export function errorFromStatus(failure: StatusObject, address: string): RingfoldError {
  const [trailer] = failure.metadata.get(ERROR_TRAILER);
  if (trailer instanceof Buffer) {
    const answered = decodeError(trailer, CODE_BY_STATUS[failure.code]);
    if (answered !== undefined) return answered;
  }
  const code = transportCode(failure);
  return new RingfoldError(code, `${address}: ${reasonOf(failure, code)}`, {
    details: {
      address,
      grpcStatus: status[failure.code],
      ...(failure.code === status.UNAVAILABLE && NEVER_SENT.test(failure.details) && { neverSent: true }),
    },
  });
}

function reasonOf({ code, details }: StatusObject, mapped: ErrorCode): string {
  const mistake = CONNECTION_MISTAKES.find(([pattern]) => pattern.test(details));
  if (mistake !== undefined) return mistake[1];
  if (code === status.UNIMPLEMENTED) {
    const port = details.includes('ClusterAdmin') ? 'control' : 'client';
    return `this is not the ${port} port of a node, or the node runs an older version`;
  }
  return `${EXPLANATIONS[mapped] ?? 'the call failed'}: ${connectionFailure(details)}`;
}

function transportCode({ code, details }: StatusObject): ErrorCode {
  if (code === status.INTERNAL && RESET.test(details)) return 'UNAVAILABLE';
  if (code === status.RESOURCE_EXHAUSTED && TOO_LARGE.test(details)) return 'REQUEST_TOO_LARGE';
  return CODE_BY_STATUS[code];
}

const EXPLANATIONS: Partial<Record<ErrorCode, string>> = {
  UNAVAILABLE: 'cannot be reached',
  DEADLINE_EXCEEDED: 'did not answer in time',
};
