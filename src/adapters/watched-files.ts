import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { importedPaths, isLocalSource, moduleCache, realPathOf } from './local-sources.js';

/** Files are polled, because polling also sees a replacement by rename, and changes on container or network mounts. */
const POLL_INTERVAL_MS = 200;

const ABSENT = '';

/**
 * Model files and the local files that they import. Relative imports are read from the source text, because a file
 * that is missing or does not compile never reaches the module cache. The cache adds aliases and computed imports.
 */
export class WatchedFiles {
  readonly #roots: readonly string[];
  /** The local modules that loading has ever put into the cache. */
  readonly #modules = new Set<string>();
  /** Each file's inode, size and times as of the last load, by path. */
  #stamps = new Map<string, string>();

  constructor(paths: readonly string[]) {
    this.#roots = paths.map((path) => resolve(path));
  }

  /** Runs `load` so that it reads the files again. A change from this call on counts as new. */
  async reload<Result>(load: () => Promise<Result>): Promise<Result> {
    this.#stamps = new Map();
    for (const path of [...this.#roots, ...this.#modules]) this.#add(path);
    for (const path of this.#stamps.keys()) delete moduleCache[path];
    const cached = new Set(Object.keys(moduleCache));
    try {
      return await load();
    } finally {
      for (const path of Object.keys(moduleCache)) {
        if (cached.has(path) || !isLocalSource(path)) continue;
        this.#modules.add(path);
        this.#add(path);
      }
    }
  }

  /** Returns the files that have changed since the last load, once writing has paused. Empty after `stopped`. */
  async nextChange(stopped: AbortSignal): Promise<string[]> {
    let lastSeen = '';
    for (;;) {
      await setTimeout(POLL_INTERVAL_MS, undefined, { signal: stopped }).catch(() => undefined);
      if (stopped.aborted) return [];
      const changed = [...this.#stamps].flatMap(([path, stamp]) => (stampOf(path) === stamp ? [] : [path]));
      const seen = changed.map((path) => `${path} ${stampOf(path)}`).join('\n');
      if (changed.length > 0 && seen === lastSeen) return changed;
      lastSeen = seen;
    }
  }

  /** Whether the last load may have used an old version of this JavaScript file. Node.js imports a module only once. */
  mayBeStale(path: string): boolean {
    const isImported = /\.m?js$/.test(path) && (this.#stamps.get(path) ?? ABSENT) !== ABSENT;
    return isImported && !(path in moduleCache) && !(realPathOf(path) in moduleCache);
  }

  #add(path: string): void {
    if (this.#stamps.has(path)) return;
    const stamp = stampOf(path);
    this.#stamps.set(path, stamp);
    if (stamp === ABSENT) return;
    this.#add(realPathOf(path));
    for (const imported of importedPaths(path)) this.#add(imported);
  }
}

/** It ignores errors, because a file may vanish at any moment. The loader reports a missing file. */
function stampOf(path: string): string {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat?.isFile() ? `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}` : ABSENT;
  } catch {
    return ABSENT;
  }
}
