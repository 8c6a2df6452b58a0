import type { GetOptions } from '../types.js';

/**
 * Makes `getMany` ask for a revision past the end, so that the node folds nothing. A stream with events then fails with
 * REVISION_NOT_REACHED, which names its last revision. The key is a symbol, because it is not a public option.
 */
export const PAST_THE_END = Symbol('pastTheEnd');

export interface HeadLookupOptions extends GetOptions {
  readonly [PAST_THE_END]?: true;
}
