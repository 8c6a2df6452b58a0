import { type Command, Option } from 'commander';
import type { ConsumeOptions } from '../../client/consume-types.js';
import type {
  RedactionItem,
  RemovalItem,
  SubscribeWithRedactionsOptions,
  Subscription,
  SubscriptionItem,
} from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { printable } from '../../lib/text/printable.js';
import { collect, parseCount, parseCountOrZero, parseDeadline } from '../../tools/input/arguments.js';
import { AcknowledgedOutput } from '../../tools/tail/acknowledged-output.js';
import { CheckpointFile } from '../../tools/tail/checkpoint-file.js';
import { CheckpointSaver } from '../../tools/tail/checkpoint-saver.js';
import { consumeByCommand } from '../../tools/tail/command-consumer.js';
import { CommandRuns } from '../../tools/tail/command-runs.js';
import type { Delivery } from '../../tools/tail/delivery.js';
import { jsonLineOf, nameOf, textLineOf } from '../../tools/tail/item-line.js';
import { PrintedOutput } from '../../tools/tail/printed-output.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface TailCommandOptions {
  fromBeginning?: boolean;
  checkpoint?: string;
  checkpointFile?: string;
  aggregate?: string[];
  type?: string[];
  removals?: boolean;
  redactions?: boolean;
  untilCaughtUp?: boolean;
  limit?: number;
  exec?: string;
  batch?: number;
  retries?: number;
  ack?: boolean;
  consumer?: string;
  imported: boolean;
  concurrency?: number;
  timeout?: number;
}

export function addTailCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('tail')
    .description('Follow the events of all customers.')
    .option('--from-beginning', 'start with the stored events, unless there is a checkpoint')
    .addOption(
      new Option('--checkpoint <text>', 'continue from this checkpoint').conflicts([
        'fromBeginning',
        'checkpointFile',
      ]),
    )
    .option('--checkpoint-file <file>', 'store the checkpoint here; the next run continues from it')
    .option('--aggregate <type>', 'only events of this aggregate; may be repeated', collect)
    .option('--type <eventType>', 'only events of this type; may be repeated', collect)
    .option('--removals', 'also print removals')
    .option('--redactions', 'also print removals and redactions')
    .option('--until-caught-up', 'exit after the events stored so far')
    .option('--limit <count>', 'maximum number of events', parseCount)
    .option('--exec <command>', 'run this command for each event, with the event as JSON on stdin')
    .option('--batch <count>', 'with --exec: maximum events per run, one per line (default: 1)', parseCount)
    .option(
      '--retries <count>',
      'with --exec: maximum retries for an event (default: no limit)',
      parseCountOrZero,
    )
    .addOption(new Option('--ack', 'read acknowledgements from stdin').conflicts('exec'))
    .addOption(
      new Option(
        '--consumer <name>',
        'with --exec: share the events with other processes of this name',
      ).conflicts([
        'checkpoint',
        'checkpointFile',
        'removals',
        'redactions',
        'untilCaughtUp',
        'limit',
        'batch',
      ]),
    )
    .option('--no-imported', 'with --consumer: leave out imported events')
    .option('--concurrency <count>', 'with --consumer: commands that run at a time (default: 1)', parseCount)
    .option('--timeout <duration>', 'with --consumer: time limit for one run (default: 60s)', parseDeadline)
    .addHelpText('after', EXAMPLES);
  setAction<TailCommandOptions>(command, parts, tail);
}

const EXAMPLES = `
Examples:
  $ ringfold tail
  $ ringfold tail --from-beginning --until-caught-up --json > events.jsonl
  $ ringfold tail --type order-placed --json | ./orders-to-warehouse
  $ ringfold tail --checkpoint-file mail.checkpoint --exec ./send-mail
  $ ringfold tail --consumer mail --type registered --exec ./send-mail

The checkpoint moves past an event once the --exec command has succeeded, or
--ack has received the acknowledgement. Without these options it moves once the
output has been read. After a crash some events are repeated; none is missed.
Output to a file counts as read once it is on disk. Output to a pipe counts as
read once it is written, except on Linux with a reader other than Node.js.

A failed command is retried after 1s, 2s, 4s and so on, at most 1m apart.
Ctrl-C lets a running command finish.

With --consumer the cluster keeps the position. $EVENT_ID is the same at every
attempt, and an event is parked after --retries: see \`ringfold consumers\`.
$EVENT_ATTEMPT counts from 1. --aggregate then defaults to customer.`;

async function tail(session: Session, options: TailCommandOptions): Promise<ExitCode> {
  checkCombination(options);
  await session.notes.release();
  if (!session.settings.json) await remarkOnTypos(session, options);
  if (options.consumer !== undefined)
    return await consumeByCommand(session, options.consumer, options.exec!, consumeOptionsOf(options));
  const file = options.checkpointFile === undefined ? undefined : new CheckpointFile(options.checkpointFile);
  const saved = options.checkpoint ?? (await file?.read());
  const subscribeOptions: SubscribeWithRedactionsOptions = {
    ...session.callOptions,
    from: saved === undefined ? (options.fromBeginning ? 'beginning' : 'now') : { checkpoint: saved },
    aggregates: options.aggregate,
    eventTypes: options.type,
    removals: options.removals === true || options.redactions === true,
    redactions: options.redactions === true,
  };
  return session.withClient(async (client) => {
    try {
      return await deliver(session, options, client.subscribe(subscribeOptions), file);
    } catch (thrown) {
      throw saved === undefined ? thrown : namingFile(thrown, file);
    }
  });
}

