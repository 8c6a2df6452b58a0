import { readFile } from 'node:fs/promises';

export interface SystemCall {
  readonly name: string;
  /** The first argument, if it is a descriptor: its number and its file, as in `17</data/store/LOCK>`. */
  readonly descriptor: string;
  /** The arguments and the result, as `strace` prints them. */
  readonly text: string;
  /** The lines of the trace on which the call began and returned. They order the calls of all threads. */
  readonly beganAt: number;
  readonly returnedAt: number;
}

const TRACED = 'openat,?mkdir,mkdirat,pwrite64,write,writev,sendto,sendmsg,fsync,fdatasync';
const UNFINISHED = ' <unfinished ...>';

/** Returns a wrapper for a command, which records the command's writes and syncs in a file. */
export function tracedInto(file: string): string[] {
  return ['strace', '-f', '--seccomp-bpf', '-qq', '-y', '-s', '65536', '-e', `trace=${TRACED}`, '-o', file];
}

/** Returns the successful calls of a trace, in the order in which they began. */
export async function readTrace(file: string): Promise<SystemCall[]> {
  const calls: SystemCall[] = [];
  // A call of another thread splits a call into two lines.
  const unfinished = new Map<string, { head: string; beganAt: number }>();
  for (const [at, line] of (await readFile(file, 'latin1')).split('\n').entries()) {
    const [, thread = '', resumed, rest = ''] = /^(\d+) +(<\.\.\. \w+ resumed>)?(.*)/.exec(line) ?? [];
    if (rest.endsWith(UNFINISHED)) {
      unfinished.set(thread, { head: rest.slice(0, -UNFINISHED.length), beganAt: at });
      continue;
    }
    const { head, beganAt } = resumed ? unfinished.get(thread)! : { head: '', beganAt: at };
    const text = head + rest;
    const [, name, descriptor = ''] = /^(\w+)\((\d+<[^>]*>)?/.exec(text) ?? [];
    const hasSucceeded = /\) += \d+(<[^>]*>)?$/.test(text);
    if (name !== undefined && hasSucceeded) calls.push({ name, descriptor, text, beganAt, returnedAt: at });
  }
  return calls.sort((a, b) => a.beganAt - b.beganAt);
}

export function fileOf({ descriptor }: SystemCall): string {
  return descriptor.replace(/^\d+<|>$/g, '');
}

/** Returns the line from which a write would survive a power loss, or Infinity if nothing syncs it. */
export function durableAt(write: SystemCall, calls: readonly SystemCall[]): number {
  const opening = calls.findLast(
    ({ name, text, returnedAt }) =>
      name === 'openat' && returnedAt < write.beganAt && text.endsWith(`= ${write.descriptor}`),
  );
  if (/\bO_D?SYNC\b/.test(opening?.text ?? '')) return write.returnedAt;
  const sync = calls.find(
    (call) => call.name.endsWith('sync') && call.beganAt > write.returnedAt && fileOf(call) === fileOf(write),
  );
  return sync?.returnedAt ?? Number.POSITIVE_INFINITY;
}
