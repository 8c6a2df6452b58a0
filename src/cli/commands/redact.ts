import type { Command } from 'commander';
import { printable } from '../../lib/text/printable.js';
import { parseRevision } from '../../tools/input/arguments.js';
import { readJsonArgument } from '../../tools/input/json-argument.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { awaitReceipt, receiptText } from '../output/erasure-receipt.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface RedactCommandOptions {
  aggregate: string;
  with?: string;
}

export function addRedactCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('redact')
    .description('Replace one value of a stored event, for good.')
    .argument('<customerId>', "the customer's id")
    .argument('<revision>', "the event's revision", parseRevision)
    .argument('<path>', 'the value, such as text, items[0].name or metadata.ip')
    .option('--aggregate <type>', 'the aggregate of the stream', 'customer')
    .option('--with <json>', 'the replacement, as JSON, @file or - for stdin (default: "[redacted]")')
    .addHelpText('after', EXAMPLES);
  setAction<RedactCommandOptions, [string, bigint, string]>(command, parts, redact);
}

const EXAMPLES = `
Examples:
  $ ringfold redact alice 4 text
  $ ringfold redact alice 0 email --with '"nobody@example.com"'

You cannot undo this. The event must still pass its schema. The command waits
until every replica has cleared its files, and lists what it cannot reach.
Exit code 5: a node has not confirmed within two minutes, or within --deadline.`;

async function redact(
  session: Session,
  options: RedactCommandOptions,
  customerId: string,
  revision: bigint,
  path: string,
): Promise<ExitCode> {
  const { aggregate } = options;
  const { callOptions, terminal, settings, out } = session;
  const value =
    options.with === undefined ? undefined : await readJsonArgument(options.with, '--with', terminal.stdin);
  const { notCovered, confirmed, ...result } = await session.withClient(async (client) => {
    const redacted = await client.redact(customerId, revision, path, {
      ...callOptions,
      aggregate,
      with: value,
    });
    const ids = [customerId, ...(redacted.otherIds ?? [])];
    return { ...redacted, confirmed: await awaitReceipt(session, client, ids, 'the value is replaced') };
  });
  const receipt = { ...confirmed, notCovered: [...new Set([...notCovered, ...confirmed.notCovered])] };
  const stream = aggregate === 'customer' ? customerId : `${customerId}/${aggregate}`;
  const place = printable(`${result.path} of ${stream}@${revision}`);
  await out.line(
    settings.json
      ? JSON.stringify({ customerId, aggregate, revision: Number(revision), ...result, receipt })
      : receiptText(
          session,
          [result.repeated ? `${place} was replaced before` : `replaced ${place}`],
          receipt,
        ),
  );
  return receipt.complete ? EXIT.ok : EXIT.unavailable;
}
