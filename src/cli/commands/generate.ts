import type { Command } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { generateShop, type ShopPlan } from '../../tools/generate/generate-shop.js';
import { failureError, stopError } from '../../tools/import/report/import-errors.js';
import { progressNote, summaryJson, summaryText } from '../../tools/import/report/import-summary.js';
import { parseCount, parseSeed, parseTime } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { startProgress } from '../../tools/terminal/progress.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface GenerateCommandOptions {
  seed: number;
  customers: number;
  eventsPerCustomer?: number;
  from: Date;
  until: Date;
  send?: boolean;
}

/** The default dates are fixed, so that the same command generates the same shop on any day. */
const FROM = '2024-01-01';
const UNTIL = '2026-01-01';

export function addGenerateCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('generate')
    .description('Generate sample customers of a shop.')
    .option('--seed <number>', 'the same seed gives the same customers', parseSeed, 1)
    .option('--customers <count>', 'number of customers', parseCount, 100)
    .option('--events-per-customer <count>', 'events per customer (default: mostly 5 to 50)', parseCount)
    .option('--from <time>', `time of the first events (default: ${FROM})`, parseTime)
    .option('--until <time>', `time of the last events (default: ${UNTIL})`, parseTime)
    .option('--send', 'append the events instead of printing them')
    .addHelpText('after', EXAMPLES);
  setAction<GenerateCommandOptions>(command, parts, (session, options) => {
    const plan = {
      ...options,
      from: options.from ?? new Date(FROM),
      until: options.until ?? new Date(UNTIL),
    };
    return options.send ? sendShop(session, plan) : printShop(session, plan);
  });
}

const EXAMPLES = `
Examples:
  $ ringfold generate --customers 3
  $ ringfold generate --seed 7 --customers 1000 --send
  $ ringfold generate --customers 1000000 | gzip > shop.jsonl.gz

\`ringfold import\` reads the printed events. Sending the same customers again
changes nothing; for more customers, raise --customers. Every seed uses the same
ids, so another --seed adds its events to the same customers.`;

const APPENDS_PER_TURN = 500;

async function printShop(session: Session, plan: ShopPlan): Promise<ExitCode> {
  let count = 0;
  for (const append of generateShop(plan)) {
    await session.out.line(JSON.stringify(append));
    // Writes to a file never wait, so yield to the event loop to notice Ctrl-C.
    if (++count % APPENDS_PER_TURN === 0) await new Promise(setImmediate);
    if (session.stopped.aborted) throw new RingfoldError('CANCELLED', 'stopped while printing');
  }
  return EXIT.ok;
}

async function sendShop(session: Session, plan: ShopPlan): Promise<ExitCode> {
  // Loaded lazily, because printing does not need the import's stages.
  const { appendShop } = await import('../../tools/generate/append-shop.js');
  const progress = startProgress(session, 'generate', plan.customers);
  const { totals, failure } = await appendShop(session, plan, (customers, soFar) =>
    progress.update(customers, progressNote(soFar)),
  );
  progress.stop();
  await session.out.line(
    session.settings.json
      ? JSON.stringify(summaryJson(SHOP_NAME, totals))
      : summaryText(totals, 'append', session.colours),
  );
  if (failure !== undefined) throw failureError(failure, SHOP_NAME, totals, session.stopped);
  if (totals.stoppedAt !== undefined) throw stopError(totals.stoppedAt, SHOP_NAME, totals);
  return EXIT.ok;
}

/** The name that messages show in place of an import's file name. */
const SHOP_NAME = 'generated shop';
