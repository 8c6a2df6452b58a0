import type { NumberedAppend } from './imported-append.js';

/** A stage that receives the appends of a file. */
export interface ImportTarget {
  /**
   * @returns a promise only while too much is in flight; the caller must then wait for it
   * @throws through that promise, if the import cannot continue
   */
  add(append: NumberedAppend): Promise<void> | undefined;
  /** Resolves when everything in flight is done. */
  settle(): Promise<void>;
  /** Resolves when the whole file is done. */
  end(): Promise<void>;
}
