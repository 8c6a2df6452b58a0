import { type Command, Option } from 'commander';
import { checkConsumerName } from '../../core/check-names.js';
import { RingfoldError } from '../../core/errors.js';
import { type Selection, type SelectionOptions, selectionOf } from '../../tools/forward/event-selection.js';
import { forward } from '../../tools/forward/forward.js';
import { sampleMessage } from '../../tools/forward/messages.js';
import type { Receiver } from '../../tools/forward/receiver.js';
import { collect, parseCount, parseCountOrZero } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { Connect, ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface ForwardOptions extends SelectionOptions {
  url: string;
  destination?: string;
  category?: string[];
  imported?: boolean;
  fromBeginning?: boolean;
  concurrency?: number;
  retries?: number;
  test?: boolean;
}

const RETRIES = 9;

export function addForwardCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('forward')
    .description("Post events, or a segment's new members, to a URL.")
    .argument('<name>', "the consumer's name; processes with the same name share the events")
    .requiredOption('--url <url>', 'where to post the messages')
    .addOption(
      new Option('--segment <name>', 'send the persons who enter this segment').conflicts([
        'aggregate',
        'imported',
        'destination',
        'category',
      ]),
    )
    .option('--type <eventType>', 'only events of this type; may be repeated', collect)
    .option('--aggregate <type>', 'events of this aggregate; may be repeated (default: customer)', collect)
    .option('--destination <name>', "the receiver's name in the integrations of tracked messages")
    .option(
      '--category <name>',
      'a consent category that the receiver needs, or none; may be repeated',
      collect,
    )
    .option('--imported', 'also send imported events; opt-outs always are')
    .option('--from-beginning', 'start with the stored events, if the name is new')
    .option('--concurrency <count>', 'events that are sent at a time (default: 16)', parseCount)
    .option(
      '--retries <count>',
      `retries before a refused message is parked (default: ${RETRIES})`,
      parseCountOrZero,
    )
    .option('--test', 'send one sample and exit; needs no node')
    .addHelpText('after', EXAMPLES);
  setAction<ForwardOptions, [string]>(command, parts, (session, options, name) =>
    run(session, parts.connect, options, name),
  );
}

const EXAMPLES = `
Examples:
  $ ringfold forward win-back --url https://example.com/in --segment lapsed
  $ ringfold forward orders --url https://example.com/in --type order-placed
  $ ringfold forward orders --url https://example.com/in --test

Messages are signed with RINGFOLD_WEBHOOK_SECRET, as Standard Webhooks
describes. RINGFOLD_WEBHOOK_HEADERS adds headers, one "Name: value" per line.
HTTPS_PROXY, HTTP_PROXY and NO_PROXY choose a proxy.

Removals are always sent too. With --segment, --type chooses among
entered (the default), left, backfill-entered and backfill-left.
See docs/guides/forward-events.md.`;

async function run(
  session: Session,
  connect: Connect,
  options: ForwardOptions,
  name: string,
): Promise<ExitCode> {
  checkConsumerName(name);
  refuseOptionsIn(options.url);
  const selection = selectionOf(options);
  const { destination, category = [] } = options;
  if ([destination, ...category].some((one) => one?.trim() === ''))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      '--destination and --category need a name, as tracked messages spell it',
    );
  const categories = categoriesOf(category);
  // Loaded lazily, because other commands do not need the libraries for proxies.
  const { Receiver } = await import('../../tools/forward/receiver.js');
  const receiver = new Receiver(options.url, session.terminal.environment);
  try {
    if (options.test) return await sendSample(session, receiver, selection);
    await session.notes.release();
    const { imported = false, retries = RETRIES, concurrency } = options;
    const from = options.fromBeginning ? 'beginning' : 'now';
    const client = await connectToNodes(session, connect);
    const settings = {
      ...selection,
      name,
      destination,
      categories,
      from,
      imported,
      concurrency,
      retries,
    } as const;
    return await forward(session, client, receiver, settings).finally(() => client.close());
  } finally {
    receiver.close();
  }
}

function categoriesOf(given: readonly string[]): readonly string[] | undefined {
  if (!given.includes('none')) return given.length > 0 ? given : undefined;
  if (given.length === 1) return [];
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    '--category none says that the receiver needs no consent, so it cannot be used with another --category',
  );
}

/** systemd reads an unclosed quote up to the end of the line. A filter that is lost in the URL would send all events. */
function refuseOptionsIn(url: string): void {
  if (!/\s--[a-z]/.test(url)) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    "--url contains another option. Check the quotes; in a URL, write ' as %27 and a space as %20",
  );
}

/** Passes `addresses`, which are not probed: unlike other commands, this one waits while all nodes are down. */
async function connectToNodes(session: Session, connect: Connect) {
  const { address: _, ...options } = await session.connectOptions(session.settings.address);
  return await connect({ ...options, addresses: session.settings.address.split(','), discover: false });
}

async function sendSample(session: Session, receiver: Receiver, selection: Selection): Promise<ExitCode> {
  const message = sampleMessage(selection);
  const { kind, text } = await receiver.post(message);
  if (kind !== 'accepted') throw new RingfoldError('UNAVAILABLE', `the sample was not accepted: ${text}`);
  await session.out.line(session.settings.json ? JSON.stringify(message) : `Sent a sample: ${text}.`);
  return EXIT.ok;
}
