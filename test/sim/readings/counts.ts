/** What the clients of the world `personReadings` did. A write counts once it is acknowledged. */
export const READING_COUNTS = [
  'append',
  'link',
  'unlink',
  'redaction',
  'removal',
  'failed write',
  'answered read',
  'failed read',
  'answer of person',
  'answer of segmentsOf',
  'answer of why',
  'answer of member',
  'listed member',
  'answer while no customer changed',
  'answer while one customer changed',
  'answer while several customers changed',
  'answer of no single moment',
] as const;

export type ReadingCount = (typeof READING_COUNTS)[number];
export type ReadingCounts = Record<ReadingCount, number>;

/** The least share of the reads that must be answered. */
const ANSWERED_SHARE_MIN = 0.7;
/** The least share of the answers that must have met a write. */
const OVERLAPPED_SHARE_MIN = 0.1;

export function noReadings(): ReadingCounts {
  return Object.fromEntries(READING_COUNTS.map((kind) => [kind, 0])) as ReadingCounts;
}

/** Returns undefined if the counts prove enough, or are those of another world. */
export function whyTooFewReadings(counts: ReadingCounts): string | undefined {
  const answered = counts['answered read'];
  const reads = answered + counts['failed read'];
  if (answered < ANSWERED_SHARE_MIN * reads) return `only ${answered} of ${reads} reads were answered`;
  const overlapped =
    counts['answer while one customer changed'] + counts['answer while several customers changed'];
  const answers = overlapped + counts['answer while no customer changed'];
  if (overlapped < OVERLAPPED_SHARE_MIN * answers)
    return `only ${overlapped} of ${answers} answers met a write`;
  return undefined;
}
