import { type Command, Option } from 'commander';
import type { Client, RemoveResult } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { personToRemove } from '../../core/shop/person-to-remove.js';
import type { DoubtfulCustomers } from '../../core/shop/possibly-related-customers.js';
import { counted, printable } from '../../lib/text/printable.js';
import { parseRevision } from '../../tools/input/arguments.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import { hinted } from '../../tools/terminal/other-aggregates.js';
import type { Session } from '../../tools/terminal/session.js';
import { checkLoneRemoval, NOT_SUPPRESSED } from '../check-lone-removal.js';
import { confirm } from '../confirm.js';
import { findPerson, looksLikeIdentifier, personNamed } from '../find-person.js';
import { awaitReceipt, receiptText } from '../output/erasure-receipt.js';
import { customersTable } from '../output/person-text.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { warnOfDoubtfulPerson, warnOfRelatedCustomers } from '../warn-of-related-customers.js';

interface RemoveCommandOptions {
  aggregate?: string;
  alone?: boolean;
  expected?: bigint;
  person?: boolean;
  receipt?: boolean;
  yes?: boolean;
}

export function addRemoveCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('remove')
    .description('Remove a customer, a person or one stream, for good.')
    .argument('<customerId>', "the customer's id")
    .option('--aggregate <type>', 'remove only the stream of this aggregate')
    .option('--expected <revision>', 'remove only if this is the last revision of the stream', parseRevision)
    .addOption(
      new Option('--person', 'remove all linked customers too, and keep their older data out').conflicts([
        'aggregate',
        'expected',
      ]),
    )
    .option(
      '--alone',
      'keep the linked customers, or with --person those that share its address, number or sale',
    )
    .option('--receipt', 'wait until every replica has cleared its files, and print a receipt')
    .option('-y, --yes', 'do not ask for confirmation (required without a terminal)')
    .addHelpText('after', EXAMPLES);
  setAction<RemoveCommandOptions, [string]>(command, parts, remove);
}

const EXAMPLES = `
Examples:
  $ ringfold remove alice
  $ ringfold remove alice --aggregate cart --expected 12 --yes
  $ ringfold remove --person email=alice@example.com --receipt

You cannot undo this. Later events of the same customer get higher revisions.
For what a removal does not reach, see docs/guides/privacy-requests.md.
Exit code 3: there was nothing to remove.
Exit code 4: the customer is linked, so it needs --person or --alone. Or other
customers may have the person's data: link them, or add --alone.
Exit code 5: with --receipt, a node has not confirmed within two minutes, or
within --deadline.`;

/** Removing a person gets a long deadline, because a person may have a thousand customers. */
const PERSON_DEADLINE_MS = 60_000;

async function remove(
  session: Session,
  options: RemoveCommandOptions,
  customerId: string,
): Promise<ExitCode> {
  const { aggregate, expected, alone = false } = options;
  if (options.person)
    return await session.withClient((client) => removePerson(session, client, options, customerId));
  if (expected !== undefined && aggregate === undefined) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      '--expected needs --aggregate: each stream has its own revisions',
    );
  }
  const what = aggregate === undefined ? 'all events and values' : `the ${aggregate} stream`;
  let absence: string | undefined;
  const { receipt, lone, ...result } = await session.withClient(async (client) => {
    const lone = aggregate === undefined ? await checkLoneRemoval(session, client, customerId, alone) : {};
    if (!options.yes) await confirmRemoval(session, `${what} of customer ${printable(customerId)}`);
    const removed = await client.remove(customerId, {
      ...session.callOptions,
      aggregate,
      expectedRevision: expected,
    });
    // The argument looks like `KIND=VALUE` and matched no customer. Print no receipt, which would wrongly suggest that
    // the person was erased.
    if (removed.removedStreams + removed.removedValues === 0 && looksLikeIdentifier(customerId)) {
      await session.notes.prose('To remove the person that has this identifier, add --person.');
      return { ...removed, lone, receipt: undefined };
    }
    if (removed.removedStreams === 0 && aggregate !== undefined && !session.settings.json) {
      const message = `${printable(customerId)} has no events (aggregate ${aggregate}): nothing to remove`;
      const howToRead = (other: string) => `\`ringfold events\` with --aggregate ${other}`;
      absence = await hinted(client, message, customerId, aggregate, howToRead);
    }
    const receipt = options.receipt
      ? await awaitReceipt(session, client, [customerId], 'the removal is done')
      : undefined;
    return { ...removed, lone, receipt };
  });
  const lines = [absence ?? resultText(customerId, result), ...leftOutLines(lone)];
  if (session.settings.json)
    await session.out.line(
      JSON.stringify({ customerId, ...(aggregate && { aggregate }), ...result, ...lone, receipt }),
    );
  else if (receipt === undefined) await session.out.line(lines.join('\n'));
  else
    await session.out.line(
      receiptText(session, lone.canReturn ? [...lines, NOT_SUPPRESSED] : lines, receipt),
    );
  if (receipt?.complete === false) return EXIT.unavailable;
  return result.removedStreams + result.removedValues > 0 ? EXIT.ok : EXIT.notFound;
}

