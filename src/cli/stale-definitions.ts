/** The note for an answer with `hasStaleDefinitions`. */
export const STALE_DEFINITIONS_NOTE =
  "The segments' definitions could not be read, so the node has used the last ones that it had. See `ringfold status`.";
