import { type FileHandle, open, rm } from 'node:fs/promises';

const PENDING_LENGTH_MAX = 256 * 1024;

/** Collects lines that are saved from a damaged store. The file is created with the first line. */
export class SalvageFile {
  readonly path: string;
  lineCount = 0;
  private file: FileHandle | undefined;
  private pending = '';

  constructor(path: string) {
    this.path = path;
  }

  async line(text: string): Promise<void> {
    this.lineCount++;
    this.pending += `${text}\n`;
    if (this.pending.length >= PENDING_LENGTH_MAX) await this.writePending();
  }

  /** Makes all lines durable, and closes the file. */
  async finish(): Promise<void> {
    await this.writePending();
    await this.file?.sync();
    await this.file?.close();
  }

  /** Deletes the file. */
  async discard(): Promise<void> {
    await this.file?.close();
    // If the name was already taken, that file is not ours to remove.
    if (this.file !== undefined) await rm(this.path, { force: true });
  }

  private async writePending(): Promise<void> {
    if (this.pending === '') return;
    // Never replace an existing file. The lines hold customers' data, so only the file's owner may read them.
    this.file ??= await open(this.path, 'wx', 0o600);
    await this.file.writeFile(this.pending);
    this.pending = '';
  }
}
