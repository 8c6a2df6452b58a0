import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';
import type { Command } from 'commander';
import type { RemoveResult } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { counted, printable } from '../../lib/printable.js';
import { parseRevision } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { awaitReceipt, receiptText } from '../output/receipt.js';
import type { ProgramParts } from '../program-parts.js';
import { setAction } from '../session.js';

interface RemoveCommandOptions {
  aggregate?: string;
  expected?: bigint;
  receipt?: boolean;
  yes?: boolean;
}

export function addRemoveCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('remove')
    .description('Remove a customer, or one stream, for good.')
    .argument('<customerId>', "the customer's id")
    .option('--aggregate <type>', 'remove only the stream of this aggregate')
    .option('--expected <revision>', 'remove only if this is the last revision of the stream', parseRevision)
    .option('--receipt', 'wait until every replica has cleared its files, and print a receipt')
    .option('-y, --yes', 'do not ask for confirmation (required without a terminal)')
    .addHelpText('after', EXAMPLES);
  setAction<RemoveCommandOptions, [string]>(command, parts, remove);
}

const EXAMPLES = `
Examples:
  $ ringfold remove alice
  $ ringfold remove alice --aggregate cart --expected 12 --yes
  $ ringfold remove alice --receipt --yes

You cannot undo this. Later events of the same customer get higher revisions.
For what a removal does not reach, see docs/guides/privacy-requests.md.
Exit code 3: there was nothing to remove.
Exit code 5: with --receipt, a node has not confirmed within two minutes, or
within --deadline.`;

async function remove(
  session: Session,
  options: RemoveCommandOptions,
  customerId: string,
): Promise<ExitCode> {
  const { aggregate, expected } = options;
  if (expected !== undefined && aggregate === undefined) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      '--expected needs --aggregate: each stream has its own revisions',
    );
  }
  if (!options.yes) await confirm(session, customerId, aggregate);
  const { receipt, ...result } = await session.withClient(async (client) => ({
    ...(await client.remove(customerId, { ...session.callOptions, aggregate, expectedRevision: expected })),
    receipt: options.receipt
      ? await awaitReceipt(session, client, [customerId], 'the removal is done')
      : undefined,
  }));
  const text = resultText(customerId, result);
  if (session.settings.json)
    await session.out.line(
      JSON.stringify({ customerId, ...(aggregate && { aggregate }), ...result, receipt }),
    );
  else await session.out.line(receipt === undefined ? text : receiptText(session, [text], receipt));
  if (receipt?.complete === false) return EXIT.unavailable;
  return result.removedStreams + result.removedValues > 0 ? EXIT.ok : EXIT.notFound;
}

function resultText(customerId: string, { removedStreams, removedValues }: RemoveResult): string {
  const name = printable(customerId);
  const removed = [
    ...(removedStreams > 0 ? [counted(removedStreams, 'stream')] : []),
    ...(removedValues > 0 ? [counted(removedValues, 'value')] : []),
  ];
  return removed.length === 0
    ? `${name} has no events: nothing to remove`
    : `removed ${removed.join(' and ')} of ${name}`;
}

async function confirm(
  { terminal, stopped }: Session,
  customerId: string,
  aggregate?: string,
): Promise<void> {
  if (!terminal.stdin.isTTY) {
    throw new RingfoldError('INVALID_ARGUMENT', 'there is no terminal to confirm on: add --yes to remove');
  }
  const what = aggregate === undefined ? 'all events and values' : `the ${aggregate} stream`;
  const question = `Remove ${what} of customer ${printable(customerId)} for good? [y/N] `;
  const prompt = createInterface({ input: terminal.stdin, output: terminal.stderr });
  // Ctrl-C and Ctrl-D close the prompt and leave the question unanswered.
  const closed = once(prompt, 'close').then(() => '');
  stopped.addEventListener('abort', () => prompt.close());
  const answer = await Promise.race([prompt.question(question), closed]);
  prompt.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new RingfoldError('CANCELLED', 'nothing was removed');
}
