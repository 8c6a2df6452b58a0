import { isUtf8 } from 'node:buffer';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { RingfoldError } from '../../core/errors.js';
import { parseLeniently } from '../../features/tracking/lenient-json.js';
import { type Fields, isFields } from '../../features/tracking/message.js';
import { TRACKING_LIMITS } from '../../features/write-keys/tracking-limits.js';
import { WEBHOOK_LIMITS } from '../../features/write-keys/webhook-limits.js';
import type { StoredKey } from '../../features/write-keys/write-keys-aggregate.js';
import type { Clock } from '../../ports/clock.js';
import { beforeCoding } from '../before-coding.js';
import type { HttpRequest } from '../http/http-request.js';
import { HttpRefusal } from '../http/problem.js';
import { invalid, parsedSizeBytes } from '../http/request-input.js';

const { bodyBytesMax, serverBodyBytesMax } = TRACKING_LIMITS;
const inflate = promisify(gunzip);

/**
 * Reads a body as JSON. Its `Content-Type` is ignored, because libraries label JSON as text or as a form.
 * @param key decides how large the body may be
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED, CANCELLED, 415
 */
export async function readFields(
  request: HttpRequest,
  key: StoredKey | undefined,
  clock: Clock,
): Promise<Fields> {
  const encoding = request.incoming.headers['content-encoding']?.toLowerCase() ?? 'identity';
  if (encoding !== 'identity' && encoding !== 'gzip')
    throw new HttpRefusal(415, 'send the body uncompressed, or with "Content-Encoding: gzip"');
  const bytesMax = key === undefined || key.isBrowser ? bodyBytesMax : serverBodyBytesMax;
  const received = await request.receiveBody(bytesMax);
  const bytes = encoding === 'gzip' ? await decompressed(received, request, bytesMax) : received;
  request.hold(parsedSizeBytes(bytes));
  await beforeCoding(clock, bytes.length);
  const body = parsed(bytes);
  if (!isFields(body)) throw invalid('the body must be a JSON object');
  return body;
}

/** Reads a webhook's body as it was signed. @throws REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED, CANCELLED */
export async function readSignedBody(request: HttpRequest): Promise<Buffer> {
  const body = await request.receiveBody(WEBHOOK_LIMITS.bodyBytesMax);
  request.hold(parsedSizeBytes(body));
  return body;
}

async function decompressed(bytes: Buffer, request: HttpRequest, bytesMax: number): Promise<Buffer> {
  // Try the smaller limit first, because most bodies are small. If each reserved the room for a large one, only a few
  // could be read at a time.
  for (const maxOutputLength of new Set([bodyBytesMax, bytesMax])) {
    request.hold(bytes.length + maxOutputLength);
    try {
      return await inflate(bytes, { maxOutputLength });
    } catch (thrown) {
      if (Object(thrown).code !== 'ERR_BUFFER_TOO_LARGE') throw invalid('the body is not valid gzip');
    } finally {
      request.memory.endWork();
    }
  }
  const message = `a body has at most ${bytesMax} bytes after decompression; split it`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

function parsed(bytes: Buffer): unknown {
  try {
    return parseLeniently(bytes);
  } catch {
    if (isUtf8(bytes)) throw invalid('the body is not JSON');
    throw invalid('the body is not UTF-8; a compressed body needs "Content-Encoding: gzip"');
  }
}
