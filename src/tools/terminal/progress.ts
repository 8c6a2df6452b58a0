import { SingleBar } from 'cli-progress';
import type { Session } from './session.js';

/** Shows the progress of a long command: a bar on a terminal, or an occasional line in a log. */
export interface Progress {
  /** @param done in the unit of the total @param note extra text, such as a rate */
  update(done: number, note: string): void;
  stop(): void;
}

const LINE_INTERVAL_MS = 5000;

/**
 * @param total undefined if unknown: then only the notes are shown, without a bar
 * @param hasEstimate false if the notes give the time left, so that the bar needs no estimate of its own
 */
export function startProgress(
  { settings, terminal, notes }: Session,
  name: string,
  total?: number,
  { hasEstimate = true } = {},
): Progress {
  // Show no progress with `--json`, because scripts need only the summary.
  if (settings.json) return { update: () => {}, stop: () => {} };
  if (terminal.stderr.isTTY) return barProgress(terminal.stderr, name, total, hasEstimate);
  return lineProgress((line) => void notes.line(line), terminal.monotonicMs, name, total);
}

/** Leaves room for the text beside the bar. */
const BAR_COLUMNS = 20;

/** @param seconds the library passes a string while it has no estimate */
function timeLeft(seconds: unknown): string {
  if (typeof seconds !== 'number') return '';
  return seconds < 60 ? `${seconds} s left` : `${Math.round(seconds / 60)} min left`;
}

function barProgress(
  stream: NodeJS.WritableStream,
  name: string,
  total: number | undefined,
  hasEstimate: boolean,
): Progress {
  const bar = new SingleBar({
    stream,
    format: total ? `${name} [{bar}] {percentage}%  {note}  {eta_formatted}` : `${name}  {note}`,
    clearOnComplete: true,
    hideCursor: true,
    etaBuffer: 100,
    barsize: BAR_COLUMNS,
    formatTime: hasEstimate ? timeLeft : () => '',
  });
  bar.start(total ?? 0, 0, { note: '' });
  return {
    update: (done, note) => bar.update(done, { note }),
    stop: () => bar.stop(),
  };
}

function lineProgress(
  write: (line: string) => void,
  nowMs: () => number,
  name: string,
  total: number | undefined,
): Progress {
  let writtenAtMs = nowMs();
  return {
    update(done, note) {
      if (nowMs() - writtenAtMs < LINE_INTERVAL_MS) return;
      writtenAtMs = nowMs();
      const percentage = total ? ` ${Math.floor((done / total) * 100)}%` : '';
      write(`${name}${percentage}  ${note}`);
    },
    stop() {},
  };
}
