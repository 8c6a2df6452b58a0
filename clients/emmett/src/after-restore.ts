import { EmmettError } from '@event-driven-io/emmett';
import type { RingfoldError } from '../../../src/client/index.js';

/** A cluster's answer to a checkpoint of another cluster, or to one behind a truncation. */
export interface Refusal {
  readonly message: string;
  /** A checkpoint that the cluster accepts instead. */
  readonly offer: string | undefined;
  readonly skipsEvents: boolean;
  readonly isTruncated: boolean;
}

export function refusalOf(thrown: unknown): Refusal | undefined {
  const { code, message = '', details } = Object(thrown) as Partial<RingfoldError>;
  if (code !== 'INVALID_CHECKPOINT' || details?.reason === undefined) return undefined;
  const isTruncated = details.reason === 'truncated';
  // A processor must never pass missing events unasked.
  const offer = isTruncated ? undefined : details.checkpoint?.toString();
  return { message, offer, skipsEvents: details.skipsEvents !== undefined, isTruncated };
}

/** The cluster's remedy is for subscriptions. This error names the one for a processor. */
export function remedyFor(
  { message, offer, isTruncated }: Refusal,
  processorId: string,
  { mustReload, isStoredHere }: { mustReload: boolean; isStoredHere: boolean },
): EmmettError {
  const [cause] = message.split('. ');
  const failed = (remedy: string) =>
    new EmmettError(`the processor ${processorId} cannot go on: ${cause}. ${remedy}`);
  if (offer === undefined) {
    const skip = isStoredHere
      ? "start it once with startFrom: 'END'"
      : "delete its checkpoint and start it once with startFrom: 'END'";
    const check = isTruncated
      ? 'Retain events for longer'
      : 'Check the address, and wait for a restore that is under way';
    return failed(`${check}. To skip all stored events, ${skip}`);
  }
  if (mustReload) return failed('Start the consumer again: it continues at the checkpoint in the backup');
  return failed(
    'To continue without repeating a message, start once with consumer({ continueAfterRestore: true })',
  );
}
