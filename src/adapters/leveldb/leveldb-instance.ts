import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StoreError } from '../../ports/key-value-store.js';
import type { WriteGate } from '../level/write-gate.js';
import { Compactions } from './compaction.js';
import { KeyScrubber } from './key-scrubber.js';
import type { LevelDbSettings } from './leveldb-options.js';
import { NativeLevel } from './native-level.js';
import { markRepaired } from './repair/repair-mark.js';
import { manifestName } from './verify/file-names.js';
import { type LiveFiles, ManifestReader } from './verify/manifest.js';

/** LevelDB from one open to the next close, with the MANIFEST that it has begun. Its calls must not overlap. */
export class LevelDbInstance {
  readonly level: NativeLevel;
  readonly compactions: Compactions;
  readonly #manifest: ManifestReader;
  readonly #scrubber: KeyScrubber;
  #manifestBytesAtOpen = 0;

  private constructor(level: NativeLevel, manifestPath: string, gate: WriteGate) {
    this.level = level;
    this.compactions = new Compactions(this.level, gate, () => this.liveFiles());
    this.#scrubber = new KeyScrubber(manifestPath);
    this.#manifest = new ManifestReader(manifestPath, (edit) => this.#scrubber.record(edit));
  }

  /** The store must be repaired, because this marks it so. */
  static async open(settings: LevelDbSettings, gate: WriteGate): Promise<LevelDbInstance> {
    const { directory } = settings;
    const level = await NativeLevel.open(directory, {
      writeBufferSize: settings.writeBufferSizeBytes,
      cacheSize: settings.cacheSizeBytes,
      maxOpenFiles: settings.openFilesMax,
      maxFileSize: settings.tableSizeBytesMax,
    });
    try {
      const name = manifestName(await readFile(join(directory, 'CURRENT'), 'latin1'));
      if (name === undefined) throw new StoreError('damaged', 'CURRENT names no MANIFEST');
      const instance = new LevelDbInstance(level, join(directory, name), gate);
      await markRepaired(directory);
      // A crash, or an earlier version, may have left keys behind.
      await instance.scrub();
      instance.#manifestBytesAtOpen = await instance.manifestBytes();
      return instance;
    } catch (thrown) {
      await level.close();
      throw thrown;
    }
  }

  /** What MANIFEST needed to list the tables. */
  get manifestBytesAtOpen(): number {
    return this.#manifestBytesAtOpen;
  }

  async manifestBytes(): Promise<number> {
    return (await stat(this.#manifest.path)).size;
  }

  /** Returns the files as they are now. The next call changes the result. */
  async liveFiles(): Promise<LiveFiles> {
    // A record that LevelDB is appending looks torn, and is read next time.
    const end = await this.#manifest.readOn();
    if (end.kind === 'damaged')
      throw new StoreError('damaged', `${this.#manifest.path}: ${end.problem.what}`);
    return this.#manifest.live;
  }

  /** Erases the keys in LevelDB's own bookkeeping, except the bounds of tables that are still on disk. */
  async scrub(): Promise<void> {
    await this.#scrubber.scrub(await this.liveFiles());
  }
}
