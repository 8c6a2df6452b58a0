import { type ErrorCode, RingfoldError } from '../../../../core/errors.js';
import { ProxyError } from '../../../../lib/network/web-route.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { addressOf } from './s3-address.js';

/** The fields of an error of the SDK, of a socket or of TLS that say what went wrong. */
interface Thrown extends Error {
  code?: string;
  Region?: string;
  $metadata?: { httpStatusCode?: number; clockSkewCorrected?: boolean };
  $response?: { headers?: Record<string, string> };
}

/** Where the requests go. */
export interface S3Server {
  /** The origin of a custom endpoint; undefined for AWS. */
  readonly endpoint: string | undefined;
  readonly region: string;
  /** Names the proxy of the latest request, if it had one. */
  proxyNote?: string;
}

/** The reasons for which another attempt may succeed. */
export type Transience = 'throttled' | 'failing' | 'silent' | 'unreachable' | 'dropped';

const THROTTLED = /^(SlowDown|Throttl|TooManyRequests|RequestLimitExceeded)/;
const FAILING = /^(InternalError|RequestTimeout|BadDigest|IncompleteBody|OperationAborted)$/;
const UNREACHABLE = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN)$/;
const DROPPED = /^(ECONNRESET|EPIPE|ECONNABORTED|ERR_STREAM_PREMATURE_CLOSE)$/;
const BAD_CREDENTIALS =
  /^(InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken|InvalidTokenId)$/;
const FULL = /StorageFull|QuotaExceeded/;

export function statusOf(thrown: unknown): number | undefined {
  return (thrown as Thrown).$metadata?.httpStatusCode;
}

/** Returns undefined if another attempt would fail in the same way. */
export function transienceOf(thrown: unknown): Transience | undefined {
  const { name, code = '', $metadata } = thrown as Thrown;
  const status = statusOf(thrown) ?? 0;
  if (UNREACHABLE.test(code) || thrown instanceof ProxyError) return 'unreachable';
  if (DROPPED.test(code)) return 'dropped';
  if (name === 'TimeoutError' || code === 'ETIMEDOUT') return 'silent';
  if (THROTTLED.test(name) || status === 429) return 'throttled';
  if (FAILING.test(name) || [408, 500, 502, 503, 504].includes(status) || $metadata?.clockSkewCorrected)
    return 'failing';
  return undefined;
}

/**
 * Builds an error that names the location, the reason and the remedy. The SDK's error is not attached as `cause`,
 * because it holds the signed request.
 */
export function s3Error(
  location: string,
  thrown: unknown,
  server: S3Server,
  attempts: number,
): RingfoldError {
  if (thrown instanceof RingfoldError) return thrown;
  const [code, text] = explain(thrown as Thrown, addressOf(location).Bucket, server, attempts);
  return storeError(code, location, text);
}

export function storeError(code: ErrorCode, location: string, text: string): RingfoldError {
  return new RingfoldError(code, `${location}: ${text}`, { details: { backup: location } });
}

/**
 * Returns the error code and the message for a failed request. An outage gets STORAGE_FAILED, which is not retryable:
 * the request was already retried, and callers assume that a retryable error comes from a node.
 */
