import { counted } from '../../lib/text/printable.js';

/** Returns an age in whole words, such as `3 minutes`. */
export function ageText(ageMs: number): string {
  if (ageMs < 120_000) return counted(Math.ceil(ageMs / 1000), 'second');
  if (ageMs < 7_200_000) return counted(Math.round(ageMs / 60_000), 'minute');
  return counted(Math.round(ageMs / 3_600_000), 'hour');
}
