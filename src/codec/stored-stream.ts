/** A stream on its way to the node that folds it. Each part is one byte for its kind, then a GetResponse or a ReadResponse. */
import type { StoredStreamPart } from '../core/customer-store.js';
import type { Coding } from './method.js';
import { getCodec } from './wire/get.js';
import { readCodec } from './wire/read.js';

const START = 0;
const EVENTS = 1;

const response: Coding<StoredStreamPart> = {
  encode: (part) =>
    Buffer.concat(
      'status' in part
        ? [Uint8Array.of(START), getCodec.response.encode(part)]
        : [Uint8Array.of(EVENTS), readCodec.response.encode(part)],
    ),
  decode: (bytes) => (bytes[0] === START ? getCodec : readCodec).response.decode(bytes.subarray(1)),
};

export const storedStreamCodec = { request: getCodec.request, response };
