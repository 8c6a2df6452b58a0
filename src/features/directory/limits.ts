import { HEAP_SHARE_BYTES } from '../../lib/system/heap-budget.js';

export const DIRECTORY_LIMITS = {
  /** Customers in a search result. Past this limit, the answer has `hasMore`. */
  searchMatchesMax: 20,
  /** Names that a search for several words compares. Past this limit, the answer has `hasMore`. */
  searchedNamesMax: 20_000,
  /** The memory for one count. `HEAP_PERCENT_MAX` documents it. */
  personListBytesMax: HEAP_SHARE_BYTES,
  /**
   * Lists of persons in a node's memory: all persons, or a segment's. This is a cache: the least recently used list is
   * counted again on demand.
   */
  personListsMax: 4,
  /** Size of the persons in one page. Past this limit, the page takes no further persons. */
  personPageBytesMax: 1024 * 1024,
};

export type DirectoryLimits = typeof DIRECTORY_LIMITS;
