import { RingfoldError } from '../core/errors.js';
import type { KeyRange } from '../core/key-range.js';
import { Scratch } from '../lib/binary/scratch-buffer.js';
import { ringfold } from './generated/messages.js';
import { MessageWriter } from './message-writer.js';
import { seal } from './sealed-text.js';

const message = ringfold.internal.SessionToken;
const tokenSeal = seal('ringfold session token 1');

/** A position in a partition's log, which a read can require a replica to have reached. */
export interface SessionToken {
  clusterId: string;
  /** The partition's number when the cluster was founded, regardless of later splits. */
  partition: number;
  /** The partition's generation. Each generation numbers its log afresh. */
  generation: number;
  index: number;
  /** The mark of the history that the index belongs to. Absent in tokens from before marks existed. */
  mark?: number;
  /** The partition's range. Absent if it is unchanged since the cluster was founded. */
  range?: KeyRange;
  /** The `modelCodeFingerprint` of the node that has answered. Absent for 0. */
  codeFingerprint?: number;
}

const scratch = new Scratch();

export function encodeSessionToken(token: SessionToken): string {
  const { clusterId, partition, generation, index, mark, range, codeFingerprint } = token;
  // Every append gets a token, so it is written field by field, like the rows of an append (rows.ts).
  const writer = MessageWriter.create();
  writer.lengthField(1).name(clusterId);
  writer.varintField(2).uint32(partition);
  writer.varintField(3).uint32(generation);
  writer.varintField(4).uint64(index);
  if (mark) writer.varintField(5).uint64(mark);
  if (range?.start) writer.varintField(6).uint64(range.start);
  if (range !== undefined) writer.varintField(7).uint64(range.end);
  if (codeFingerprint) writer.varintField(8).uint32(codeFingerprint);
  return tokenSeal.close(writer.finish(scratch));
}

/** @throws INVALID_SESSION_TOKEN for invalid text */
export function decodeSessionToken(text: string): SessionToken {
  const bytes = tokenSeal.open(text);
  if (bytes === undefined) throw invalidToken();
  try {
    const { clusterId, partition, generation, index, mark, rangeStart, rangeEnd, codeFingerprint } =
      message.decode(bytes);
    const token: SessionToken = { clusterId, partition, generation, index };
    if (mark > 0) token.mark = mark;
    if (rangeEnd > 0) token.range = { start: rangeStart, end: rangeEnd };
    if (codeFingerprint > 0) token.codeFingerprint = codeFingerprint;
    return token;
  } catch (cause) {
    // Decoding can fail despite a valid checksum, because a caller can compute one for any bytes.
    throw invalidToken(cause);
  }
}

function invalidToken(cause?: unknown): RingfoldError {
  return new RingfoldError(
    'INVALID_SESSION_TOKEN',
    'this is not a session token of this version of Ringfold; pass it exactly as an append or a read returned it',
    { cause },
  );
}
