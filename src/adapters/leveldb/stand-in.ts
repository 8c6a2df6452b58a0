import { link, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { PRIVATE_DIRECTORY_MODE } from '../../lib/system/directories.js';
import { NativeLevel } from './native-level.js';
import { dataFiles } from './verify/file-names.js';
import type { LiveFiles } from './verify/manifest.js';
import { writeManifest } from './write-manifest.js';

/** Its directory within the store's. LevelDB leaves alone what it has no name for. */
const DIRECTORY_NAME = 'stand-in';
/** LevelDB's lowest setting, since the process has the store's files open as well. */
const OPEN_FILES_MAX = 74;

/**
 * A second database with the rows of a store, which answers reads while that store is closed and opened. `getSync`
 * cannot wait for that. Its tables are hard links, so nothing is copied: LevelDB never writes into a table.
 */
export class StandIn {
  readonly #store: string;
  readonly #directory: string;
  readonly #linked = new Set<number>();
  #level: NativeLevel | undefined;
  #removal: Promise<void> | undefined;

  constructor(store: string) {
    this.#store = store;
    this.#directory = join(store, DIRECTORY_NAME);
  }

  get hasScans(): boolean {
    return this.#level?.isIdle === false;
  }

  /** Links the tables that are not linked yet, and returns the files that it then has in full. */
  async linkTables(liveFiles: () => Promise<LiveFiles>): Promise<LiveFiles> {
    await mkdir(this.#directory, { recursive: true, mode: PRIVATE_DIRECTORY_MODE });
    let missing: number | undefined;
    for (;;) {
      const live = await liveFiles();
      if (missing !== undefined && live.tables.has(missing)) throw new Error(`table ${missing} is missing`);
      // A compaction may delete a table meanwhile. MANIFEST then names the ones that have replaced it.
      missing = await this.#linkAll(live);
      if (missing === undefined) return live;
    }
  }

  /** Opens it on linked tables. It has none of the rows that are still in the store's memory. */
  async open(live: LiveFiles): Promise<NativeLevel> {
    await writeManifest(this.#directory, live);
    this.#level = await NativeLevel.open(this.#directory, {
      createIfMissing: false,
      maxOpenFiles: OPEN_FILES_MAX,
    });
    return this.#level;
  }

  /** Removes it once its scans have ended. After a failure, the next call of `remove` tries again. */
  retire(): void {
    Promise.resolve(this.#level?.untilIdle())
      .then(() => this.remove())
      .catch(() => undefined);
  }

  /** Closes it and deletes its directory, also one that a crash has left. The links would keep erased rows on disk. */
  remove(): Promise<void> {
    this.#removal ??= Promise.resolve(this.#level?.close())
      .then(() => rm(this.#directory, { recursive: true, force: true }))
      .catch((thrown) => {
        this.#removal = undefined;
        throw thrown;
      });
    return this.#removal;
  }

  /** Returns the number of the first table whose file is gone. */
  async #linkAll({ tables }: LiveFiles): Promise<number | undefined> {
    const names = dataFiles(await readdir(this.#store)).tables;
    for (const number of tables.keys()) {
      if (this.#linked.has(number)) continue;
      const name = names.get(number);
      if (name === undefined) return number;
      try {
        await link(join(this.#store, name), join(this.#directory, name));
      } catch (thrown) {
        if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return number;
        throw thrown;
      }
      this.#linked.add(number);
    }
    return undefined;
  }
}
