import { LineWriter } from './line-writer.js';

/** The most lines that are held back. Further ones are dropped, and only their number is reported. */
const HELD_LINES_MAX = 1000;

/** Writes a command's remarks to stderr. It can hold them back, because with `--json` an error must be alone there. */
export class NoteWriter extends LineWriter {
  /** The lines that are held back. Undefined while lines are written at once. */
  #held: string[] | undefined;
  #omitted = 0;

  hold(): void {
    this.#held ??= [];
  }

  /** Writes the held lines, and later ones at once. Call it before a prompt, or before running until stopped. */
  async release(): Promise<void> {
    const text = this.takeHeld();
    if (text !== undefined) await super.exactLine(text);
  }

  /** Stops holding, and returns the held lines without writing them; undefined if there are none. */
  takeHeld(): string | undefined {
    const lines = this.#held ?? [];
    this.#held = undefined;
    if (lines.length === 0) return undefined;
    return [...lines, ...(this.#omitted > 0 ? [`… and ${this.#omitted} more`] : [])].join('\n');
  }

  override async exactLine(text: string): Promise<void> {
    if (this.#held === undefined) await super.exactLine(text);
    else if (this.#held.length < HELD_LINES_MAX) this.#held.push(text);
    else this.#omitted++;
  }
}