/**
 * Lists a person's customers, asks for confirmation, and removes them. The node refuses if the person has changed
 * since.
 */
async function removePerson(
  session: Session,
  client: Client,
  options: RemoveCommandOptions,
  who: string,
): Promise<ExitCode> {
  const person = await personToRemove((aggregate) => findPerson(session, client, who, aggregate));
  if (person === undefined) {
    const doubtful = await warnOfRelatedCustomers(session, client, { who, person }, 'remove');
    // An earlier run may have removed the person. Its customers are no longer known, so the receipt covers every
    // removal so far.
    const result = { customerIds: [], removedStreams: 0, removedValues: 0, ...doubtful };
    const lines = options.receipt ? ['nothing to remove; this receipt covers all earlier removals'] : [];
    return (await reportPerson(session, client, options, { result, ids: [], lines })) ?? EXIT.notFound;
  }
  const customers = counted(person.customers.length, 'customer');
  // The list names the person, so it stays out of the receipt on stdout.
  if (!session.settings.json || !options.yes) await session.notes.line(customersTable(session, person));
  await warnOfDoubtfulPerson(session, client, { who, person }, 'remove');
  if (!options.yes && person.conflicts.length === 0)
    await confirmRemoval(session, `${customers} with their identifiers`);
  const { otherIds, ...result } = await client.persons
    .remove(person, { deadlineMs: PERSON_DEADLINE_MS, ...session.callOptions, alone: options.alone })
    .catch((thrown) => Promise.reject(withNextStep(RingfoldError.from(thrown), person.id)));
  await checkNobodyElse(session, client, who, result.customerIds);
  const ids = [...result.customerIds, ...otherIds];
  const identifiers = counted(
    person.customers.flatMap((customer) => customer.identifiers).length,
    'identifier',
  );
  const lines = [
    resultText(result.customerIds.join(', '), result),
    `released ${identifiers}; older data stays out from now on`,
  ];
  return (await reportPerson(session, client, options, { result, ids, lines })) ?? EXIT.ok;
}

/**
 * Throws if `who` still leads to somebody after the removal. A newer customer with that id or identifier may have
 * hidden what an earlier, interrupted removal left behind.
 */
async function checkNobodyElse(
  session: Session,
  client: Client,
  who: string,
  removedIds: readonly string[],
): Promise<void> {
  const other = await personNamed(client, who, session.callOptions);
  if (other === undefined || removedIds.includes(other.id)) return;
  const message =
    `the person was removed, but ${JSON.stringify(who)} still leads to the customer ${JSON.stringify(other.id)}: ` +
    'repeat the command to remove that one too';
  throw new RingfoldError('REVISION_CONFLICT', message);
}

/** Prints the result of a person's removal. Returns an exit code only if the receipt is not complete. */
async function reportPerson(
  session: Session,
  client: Client,
  options: RemoveCommandOptions,
  { result, ids, lines }: { result: DoubtfulCustomers; ids: readonly string[]; lines: readonly string[] },
): Promise<ExitCode | undefined> {
  const receipt = options.receipt
    ? await awaitReceipt(session, client, ids, 'the removal is done')
    : undefined;
  if (session.settings.json) await session.out.line(JSON.stringify({ ...result, receipt }));
  else if (receipt !== undefined)
    await session.out.line(receiptText(session, [...lines, ...leftOutLines(result)], receipt));
  else if (lines.length > 0) await session.out.line([...lines, ...leftOutLines(result)].join('\n'));
  return receipt?.complete === false ? EXIT.unavailable : undefined;
}

function leftOutLines({ leftOut, searchFailure }: DoubtfulCustomers): string[] {
  return [
    ...(leftOut ? [`left out, although they may have the person's data: ${leftOut.join(', ')}`] : []),
    ...(searchFailure ? [`the search for customers to leave out was incomplete: ${searchFailure}`] : []),
  ].map(printable);
}

/** Adds advice on repeating a failed removal. */
function withNextStep(error: RingfoldError, personId: string): RingfoldError {
  if (!error.retryable) return error;
  const reason = (error.cause instanceof RingfoldError ? error.cause : error).message;
  const message = `${reason}; the person may be removed in part: repeat the command. If that finds nobody, repeat it with the id ${JSON.stringify(personId)}`;
  return new RingfoldError(error.code, message, { details: error.details, cause: error });
}

function resultText(
  customerId: string,
  { removedStreams, removedValues }: Omit<RemoveResult, 'sessionToken'>,
): string {
  const name = printable(customerId);
  const removed = [
    ...(removedStreams > 0 ? [counted(removedStreams, 'stream')] : []),
    ...(removedValues > 0 ? [counted(removedValues, 'value')] : []),
  ];
  return removed.length === 0
    ? `${name} has no events: nothing to remove`
    : `removed ${removed.join(' and ')} of ${name}`;
}

function confirmRemoval(session: Session, what: string): Promise<void> {
  return confirm(session, {
    question: `Remove ${what} for good?`,
    action: 'remove',
    declined: 'nothing was removed',
  });
}
