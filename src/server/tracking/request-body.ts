import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { RingfoldError } from '../../core/errors.js';
import { TRACKING_LIMITS } from '../../features/tracking/limits.js';
import { type Fields, isFields } from '../../features/tracking/message.js';
import { parseKeepingDigits } from '../../lib/exact-json.js';
import { HttpRefusal } from '../http/problem.js';
import { invalid, parsedSizeBytes, receiveBody } from '../http/request-input.js';
import { memoryOf } from '../http/request-memory.js';
import { type CallMemory, NO_ROOM } from '../memory-budget.js';

const { bodyBytesMax } = TRACKING_LIMITS;
const inflate = promisify(gunzip);

/**
 * Reads a body as JSON. Its `Content-Type` is ignored, because libraries label JSON as text or as a form.
 * @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE, RESOURCE_EXHAUSTED, CANCELLED, 415
 */
export async function readFields(request: IncomingMessage): Promise<Fields> {
  const encoding = request.headers['content-encoding']?.toLowerCase() ?? 'identity';
  if (encoding !== 'identity' && encoding !== 'gzip')
    throw new HttpRefusal(415, 'send the body uncompressed, or with "Content-Encoding: gzip"');
  const memory = memoryOf(request);
  const received = await receiveBody(request, memory, bodyBytesMax);
  const bytes = encoding === 'gzip' ? await decompressed(received, memory) : received;
  hold(memory, parsedSizeBytes(bytes));
  if (!isUtf8(bytes))
    throw invalid('the body is not UTF-8; a compressed body needs "Content-Encoding: gzip"');
  const body = parsed(bytes.toString());
  if (!isFields(body)) throw invalid('the body must be a JSON object');
  return body;
}

async function decompressed(bytes: Buffer, memory: CallMemory): Promise<Buffer> {
  hold(memory, bytes.length + bodyBytesMax);
  try {
    return await inflate(bytes, { maxOutputLength: bodyBytesMax });
  } catch (thrown) {
    if (Object(thrown).code !== 'ERR_BUFFER_TOO_LARGE') throw invalid('the body is not valid gzip');
    const message = `a body has at most ${bodyBytesMax} bytes after decompression; split it`;
    throw new RingfoldError('REQUEST_TOO_LARGE', message);
  } finally {
    memory.endWork();
  }
}

function hold(memory: CallMemory, sizeBytes: number): void {
  if (!memory.connection.hasRoom(sizeBytes)) throw NO_ROOM;
  memory.addWorking(sizeBytes);
}

/** A numeric id may have more digits than a number holds, and rounding it would name another customer. */
function parsed(text: string): unknown {
  try {
    return parseKeepingDigits(text);
  } catch {
    throw invalid('the body is not JSON');
  }
}
