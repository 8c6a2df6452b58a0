/**
 * Locks between processes that share a directory or a prefix. A process writes a lock file with a name of its own, and
 * then lists the directory: of two rivals, at least one sees the other. That needs no atomic operation of the store,
 * only a listing that shows finished writes. The holder rewrites its file regularly, so the lock of a killed process
 * expires.
 *
 * A backup locks its own directory, and shares a lock on its base. A round of `--every` and a scrub lock the
 * repository. Commands that only read take no lock, so they work with read-only credentials.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { z } from 'zod';
import { RingfoldError } from '../../../core/errors.js';
import { momentText } from '../../../lib/time/moment.js';
import { pause } from '../pause.js';
import { deleteFile, join, kindOf, list, readText, writeText } from './files.js';

/** Each kind of lock, and the kinds in the same directory that exclude it. */
const EXCLUDED_BY = {
  /** In a repository: for rewriting or deleting its backups, and for a round of `--every`. */
  repository: ['repository'],
  /** In a repository: for updating a removal log. */
  ledger: ['ledger'],
  /** In a backup's directory: for making or deleting that backup. */
  write: ['write', 'base'],
  /** In a backup's directory: for continuing that backup. */
  base: ['write'],
} as const;

export type LockKind = keyof typeof EXCLUDED_BY;

export interface LockRequest {
  /** The directory to lock. It must exist. */
  directory: string;
  kind: LockKind;
  /** The command that takes the lock, such as `ringfold backup scrub`. Other processes name it in their messages. */
  command: string;
  signal: AbortSignal;
  /**
   * If given, the process waits for a running holder instead of failing. Called once, with a sentence that names the
   * holder.
   */
  onWait?: (message: string) => unknown;
}

const RENEWAL_MS = 10_000;
/** Age of a lock left by a killed process on another machine. Past this limit, the lock expires. */
const LOCK_EXPIRY_MS = 60_000;
/**
 * A holder trusts its lock for this long after a renewal. That is less than `LOCK_EXPIRY_MS`, so a request in flight
 * has time to finish before another process takes the lock over.
 */
const TRUSTED_MS = 45_000;
const POLL_MS_MIN = 25;
const POLL_MS_MAX = 2000;
/** A process that waits for a lock gets it if it is free for this long. */
export const HANDOVER_MS = 2 * POLL_MS_MAX;
/**
 * Attempts to take a lock before it is reported as in use. One is too few, because two processes that arrive together
 * both step back.
 */
const ATTEMPTS_MIN = 4;

const LOCK_FILE = /^\.lock-([a-z]+)-[0-9a-f-]{36}$/;

const HOLDER = z.object({
  command: z.string(),
  host: z.string(),
  pid: z.int().positive(),
  /** Equal for processes that see the same process ids. */
  pidSpace: z.string(),
  since: z.string(),
});

type Holder = z.infer<typeof HOLDER>;

interface Rival {
  name: string;
  modifiedAtMs: number;
  holder: Holder | undefined;
}

/** Also true for the draft of a lock file. */
export function isLockFile(name: string, kind?: LockKind): boolean {
  return name.startsWith(`.lock-${kind ?? ''}`);
}

/** Runs `work` under a lock. @throws DATA_DIRECTORY_IN_USE if another process holds it and there is no `onWait` */
export async function withLock<Result>(
  request: LockRequest,
  work: (lock: Lock) => Promise<Result>,
): Promise<Result> {
  const lock = await Lock.take(request);
  try {
    return await work(lock);
  } finally {
    await lock.release();
  }
}

