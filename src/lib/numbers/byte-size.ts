const BYTES_BY_UNIT: Readonly<Record<string, number>> = {
  B: 1,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
  kB: 1e3,
  MB: 1e6,
  GB: 1e9,
  TB: 1e12,
};
const SHOWN_UNITS = ['KiB', 'MiB', 'GiB', 'TiB'];
const SIZE = /^(\d+(?:\.\d+)?) ?([A-Za-z]*)$/;

/**
 * Parses a size such as `64MiB`, `1.5 GiB` or `500kB`, and rounds to whole bytes. A bare number means bytes. Case does
 * not matter: `mib` is MiB, and `MB` is a million. Undefined for an invalid text.
 */
export function parseSizeBytes(text: string): number | undefined {
  const match = SIZE.exec(text.trim());
  const unit = (match?.[2] || 'B').toLowerCase();
  const unitBytes = Object.entries(BYTES_BY_UNIT).find(([name]) => name.toLowerCase() === unit)?.[1];
  const sizeBytes = Math.round(Number(match?.[1]) * (unitBytes ?? Number.NaN));
  return Number.isSafeInteger(sizeBytes) ? sizeBytes : undefined;
}

/** For people, with about three digits: `512 B`, `1.5 MiB`, `64 GiB`. */
export function sizeText(sizeBytes: number): string {
  let size = sizeBytes;
  let unit = 'B';
  for (const larger of SHOWN_UNITS) {
    // From 999.5 on, rounding would give four digits.
    if (size < 999.5) break;
    size /= 1024;
    unit = larger;
  }
  return `${size < 10 && unit !== 'B' ? Number(size.toFixed(1)) : Math.round(size)} ${unit}`;
}
