// Reads changed paths, each ended by a zero byte, and prints a filter for Vitest on each line. `.ci/run since` calls it.
import { readFileSync } from 'node:fs';
import { testFiles } from './test-files.js';
import { testsOfChanges } from './tests-of-changes.js';

const changedFiles = readFileSync(process.stdin.fd, 'utf8').split('\0').filter(Boolean);
for (const filter of testsOfChanges(changedFiles, testFiles())) console.log(filter);