export class Lock {
  /** The name of its file. */
  readonly name: string;
  readonly #request: LockRequest;
  readonly #file: string;
  readonly #text: string;
  #renewedAtMs = 0;
  #renewal: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  private constructor(request: LockRequest) {
    this.#request = request;
    this.name = `.lock-${request.kind}-${randomUUID()}`;
    this.#file = join(request.directory, this.name);
    const holder: Holder = {
      command: request.command,
      host: hostname(),
      pid: process.pid,
      pidSpace: pidSpace(),
      since: momentText(Date.now()),
    };
    this.#text = `${JSON.stringify(holder)}\n`;
  }

  /** Acquires a lock, and renews it until the caller releases it. @throws as `withLock` */
  static async take(request: LockRequest): Promise<Lock> {
    const lock = new Lock(request);
    try {
      await lock.#acquire();
    } catch (thrown) {
      await lock.release();
      throw thrown;
    }
    lock.#timer = setInterval(() => lock.#renew(), RENEWAL_MS).unref();
    return lock;
  }

  /**
   * Checks that this process still holds the lock. Call it before each step that would harm another holder.
   * @throws DATA_DIRECTORY_IN_USE if the lock is lost
   */
  async check(): Promise<void> {
    if ((await readText(this.#file)) !== undefined && this.#isFresh()) return;
    const { directory } = this.#request;
    if ((await kindOf(directory)) === undefined)
      throw new RingfoldError('INVALID_ARGUMENT', `${directory}: there is no such directory any more`);
    throw inUse(
      directory,
      `${directory}: the lock of this command was deleted or has expired, so another process may be ` +
        'writing there. Run the command again',
    );
  }

  /** Never throws: a lock file that stays behind expires. */
  async release(): Promise<void> {
    clearInterval(this.#timer);
    await this.#renewal;
    if (this.#renewedAtMs > 0) await deleteFile(this.#file).catch(() => undefined);
  }

  async #acquire(): Promise<void> {
    const { directory, signal, onWait } = this.#request;
    const firstSeen = new Map<string, number>();
    let hasReported = false;
    for (let attempt = 1; ; attempt++) {
      await this.#write();
      const rival = await this.#findRival();
      if (rival === undefined) return;
      await deleteFile(this.#file);
      if (!firstSeen.has(rival.name)) firstSeen.set(rival.name, rival.modifiedAtMs);
      // Only a renewal shows that a process on another machine still runs.
      const isRunning = isHere(rival.holder) || firstSeen.get(rival.name) !== rival.modifiedAtMs;
      if (attempt >= ATTEMPTS_MIN) {
        const message = `${directory} is in use by ${holderText(rival.holder)}`;
        if (onWait === undefined && isRunning) throw inUse(directory, `${message}. Wait until it has ended`);
        if (!hasReported) await onWait?.(`${message}: waiting for it`);
        hasReported = true;
      }
      const delayMs = Math.min(POLL_MS_MAX, POLL_MS_MIN * 2 ** attempt) * Math.random();
      await pause(delayMs, signal, `stopped while waiting for the lock of ${directory}`);
    }
  }

  /** Returns another process's lock that excludes this one, if any. Deletes the stale lock files that it meets. */
  async #findRival(): Promise<Rival | undefined> {
    const { directory, kind } = this.#request;
    const files = (await list(directory)).filter((entry) => entry.kind === 'file');
    // Both times come from the store, so the clocks of the machines do not matter.
    const nowMs = files.find(({ name }) => name === this.name)?.modifiedAtMs;
    if (nowMs === undefined)
      throw new RingfoldError(
        'STORAGE_FAILED',
        `${directory} does not list a file that was just written there. Backups need a store with consistent listings`,
        { details: { backup: directory } },
      );
    const excluding: readonly string[] = EXCLUDED_BY[kind];
    for (const { name, modifiedAtMs } of files) {
      if (name === this.name || !excluding.includes(LOCK_FILE.exec(name)?.[1] ?? '')) continue;
      const file = join(directory, name);
      if (nowMs - modifiedAtMs <= LOCK_EXPIRY_MS) {
        const text = await readText(file).catch((thrown) => unlessRefused(thrown, ''));
        if (text === undefined) continue;
        const holder = parseHolder(text);
        if (holder === undefined || !isHere(holder) || isAlive(holder.pid))
          return { name, modifiedAtMs, holder };
      }
      await deleteFile(file).catch((thrown) => unlessRefused(thrown, undefined));
    }
    return undefined;
  }

  async #write(): Promise<void> {
    const startedAtMs = Date.now();
    await writeText(this.#file, this.#text);
    this.#renewedAtMs = startedAtMs;
  }

  #renew(): void {
    this.#renewal ??= this.#tryRenewal().finally(() => {
      this.#renewal = undefined;
    });
  }

  async #tryRenewal(): Promise<void> {
    const startedAtMs = Date.now();
    try {
      await this.check();
      await writeText(this.#file, this.#text);
      // A write that took too long may have brought back a lock that a rival had already taken over.
      if (this.#isFresh()) this.#renewedAtMs = startedAtMs;
    } catch {
      // The next renewal tries again, and `check` reports a lock that has expired.
    }
  }

  #isFresh(): boolean {
    return Date.now() - this.#renewedAtMs < TRUSTED_MS;
  }
}

function inUse(directory: string, message: string): RingfoldError {
  return new RingfoldError('DATA_DIRECTORY_IN_USE', message, { details: { backup: directory } });
}

/**
 * Returns `result` if access to a lock file was refused, and rethrows other errors. Another user's lock file may be
 * unreadable, and credentials may lack the right to delete. Such a lock still expires.
 */
function unlessRefused<Result>(thrown: unknown, result: Result): Result {
  const { code } = RingfoldError.from(thrown);
  if (code === 'INVALID_ARGUMENT' || code === 'PERMISSION_DENIED') return result;
  throw thrown;
}

function parseHolder(text: string): Holder | undefined {
  try {
    return HOLDER.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

function holderText(holder: Holder | undefined): string {
  if (holder === undefined) return 'another process';
  return `\`${holder.command}\` (process ${holder.pid} on ${holder.host}, since ${holder.since})`;
}

function isHere(holder: Holder | undefined): boolean {
  return holder?.pidSpace === pidSpace();
}

/**
 * Identifies the namespace of this process's id. The host name is only a fallback, because containers can share it and
 * still have their own process ids.
 */
function pidSpace(): string {
  try {
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return hostname();
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
