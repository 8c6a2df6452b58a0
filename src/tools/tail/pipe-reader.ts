import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { Socket, type SocketConstructorOpts } from 'node:net';

/**
 * Observes the reader of the pipe that this process writes to. A write succeeds whether or not anybody reads it, but
 * Linux lets the writer inspect the other end.
 */
export class PipeReader {
  readonly #path: string;
  /** The target of the links in /proc that lead to the pipe. */
  readonly #name: string;
  /** The descriptor of the last reader that was found. */
  #knownPath: string | undefined;

  private constructor(descriptor: number, inode: number) {
    this.#path = `/proc/self/fd/${descriptor}`;
    this.#name = `pipe:[${inode}]`;
  }

  /** Returns undefined if the descriptor is not a pipe, or cannot be inspected. */
  static of(descriptor: number | undefined): PipeReader | undefined {
    if (descriptor === undefined || process.platform !== 'linux') return undefined;
    const stat = fstatSync(descriptor);
    if (!stat.isFIFO()) return undefined;
    const reader = new PipeReader(descriptor, stat.ino);
    try {
      closeSync(reader.#open());
      return reader;
    } catch {
      return undefined;
    }
  }

  /** Whether the pipe is empty. Takes nothing out of it. */
  async hasTakenAll(): Promise<boolean> {
    // With an empty buffer, a socket fails instead of reading as soon as there is data.
    const options: SocketConstructorOpts = {
      fd: this.#open(),
      readable: true,
      writable: false,
      onread: { buffer: new Uint8Array(0), callback: () => false },
    };
    const socket = new Socket(options);
    try {
      return await new Promise<boolean>((resolve) => {
        socket.on('error', () => resolve(false));
        socket.resume();
        // The event loop polls the pipe between the two callbacks.
        setImmediate(() => setImmediate(resolve, true));
      });
    } finally {
      socket.destroy();
    }
  }

  /** Whether a process of this user has the pipe open for reading. */
  async isThere(): Promise<boolean> {
    if (this.#knownPath !== undefined && (await this.#isReading(this.#knownPath))) return true;
    this.#knownPath = undefined;
    const processes = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
    for (const id of processes) {
      if (id === String(process.pid)) continue;
      const directory = `/proc/${id}/fd`;
      // The process may have exited, or belong to another user.
      const descriptors = await readdir(directory).catch(() => []);
      for (const descriptor of descriptors) {
        const path = `${directory}/${descriptor}`;
        if (!(await this.#isReading(path))) continue;
        this.#knownPath = path;
        return true;
      }
    }
    return false;
  }

  async #isReading(path: string): Promise<boolean> {
    try {
      return (await readlink(path)) === this.#name && ((await lstat(path)).mode & constants.S_IRUSR) !== 0;
    } catch {
      return false;
    }
  }

  #open(): number {
    return openSync(this.#path, constants.O_RDONLY | constants.O_NONBLOCK);
  }
}
