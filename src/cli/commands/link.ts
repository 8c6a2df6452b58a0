import type { Command } from 'commander';
import { counted, printable } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface LinkCommandOptions {
  evidence?: string;
}

const ORDERS_LENGTH_MAX = 300;

export function addLinkCommands(program: Command, parts: ProgramParts): void {
  const commands = [
    ['link', 'State that two customers are one person.', LINK_EXAMPLES, link],
    ['unlink', 'Take a link back.', UNLINK_EXAMPLES, unlink],
  ] as const;
  for (const [name, description, examples, action] of commands) {
    const command = program
      .command(name)
      .description(description)
      .argument('<customerId>', "one customer's id")
      .argument('<otherId>', "the other customer's id")
      .option('--evidence <text>', 'your reason, which is stored')
      .addHelpText('after', examples);
    setAction<LinkCommandOptions, [string, string]>(command, parts, action);
  }
}

const LINK_EXAMPLES = `
Examples:
  $ ringfold link alice alice-shop --evidence 'ticket 4711'

No event moves. \`ringfold person\` then shows one state for both.`;

const UNLINK_EXAMPLES = `
Examples:
  $ ringfold unlink alice alice-shop

Tracking and imports do not link the two again.
Exit code 4: other links still make them one person.`;

async function link(
  session: Session,
  { evidence }: LinkCommandOptions,
  customerId: string,
  otherId: string,
): Promise<ExitCode> {
  const linked = await session.withClient((client) =>
    client.link(customerId, otherId, { ...session.callOptions, evidence }),
  );
  const { changed, personId, sharedOrders, warnings = [] } = linked;
  const lines = [
    `${changed ? 'linked' : 'already linked:'} ${customerId} and ${otherId}; their person is ${personId}`,
  ];
  if (sharedOrders.length > 0)
    lines.push(
      `both have ${counted(sharedOrders.length, 'order')}, counted once: ${shorten(sharedOrders.join(', '), ORDERS_LENGTH_MAX)}`,
    );
  await session.out.line(session.settings.json ? JSON.stringify(linked) : lines.map(printable).join('\n'));
  for (const warning of warnings) await session.notes.prose(printable(`Warning: ${warning}.`));
  return EXIT.ok;
}

async function unlink(
  session: Session,
  { evidence }: LinkCommandOptions,
  customerId: string,
  otherId: string,
): Promise<ExitCode> {
  const unlinked = await session.withClient((client) =>
    client.unlink(customerId, otherId, { ...session.callOptions, evidence }),
  );
  const { changed, remainingPath } = unlinked;
  const lines = [`${changed ? 'unlinked' : 'there is no link between'} ${customerId} and ${otherId}`];
  if (remainingPath.length > 0)
    lines.push(
      `They are still one person: ${remainingPath.join(' + ')}. Unlink two neighbours in this chain.`,
    );
  await session.out.line(session.settings.json ? JSON.stringify(unlinked) : lines.map(printable).join('\n'));
  return remainingPath.length > 0 ? EXIT.conflict : EXIT.ok;
}