function explain(error: Thrown, bucket: string, server: S3Server, attempts: number): [ErrorCode, string] {
  const { name, code = '' } = error;
  const status = statusOf(error);
  const store = (server.endpoint ?? `AWS (${server.region})`) + (server.proxyNote ?? '');
  const tried = attempts > 1 ? `, ${attempts} attempts` : '';
  const transience = transienceOf(error);
  if (transience === 'throttled')
    return [
      'STORAGE_FAILED',
      `${store} keeps throttling requests (${name}${tried}). Try again later, or with a lower --rate`,
    ];
  if (transience === 'failing')
    return ['STORAGE_FAILED', `${store} keeps failing (${answerOf(error)}${tried}). Try again later`];
  // Over plain HTTP, a proxy's refusal arrives as the answer to the request.
  if (status === 407)
    return [
      'STORAGE_FAILED',
      `${store} cannot be reached (the proxy answered with status 407). Check the user and password in HTTP_PROXY, or add the host to NO_PROXY`,
    ];
  if (error instanceof ProxyError)
    return [
      'STORAGE_FAILED',
      `${store} cannot be reached (${error.message}${tried}). Check the proxy, or add the host to NO_PROXY`,
    ];
  if (transience !== undefined) {
    const what = {
      unreachable: 'cannot be reached',
      silent: 'does not answer',
      dropped: 'keeps dropping the connection',
    };
    const remedy = server.endpoint === undefined ? 'AWS_REGION' : 'AWS_ENDPOINT_URL';
    return [
      'STORAGE_FAILED',
      `${store} ${what[transience]} (${code || 'timeout'}${tried}). Check the network and ${remedy}`,
    ];
  }
  if (name === 'CredentialsProviderError' || name === 'TokenProviderError')
    return [
      'UNAUTHENTICATED',
      `found no credentials for S3 (${reasonOf(error)}). Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE`,
    ];
  if (name === 'NoSuchBucket')
    return [
      'INVALID_CONFIGURATION',
      `${store} has no bucket ${bucket}. Create it, or check the name and AWS_ENDPOINT_URL`,
    ];
  if (name === 'InvalidBucketName')
    return [
      'INVALID_CONFIGURATION',
      `${store} does not accept ${bucket} as the name of a bucket. Write s3://BUCKET/PREFIX, with 3 to 63 lower-case ` +
        'letters, digits, dots or hyphens for BUCKET',
    ];
  const region = error.Region ?? error.$response?.headers?.['x-amz-bucket-region'];
  if (status === 301 || name === 'AuthorizationHeaderMalformed' || name === 'InvalidRegion') {
    const remedy =
      region && region !== server.region ? `Set AWS_REGION=${region}` : 'Set AWS_REGION to its region';
    return [
      'INVALID_CONFIGURATION',
      `the bucket ${bucket} is not in the region ${server.region} (${answerOf(error)}). ${remedy}`,
    ];
  }
  if (BAD_CREDENTIALS.test(name) || status === 401)
    return [
      'UNAUTHENTICATED',
      `${store} rejects the credentials (${name}). Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN`,
    ];
  if (FULL.test(name) || status === 507)
    return [
      'STORAGE_FULL',
      `the bucket ${bucket} is full (${answerOf(error)}). Free space there, or raise its quota`,
    ];
  if (status === 403)
    return [
      'PERMISSION_DENIED',
      `${store} refuses access to the bucket ${bucket} (${answerOf(error)}). Reading backups needs s3:ListBucket and ` +
        's3:GetObject; making them also needs s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload',
    ];
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code))
    return [
      'INVALID_CONFIGURATION',
      `the certificate of ${store} is not accepted (${code}). For a private authority, name its certificate in NODE_EXTRA_CA_CERTS`,
    ];
  const reason = status === undefined ? reasonOf(error) : answerOf(error);
  return [
    'STORAGE_FAILED',
    `the request to ${store} failed (${reason}). Check that AWS_ENDPOINT_URL names an S3 API, and the other AWS_ variables`,
  ];
}

function answerOf(error: Thrown): string {
  // The SDK gives these names to an answer that is no error document of S3.
  const isOfS3 = !/^(Unknown|Error|\d+$)/.test(error.name);
  return isOfS3 ? `${error.name}: ${reasonOf(error)}` : `HTTP status ${statusOf(error)}`;
}

function reasonOf({ message }: Thrown): string {
  return shorten(withoutSecrets(String(message)).split('\n')[0]!.replace(/\.$/, ''), 200);
}

/** Hides the AWS secrets in an error text, because a server or a proxy may quote the request in its answer. */
function withoutSecrets(text: string): string {
  const { AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN } = process.env;
  return [AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN].reduce<string>(
    (rest, secret) => (secret ? rest.replaceAll(secret, '[hidden]') : rest),
    text,
  );
}
