import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { Ownership } from '../../ports/engine.js';

/** The error detail that lists the failed partitions. It travels between nodes as text. */
const DETAIL = 'partitions';
/** This many partition numbers fit in an error's details, however high they are. */
const NAMED_MAX = 256;

/** A stream of many partitions fails when one of them does. The error names the failed ones, so that the rest can continue. */
export function blaming(error: RingfoldError, partitions: readonly number[]): RingfoldError {
  const { code, message, retryAfterMs } = error;
  const details = { [DETAIL]: partitions.slice(0, NAMED_MAX).join(' '), ...error.details };
  return new RingfoldError(code, message, { details, retryAfterMs, cause: error });
}

/** Returns the asked partitions that the error names, or all of them if it names none, as when their node is gone. */
export function blamedOf({ details }: RingfoldError, asked: readonly number[]): readonly number[] {
  const named = new Set(String(details[DETAIL] ?? '').split(' '));
  const blamed = asked.filter((number) => named.has(String(number)));
  return blamed.length > 0 ? blamed : asked;
}

/** Waits for all partitions. @throws as `throwFirst` */
export async function ofEach<Result>(
  partitions: readonly number[],
  result: (partition: number) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const errors = new Map<number, RingfoldError>();
  const settle = async (number: number, place: number) => {
    try {
      results[place] = await result(number);
    } catch (thrown) {
      errors.set(number, RingfoldError.from(thrown));
    }
  };
  await Promise.all(partitions.map(settle));
  throwFirst(errors);
  return results;
}

/** @throws the first error, if any, blaming all partitions that fail with the same code */
export function throwFirst(errors: ReadonlyMap<number, RingfoldError>): void {
  const [first] = errors.values();
  if (first === undefined) return;
  const alike = [...errors.keys()].filter((number) => errors.get(number)!.code === first.code);
  throw blaming(
    first,
    alike.sort((a, b) => a - b),
  );
}

/** These errors concern one copy of a partition. Another copy may serve. */
export const DAMAGE_CODES: ReadonlySet<ErrorCode> = new Set([
  'STORAGE_DAMAGED',
  'STORAGE_FAILED',
  'STORAGE_FULL',
]);

/** Whether a node other than `nodeId` has the partition. It may be out of reach for now. */
export function hasCopyElsewhere(ownership: Ownership, partition: number, nodeId: string): boolean {
  return ownership.hasOtherCopies(partition) || ownership.readersOf(partition).some((one) => one !== nodeId);
}
