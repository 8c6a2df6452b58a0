export const DIRECTORY_LIMITS = {
  /** @limit directory Customers in a search result. The answer has `"hasMore": true`. */
  searchMatchesMax: 20,
  /** @limit directory Names that a search for several words compares. The answer has `"hasMore": true`. */
  searchedNamesMax: 20_000,
  /** @limit directory Customers that `GET /v1/persons` counts and sorts. Status 413; the console then lists them unsorted. */
  listedCustomersMax: 500_000,
  /** @limit directory Lists of persons in a node's memory: all persons, or a segment's. The least recently used is dropped. */
  personListsMax: 4,
  /** @limit directory Size of the persons in one page. The page takes no further persons. */
  personPageBytesMax: 1024 * 1024,
};

export type DirectoryLimits = typeof DIRECTORY_LIMITS;