function consumeOptionsOf(options: TailCommandOptions): ConsumeOptions {
  const { fromBeginning, aggregate, type, concurrency = 1, timeout, retries } = options;
  return {
    from: fromBeginning ? 'beginning' : 'now',
    aggregates: aggregate,
    eventTypes: type,
    ...(!options.imported && { imported: false }),
    concurrency,
    timeoutMs: timeout,
    ...(retries !== undefined && { onFailure: 'park', attempts: retries + 1 }),
  };
}

async function remarkOnTypos({ notes }: Session, { aggregate, type }: TailCommandOptions): Promise<void> {
  if (aggregate === undefined && type === undefined) return;
  // Loaded lazily: it needs the built-in model, and most runs do not.
  const { filterTypos } = await import('../../tools/tail/filter-typos.js');
  for (const typo of filterTypos(aggregate, type)) await notes.prose(printable(`warning: ${typo}`));
}

async function deliver(
  session: Session,
  options: TailCommandOptions,
  subscription: Subscription<SubscriptionItem | RemovalItem | RedactionItem>,
  file: CheckpointFile | undefined,
): Promise<ExitCode> {
  const failed = new AbortController();
  const stopped = AbortSignal.any([session.stopped, failed.signal]);
  const end = () => subscription.close();
  const delivery = deliveryOf({ ...session, stopped }, options, end);
  const fail = () => {
    failed.abort();
    end();
  };
  const saver = file && new CheckpointSaver(file, subscription, delivery, fail);
  try {
    await follow(session, options, subscription, delivery, saver);
  } catch (thrown) {
    // Items already handed over may finish, but no new ones start.
    fail();
    throw thrown;
  } finally {
    end();
    try {
      // Without a checkpoint file, it does not matter whether printed lines were read.
      if (saver !== undefined || options.exec !== undefined) await delivery.settle();
    } finally {
      await saver?.close();
    }
  }
  return delivery instanceof CommandRuns && delivery.hasFailed ? EXIT.failed : EXIT.ok;
}

async function follow(
  { stopped }: Session,
  options: TailCommandOptions,
  subscription: Subscription<SubscriptionItem | RemovalItem | RedactionItem>,
  delivery: Delivery,
  saver: CheckpointSaver | undefined,
): Promise<void> {
  let count = 0;
  for await (const item of subscription) {
    // Items that are already buffered are left for the next run.
    if (stopped.aborted) throw new RingfoldError('CANCELLED', 'stopped');
    if (item.kind === 'caughtUp') {
      if (options.untilCaughtUp) return;
      continue;
    }
    saver?.taking();
    await delivery.hand(item);
    saver?.handedOver(item);
    if (++count === options.limit) return;
  }
}

function deliveryOf(session: Session, options: TailCommandOptions, end: () => void): Delivery {
  const { colours, columnsMax, settings } = session;
  const { exec: command, batch = 1, retries = Number.POSITIVE_INFINITY } = options;
  if (command !== undefined) {
    const run = { command, batchMax: batch, retriesMax: retries };
    return new CommandRuns(session, { ...run, lineOf: jsonLineOf, nameOf, onFailure: end });
  }
  const lineOf = settings.json ? jsonLineOf : textLineOf(colours, columnsMax);
  return options.ack ? new AcknowledgedOutput(session, lineOf, end) : new PrintedOutput(session, lineOf);
}

function checkCombination(options: TailCommandOptions): void {
  const { exec, batch, retries, ack, checkpointFile, consumer, concurrency, timeout } = options;
  if (consumer !== undefined && exec === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', '--consumer needs --exec');
  if (consumer === undefined && (concurrency !== undefined || timeout !== undefined))
    throw new RingfoldError('INVALID_ARGUMENT', '--concurrency and --timeout need --consumer');
  if (consumer === undefined && !options.imported)
    throw new RingfoldError('INVALID_ARGUMENT', '--no-imported needs --consumer');
  if (exec === undefined && (batch !== undefined || retries !== undefined))
    throw new RingfoldError('INVALID_ARGUMENT', '--batch and --retries need --exec');
  if (ack && checkpointFile === undefined)
    throw new RingfoldError('INVALID_ARGUMENT', '--ack needs --checkpoint-file');
}

/** Adds the file's path to the error, because the user has never seen the checkpoint in it. */
function namingFile(thrown: unknown, file: CheckpointFile | undefined): unknown {
  if (file === undefined || !(thrown instanceof RingfoldError) || thrown.code !== 'INVALID_CHECKPOINT')
    return thrown;
  // The file takes precedence over --from-beginning.
  const advice = thrown.message.includes('from the beginning')
    ? '. To start from the beginning, delete this file and use --from-beginning'
    : '';
  const message = `${file.path}: ${thrown.message}${advice}`;
  return new RingfoldError(thrown.code, message, { details: thrown.details, cause: thrown });
}
