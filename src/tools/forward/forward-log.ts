import { printable } from '../../lib/text/printable.js';
import type { NoteWriter } from '../terminal/note-writer.js';

const WARNING_INTERVAL_MS = 10_000;

type Topic = 'event' | 'parking' | 'removal' | 'checkpoint' | 'throttle' | 'pause' | 'skip';

/** A forwarder's remarks on stderr. */
export class ForwardLog {
  readonly #notes: NoteWriter;
  readonly #warnedAtMs = new Map<Topic, number>();

  constructor(notes: NoteWriter) {
    this.#notes = notes;
  }

  say(text: string): void {
    // Forwarding continues if stderr is gone.
    this.#notes.line(printable(text)).catch(() => undefined);
  }

  /** Drops the warning if its topic had one recently. */
  warn(topic: Topic, text: string, intervalMs = WARNING_INTERVAL_MS): void {
    const nowMs = performance.now();
    if (nowMs - (this.#warnedAtMs.get(topic) ?? Number.NEGATIVE_INFINITY) < intervalMs) return;
    this.#warnedAtMs.set(topic, nowMs);
    this.say(`warning: ${text}`);
  }
}
