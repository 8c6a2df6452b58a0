import type { SegmentStaleness } from '../client/segment-types.js';

/** Returns the notes for a list of a person's segments that may be out of date. */
export function stalenessNotes({ hasStaleDefinitions, staleSegments = [] }: SegmentStaleness): string[] {
  const notes = staleSegments.map(
    (name) =>
      `Segment '${name}' is stale: it cannot be evaluated, so the membership is unknown. ` +
      `For the reason, run \`ringfold segments why ${name} ID\`.`,
  );
  if (hasStaleDefinitions)
    notes.push(
      "The segments' definitions could not be read, so the node has used the last ones that it had. See `ringfold status`.",
    );
  return notes;
}
