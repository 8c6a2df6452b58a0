import { createInterface } from 'node:readline';
import { RingfoldError } from '../../core/errors.js';
import { printableLines } from '../../lib/text/printable.js';
import type { Session } from '../terminal/session.js';
import { splitSqlStatements } from './parse-sql.js';

const GREETING = 'End a query with a semicolon. `show tables;` lists the tables. Ctrl-D exits.';
const EXIT_WORDS = /^\s*[.\\]?(exit|quit|q)\s*;?\s*$/i;

/** Reads queries from the terminal until it closes. Ctrl-C stops the running query. The history stays in memory. */
export async function runPrompt(
  session: Session,
  run: (text: string, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { terminal, notes, colours, stopped } = session;
  await notes.release();
  await notes.prose(GREETING);
  const reader = createInterface({ input: terminal.stdin, output: terminal.stderr, signal: stopped });
  let text = '';
  let running: AbortController | undefined;
  let isClosed = false;
  const ask = () => {
    if (isClosed) return;
    reader.setPrompt(text === '' ? 'sql> ' : '...> ');
    reader.prompt();
  };
  reader.on('close', () => {
    isClosed = true;
  });
  reader.on('SIGINT', () => {
    if (running !== undefined) return running.abort();
    text = '';
    reader.write(null, { ctrl: true, name: 'e' });
    reader.write(null, { ctrl: true, name: 'u' });
    ask();
  });
  ask();
  for await (const line of reader) {
    if (text === '' && EXIT_WORDS.test(line)) break;
    text += `${line}\n`;
    const { statements, isTerminated } = splitSqlStatements(text);
    if (isTerminated && statements.length > 0) {
      running = new AbortController();
      await run(text, AbortSignal.any([running.signal, stopped])).catch(async (thrown: unknown) => {
        if (stopped.aborted) throw thrown;
        await notes.line(`${colours.red('error:')} ${printableLines(RingfoldError.from(thrown).message)}`);
      });
      running = undefined;
    }
    if (isTerminated) text = '';
    ask();
  }
  reader.close();
}
