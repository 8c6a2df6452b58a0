import type { Command } from 'commander';
import type { ListedRefusal } from '../../client/people-types.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { parseIdentifiers } from '../find-person.js';
import { identifierText, reasonText } from '../output/person-text.js';
import { RowList } from '../output/row-list.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addIdentifyCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('identify')
    .description('Find or create the customer that some ids name, and link them.')
    .argument('<ids...>', 'customerId=, email=, phone=, anonymous= or a kind of your own')
    .addHelpText('after', IDENTIFY_EXAMPLES);
  setAction<object, [string[]]>(command, parts, identify);
}

const IDENTIFY_EXAMPLES = `
Examples:
  $ ringfold identify email=alice@example.com
  $ ringfold identify customerId=alice email=alice@example.com anonymous=5f1c

It stores identifiers and links, and no profile: send that with \`report\`.`;

async function identify(session: Session, _: object, words: string[]): Promise<ExitCode> {
  const ids = parseIdentifiers(words);
  const identified = await session.withClient((client) => client.identify(ids, session.callOptions));
  const { status, customerId, linked, refusals } = identified;
  const lines = [
    status === 'suppressed' ? status : `${status} ${customerId}`,
    ...linked.map((otherId) => `linked ${otherId}`),
    ...refusals.map((refusal) => `ignored ${identifierText(refusal)}: ${reasonText(refusal)}`),
  ];
  await session.out.line(
    session.settings.json ? JSON.stringify(identified) : lines.map(printable).join('\n'),
  );
  if (status === 'suppressed')
    await session.notes.prose(
      'The person was removed, so nothing is stored. If they have signed up again, report their profile with `registeredAt`.',
    );
  return EXIT.ok;
}

const CHANGES = {
  release: 'Take an identifier from its customer. Links stay.',
  block: 'Release an identifier, and ignore it from now on.',
  unblock: 'Take an identifier off the block list.',
} as const;

export function addIdentifiersCommand(program: Command, parts: ProgramParts): void {
  const identifiers = program
    .command('identifiers')
    .description('Review refused links; release or block identifiers.')
    .addHelpText('after', EXAMPLES);
  const reviewCommand = identifiers
    .command('review')
    .description('List refusals, doubtful links and the block list.');
  setAction(reviewCommand, parts, review);
  for (const action of ['release', 'block', 'unblock'] as const) {
    const command = identifiers
      .command(action)
      .description(CHANGES[action])
      .argument('<identifier>', 'like email=ana@example.com');
    setAction<object, [string]>(command, parts, (session, _, word) => change(session, action, word));
  }
}

const EXAMPLES = `
Examples:
  $ ringfold identifiers review
  $ ringfold identifiers block email=counter@example.com
  $ ringfold identifiers block customer=demo-user
  $ ringfold identifiers release phone=+49305550142

Exit code 3: the identifier to release belongs to nobody.`;

async function review(session: Session): Promise<ExitCode> {
  const rows = new RowList(session, ['customer', 'identifier', 'held by', 'reason'], false);
  const remedies = new Set<string>();
  await session.withClient(async (client) => {
    for await (const refusal of client.identifiers.review(session.callOptions)) {
      const { customerId = '', holderId = '' } = refusal;
      remedies.add(remedyFor(refusal));
      await rows.add({
        cells: [customerId, identifierText(refusal), holderId, reasonText(refusal)],
        json: refusal,
      });
    }
  });
  await rows.end();
  if (rows.count === 0 && !session.settings.json) await session.notes.prose('There is nothing to review.');
  if (!session.settings.json)
    for (const remedy of remedies) if (remedy !== '') await session.notes.prose(remedy);
  return EXIT.ok;
}

function remedyFor({ kind, reason }: ListedRefusal): string {
  const link = '`ringfold link CUSTOMER HELD-BY`';
  if (reason === 'shared-number')
    return `An import has stored a number under two persons. If they are one, run ${link}.`;
  if (reason === 'same-order')
    return `The order counts for HELD-BY, and the copy of CUSTOMER is voided. If they are one person, run ${link}.`;
  if (reason === 'maybe-same-order')
    return `The records do not prove that the two orders are one, so both count. If the buyers are one person, run ${link}.`;
  if (reason === 'address-passed-on')
    return `An address has passed from CUSTOMER to HELD-BY, who are kept apart. If they are one person, run ${link}.`;
  if (reason === 'address-reused' && kind === 'email')
    return "CUSTOMER has data from after it gave the address up. If a sale is somebody else's, report it again for that buyer. Release the address to end the row.";
  if (reason === 'shared-identifier')
    return `Two users have given one identifier. If they are one person, run ${link}. If it does not belong to HELD-BY, release it.`;
  if (kind !== 'customer' || reason === 'blocked' || reason === 'junk') return '';
  return `In a row with customer=ID, Ringfold treats CUSTOMER and HELD-BY as one person. If that is wrong, run \`ringfold unlink CUSTOMER ID\`. To confirm it, run ${link}.`;
}

async function change(session: Session, action: keyof typeof CHANGES, word: string): Promise<ExitCode> {
  const identifier = parseIdentifiers([word]);
  const releasedFrom = await session.withClient(
    async (client) => (await client.identifiers[action](identifier, session.callOptions)) ?? undefined,
  );
  const isMissing = action === 'release' && releasedFrom === undefined;
  const done = action === 'release' ? `released ${word}` : `${action}ed ${word}`;
  const text = isMissing
    ? `${word} belongs to nobody`
    : releasedFrom
      ? `${done}, which ${releasedFrom} had`
      : done;
  await session.out.line(
    session.settings.json ? JSON.stringify({ ...identifier, releasedFrom }) : printable(text),
  );
  return isMissing ? EXIT.notFound : EXIT.ok;
}
