import { readdirSync } from 'node:fs';
import { sep } from 'node:path';

/** Returns every file under test/ that is named like a test, by its path from the repository's root. */
export function testFiles(): string[] {
  return readdirSync('test', { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(test|spec|gate|slow|process)\./.test(path))
    .map((path) => `test/${path.split(sep).join('/')}`)
    .sort();
}

/** Whether the test file's name puts it into the gate, which includes `npm test`. */
export function isInGate(file: string): boolean {
  return /\/[^./]+(\.gate|\.gate\.process)?\.test\.ts$/.test(file);
}

export function gateFiles(): string[] {
  return testFiles().filter(isInGate);
}
