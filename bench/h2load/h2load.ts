import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Sample, startSample } from '../cpu-time.js';
import { checkThat, withDirectory } from '../harness.js';
import { type Installable, programOf } from '../peers/peer.js';
import { ServerProcess } from '../server-process.js';
import { ANSWER_WITHIN_MS, type RepeatedRequest } from './repeated-request.js';

export const h2load: Installable = { name: 'h2load', programs: ['h2load'], debianPackage: 'nghttp2-client' };

export interface H2loadOptions {
  readonly calls: number;
  /** Streams of one connection for gRPC, and connections for HTTP/1.1. */
  readonly callers: number;
  /** The servers whose CPU time counts. */
  readonly pids: readonly number[];
}

/**
 * Repeats the request with h2load. That program reads neither bodies nor trailers, and counts a gRPC error as a success,
 * because its HTTP status is 200. An error has no message, so the bodies must add up to `calls` times a checked answer.
 * @throws Error if a call failed
 */
export async function sampleWithH2load(
  request: RepeatedRequest,
  { calls, callers, pids }: H2loadOptions,
): Promise<Sample> {
  const expectedBytes = calls * (await request.probe());
  return await withDirectory(async (directory) => {
    const args = [`--requests=${calls}`, `--connection-inactivity-timeout=${ANSWER_WITHIN_MS}ms`];
    if (request.protocol === 'HTTP/1.1') args.push('--h1', `--clients=${callers}`);
    else
      args.push(
        `--max-concurrent-streams=${callers}`,
        '--header=content-type: application/grpc',
        '--header=te: trailers',
      );
    if (request.body !== undefined) {
      const file = join(directory, 'body');
      await writeFile(file, request.body);
      args.push(`--data=${file}`);
    }
    const endSample = startSample(pids);
    const output = await new ServerProcess(programOf(h2load, 'h2load'), [...args, request.url]).finished();
    const { serversCpuUs } = endSample(calls);
    const succeeded = Math.min(numberIn(output, /(\d+) succeeded/), numberIn(output, /(\d+) 2xx/));
    checkThat(succeeded === calls, `${succeeded} of ${calls} calls to ${request.url} succeeded`);
    const bytes = numberIn(output, /\((\d+)\) data/);
    checkThat(
      bytes === expectedBytes,
      `the answers of ${request.url} have ${bytes} bytes, not ${expectedBytes}`,
    );
    return { calls, perSecond: numberIn(output, /([\d.]+) req\/s/), serversCpuUs };
  });
}

function numberIn(output: string, pattern: RegExp): number {
  const match = pattern.exec(output);
  if (match === null) throw new Error(`the output of h2load lacks ${pattern}:\n${output}`);
  return Number(match[1]);
}
