import type { Line } from '../input/line-reader.js';

export interface Seen {
  readonly seen: readonly Line[];
  /** What follows them. */
  readonly rest: AsyncIterable<readonly Line[]>;
}

/** The first lines of a file, until they are enough or the file ends. */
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
    // The rest of a line that is too long may have any size, and is not waited for.
    if (isEnough(value) || value.some(({ isTooLong }) => isTooLong)) break;
  }
  return { seen, rest: { [Symbol.asyncIterator]: () => iterator } };
}

/** Everything once more, from the first line on. */
export async function* allOf({ seen, rest }: Seen): AsyncGenerator<readonly Line[]> {
  yield seen;
  yield* rest;
}
