import type { Line } from '../../input/line-reader.js';

export interface Seen {
  readonly seen: readonly Line[];
  /** The lines after `seen`. */
  readonly rest: AsyncIterable<readonly Line[]>;
}

/** Reads the first lines of a file, until `isEnough` returns true or the file ends. */
export async function lookAhead(
  chunks: AsyncIterable<readonly Line[]>,
  isEnough: (newest: readonly Line[]) => boolean,
): Promise<Seen> {
  const iterator = chunks[Symbol.asyncIterator]();
  const seen: Line[] = [];
  for (;;) {
    const { done, value } = await iterator.next();
    if (done === true) break;
    for (const line of value) seen.push(line);
    // Do not wait for the end of an overlong line, which may have any size.
    if (isEnough(value) || value.some(({ isTooLong }) => isTooLong)) break;
  }
  return { seen, rest: { [Symbol.asyncIterator]: () => iterator } };
}

/** Yields all lines again, from the first one. */
export async function* allOf({ seen, rest }: Seen): AsyncGenerator<readonly Line[]> {
  yield seen;
  yield* rest;
}
