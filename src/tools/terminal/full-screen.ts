import { emitKeypressEvents, type Key } from 'node:readline';
import { columnsOf, type Terminal } from './terminal.js';

/** Switches to the alternate screen, hides the cursor, clips long lines, and has pasted text marked. */
const ENTER = '\u001b[?1049h\u001b[?25l\u001b[?7l\u001b[?2004h';
const LEAVE = '\u001b[?2004l\u001b[?7h\u001b[?25h\u001b[?1049l';
const HOME = '\u001b[H';
const ERASE_LINE = '\u001b[2K';

/** For a terminal that does not report its height. */
const DEFAULT_ROWS = 24;
/**
 * Keys that wait for an earlier key's action in `ringfold cluster`. Past this limit, further keys are ignored, except
 * Ctrl-C.
 */
const WAITING_KEYS_MAX = 64;

export interface ScreenSize {
  readonly width: number;
  readonly height: number;
}

export interface ScreenListener {
  /** Gets a name such as `k` or `up`. The next key waits for the result, which must not reject. */
  onKey(name: string): Promise<void>;
  onResize(): void;
}

/** Takes over a terminal until `close`, an interrupt or the end of the process, and then restores it. */
export class FullScreen {
  /** False if the input is not a terminal. */
  readonly hasKeys: boolean;
  readonly #terminal: Terminal;
  readonly #listener: ScreenListener;
  readonly #keys: string[] = [];
  #frame = '';
  #isPasting = false;
  #isClosed = false;

  constructor(terminal: Terminal, listener: ScreenListener) {
    this.#terminal = terminal;
    this.#listener = listener;
    const { stdin, stdout, interrupted } = terminal;
    this.hasKeys = stdin.setRawMode !== undefined;
    if (this.hasKeys) {
      // Reading and `setRawMode` fail on a closed terminal. SIGHUP may not come if a shell has disowned the process.
      for (const event of ['error', 'end']) stdin.on(event, () => terminal.interrupt?.());
      emitKeypressEvents(stdin);
      stdin.setRawMode?.(true);
      stdin.on('keypress', this.#onKeypress);
    }
    stdout.write(ENTER);
    stdout.on('resize', this.#onResize);
    interrupted.addEventListener('abort', this.close);
    process.once('exit', this.close);
  }

  get size(): ScreenSize {
    const { stdout } = this.#terminal;
    return { width: columnsOf(stdout), height: stdout.rows || DEFAULT_ROWS };
  }

  /** Shows lines that the caller has made printable. An unchanged screen is left alone, so that text can be copied. */
  draw(lines: readonly string[]): void {
    const frame = Array.from({ length: this.size.height }, (_, at) => ERASE_LINE + (lines[at] ?? '')).join(
      '\n',
    );
    if (this.#isClosed || frame === this.#frame) return;
    this.#frame = frame;
    this.#terminal.stdout.write(HOME + frame);
  }

  /** Idempotent. */
  readonly close = (): void => {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { stdin, stdout } = this.#terminal;
    process.off('exit', this.close);
    stdout.off('resize', this.#onResize);
    stdout.write(LEAVE);
    if (!this.hasKeys) return;
    stdin.off('keypress', this.#onKeypress);
    stdin.setRawMode?.(false);
    stdin.pause();
  };

  readonly #onResize = (): void => {
    this.#frame = '';
    this.#listener.onResize();
  };

  readonly #onKeypress = (_text: unknown, { name = '', ctrl, meta }: Key): void => {
    // In raw mode, Ctrl-C is a key and sends no signal.
    if (ctrl && name === 'c') this.#terminal.interrupt?.();
    // A command that is pasted into the wrong window must not act as keys.
    else if (name.startsWith('paste-')) this.#isPasting = name === 'paste-start';
    else if (!this.#isPasting && this.#keys.length < WAITING_KEYS_MAX) {
      this.#keys.push(ctrl || meta ? `modified-${name}` : name);
      if (this.#keys.length === 1) void this.#handleKeys();
    }
  };

  async #handleKeys(): Promise<void> {
    while (this.#keys.length > 0 && !this.#isClosed) {
      await this.#listener.onKey(this.#keys[0]!);
      this.#keys.shift();
    }
  }
}
