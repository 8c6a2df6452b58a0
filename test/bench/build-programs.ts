import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Builds `dist-bench`, from which scenarios start the load generator and the shop's service. */
export async function buildPrograms(): Promise<void> {
  await promisify(execFile)(process.execPath, ['scripts/build.mjs', '--if-needed', '--bench']);
}
