import type { ServiceDefinition } from '@grpc/grpc-js';
import type { OrError } from '../../codec/method.js';
import { checkRequestSize } from '../../codec/wire/checks.js';
import { RingfoldError } from '../../core/errors.js';
import { countParts } from './request-counts.js';

/** Roughly the memory of a decoded list item or nested message. */
const PART_BYTES = 128;

/** `Exchange` has no limit of its own for a message, only for each call in it. */
type ServedMethod = ServiceDefinition[string] & { readonly requestBytesMax?: number };

/** A request as it arrived. Its handler decodes it once the caller is admitted and the node has room for it. */
export class EncodedRequest<Request> {
  private readonly method: ServedMethod;
  private readonly bytes: Buffer;

  constructor(method: ServedMethod, bytes: Buffer) {
    this.method = method;
    this.bytes = bytes;
  }

  get sizeBytes(): number {
    return this.bytes.length;
  }

  /** Estimates the memory of the decoded request. @throws REQUEST_TOO_LARGE */
  measure(): number {
    checkRequestSize(this.bytes, this.method.requestBytesMax ?? Number.POSITIVE_INFINITY);
    return this.bytes.length + PART_BYTES * countParts(this.method.path, this.bytes);
  }

  /** @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
  decode(): Request {
    const request: OrError<Request> = this.method.requestDeserialize(this.bytes);
    if (request instanceof RingfoldError) throw request;
    return request;
  }
}

/** The same service, whose handlers get each request as an `EncodedRequest`. */
export function withEncodedRequests(service: ServiceDefinition): ServiceDefinition {
  return Object.fromEntries(
    Object.entries(service).map(([name, method]) => [
      name,
      { ...method, requestDeserialize: (bytes: Buffer) => new EncodedRequest(method, bytes) },
    ]),
  );
}
