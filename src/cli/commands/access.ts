import { Argument, type Command, InvalidArgumentError, Option } from 'commander';
import type { AccessControl } from '../../client/access-types.js';
import {
  type Account,
  isExpired,
  LISTED_RIGHTS,
  type ListedRight,
  RIGHT_FLAGS,
  rightLists,
} from '../../core/access/account.js';
import { RingfoldError } from '../../core/errors.js';
import { parseDurationMs } from '../../lib/duration.js';
import { printable } from '../../lib/printable.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import { renderTable } from '../output/table.js';
import { visibleIdsWarning } from '../output/visible-ids.js';
import type { ProgramParts } from '../program-parts.js';
import { setAction } from '../session.js';

interface AccessOptions extends ControlOptions, Partial<Record<(typeof RIGHT_FLAGS)[ListedRight], string[]>> {
  operate?: boolean;
  masked?: boolean;
  unmasked?: boolean;
  commonName?: string;
  expires?: number;
  grace?: number;
  yes?: boolean;
}

type Work = (
  session: Session,
  access: AccessControl,
  options: AccessOptions,
  name: string,
  checkIds: () => Promise<string | undefined>,
) => Promise<void>;

/** Adds `access` and its subcommands. */
export function addAccessCommand(program: Command, parts: ProgramParts): void {
  const access = program
    .command('access')
    .description('Manage accounts and their rights.')
    .addHelpText('after', EXAMPLES);
  const add = (name: keyof typeof SUBCOMMAND_EXAMPLES, description: string, work: Work) => {
    const command = addControlOption(access.command(name).description(description));
    command.addHelpText('after', `\nExamples:${SUBCOMMAND_EXAMPLES[name]}`);
    setAction<AccessOptions, [string]>(command, parts, async (session, options, accountName) => {
      await withAdmin(session, parts, options, (admin) =>
        work(session, admin.access, options, accountName, () =>
          visibleIdsWarning(session, admin, parts.connect),
        ),
      );
      return EXIT.ok;
    });
    return command;
  };
  const account = () => new Argument('<account>', 'name of the account');
  const expires = () =>
    new Option('--expires <duration>', 'how long the token is valid, like 90d (default: for ever)').argParser(
      parseDuration,
    );

  add('list', 'List the accounts.', list);
  addRights(add('grant', 'Create an account and print its token, or add rights to one.', grant))
    .addArgument(account())
    .option('--masked', 'hide the fields that the model masks')
    .addOption(new Option('--unmasked', 'stop hiding those fields').conflicts('masked'))
    .option('--common-name <name>', 'accept client certificates with this CN instead of a token')
    .addOption(expires().conflicts('commonName'));
  add('rotate', 'Print a new token, and let the old ones expire.', rotate)
    .addArgument(account())
    .option('--grace <duration>', 'how long the old tokens stay valid (default: 1h)', parseDuration)
    .addOption(expires());
  addRights(add('revoke', 'Revoke rights, or delete the account if you name none.', revoke)).addArgument(
    account(),
  );
  add('off', 'Delete all accounts, which turns access control off.', turnOff).option(
    '--yes',
    'confirm the deletion',
  );
}

const EXAMPLES = `
Examples:
  $ ringfold access grant ops --operate
  $ ringfold access list

The first account turns access control on. From then on, commands and programs
need a token in RINGFOLD_TOKEN. See docs/guides/control-access.md.`;

const SUBCOMMAND_EXAMPLES = {
  list: `
  $ ringfold access list`,
  grant: `
  $ ringfold access grant ops --operate
  $ ringfold access grant shop --read '*' --append customer,activity
  $ ringfold access grant billing --read customer --masked --expires 90d

The first account turns access control on, so it needs --operate.`,
  rotate: `
  $ ringfold access rotate shop --grace 1d`,
  revoke: `
  $ ringfold access revoke shop --append activity
  $ ringfold access revoke billing`,
  off: `
  $ ringfold access off --yes

Afterwards, anybody who reaches a port can do everything.`,
};

const RIGHT_MEANINGS: Record<ListedRight, string> = {
  read: "read these aggregates; '*' means all",
  append: 'append to these aggregates',
  remove: "remove streams of these aggregates; '*' also allows removing customers",
  indexes: 'search these indexes, even if masked',
  projections: 'read these projections, even if masked',
  values: 'read these values, even if masked',
  consumers: 'run these consumers',
};

function addRights(command: Command): Command {
  const names = (text: string, before: string[] = []) => [
    ...before,
    ...text.split(',').map((name) => name.trim()),
  ];
  for (const right of LISTED_RIGHTS)
    command.option(`--${RIGHT_FLAGS[right]} <names>`, RIGHT_MEANINGS[right], names);
  return command.option('--operate', 'manage the cluster, its backups and accounts');
}

/** A number alone would be milliseconds, and the token would expire before anybody could use it. */
function parseDuration(text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs === 0 || (durationMs !== undefined && /[a-z]/.test(text))) return durationMs;
  throw new InvalidArgumentError('It must be a duration like 10m, 12h or 90d.');
}

function rightsIn(options: AccessOptions) {
  return { ...rightLists((right) => options[RIGHT_FLAGS[right]] ?? []), operate: options.operate === true };
}

const list: Work = async (session, access) => {
  const accounts = await access.list(session.callOptions);
  if (session.settings.json) {
    for (const account of accounts) await session.out.line(JSON.stringify(accountJson(account)));
  } else if (accounts.length === 0) {
    await session.notes.prose('Access control is off. To turn it on: `ringfold access grant ops --operate`');
  } else {
    const rows = accounts.map((account) => [
      account.name,
      rightTexts(account).join('\n'),
      credentialTexts(account).join('\n'),
    ]);
    await session.out.line(
      renderTable([{ head: 'account' }, { head: 'rights' }, { head: 'credentials' }], rows, session),
    );
  }
};

const grant: Work = async (session, access, options, name, checkIds) => {
  const { commonName, expires: validMs } = options;
  const before = await access.list(session.callOptions);
  if (validMs !== undefined && before.some((account) => account.name === name))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `account '${name}' exists; for a token with --expires, use \`ringfold access rotate\``,
    );
  if (commonName !== undefined && before.length === 0)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'create the first account with a token: a wrong --common-name would lock you out',
    );
  const rights = { ...rightsIn(options), masked: options.unmasked ? false : options.masked };
  const had = before.find((account) => account.name === name)?.rights;
  const readsMasked = (rights.masked ?? had?.masked) && [...rights.read, ...(had?.read ?? [])].length > 0;
  // The check comes first, because the first account locks this command out.
  const warning = readsMasked ? await checkIds() : undefined;
  await show(
    session,
    await access.grant(name, rights, { ...session.callOptions, commonName, validMs }),
    warning,
  );
  if (before.length === 0 && !session.settings.json)
    await session.notes.prose('Access control is now on: commands and programs need RINGFOLD_TOKEN.');
};

const rotate: Work = async (session, access, { expires: validMs, grace: graceMs }, name) => {
  await show(session, await access.rotate(name, { ...session.callOptions, validMs, graceMs }));
};

const revoke: Work = async (session, access, options, name) => {
  const rights = rightsIn(options);
  const isWhole = !rights.operate && LISTED_RIGHTS.every((right) => rights[right].length === 0);
  await access.revoke(name, isWhole ? undefined : rights, session.callOptions);
  await session.notes.prose(
    isWhole ? `account '${name}' is deleted` : `account '${name}' no longer has these rights`,
  );
};

const turnOff: Work = async (session, access, { yes }) => {
  if (!yes)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'this deletes all accounts and opens every port; confirm it with --yes',
    );
  await access.turnOff(session.callOptions);
  await session.notes.prose('Access control is off.');
};

/** Only the token goes to stdout, for `RINGFOLD_TOKEN=$(…)`. */
async function show(
  { settings, out, notes }: Session,
  { account, token }: { account: Account; token: string | undefined },
  warning?: string,
): Promise<void> {
  if (settings.json)
    return await out.line(JSON.stringify({ ...accountJson(account), token, warnings: warning && [warning] }));
  await notes.prose(`account '${account.name}': ${rightTexts(account).join('; ')}`);
  if (warning !== undefined) await notes.prose(warning);
  if (token === undefined) return;
  await out.line(token);
  await notes.prose('Keep the token safe. It cannot be shown again.');
}

function accountJson({ name, rights, tokens, commonName }: Account): object {
  const expiries = tokens.map(({ expiresAtMs }) => ({
    expiresAt: expiresAtMs === 0 ? null : new Date(expiresAtMs),
  }));
  return { name, rights, tokens: expiries, commonName: commonName || null };
}

function rightTexts({ rights }: Account): string[] {
  const listed = LISTED_RIGHTS.filter((right) => rights[right].length > 0);
  const texts = [
    ...listed.map((right) => `${RIGHT_FLAGS[right]} ${printable(rights[right].join(', '))}`),
    ...(['operate', 'masked'] as const).filter((flag) => rights[flag]),
  ];
  return texts.length === 0 ? ['metrics only'] : texts;
}

function credentialTexts({ tokens, commonName }: Account): string[] {
  const texts = tokens.map((token) => {
    if (token.expiresAtMs === 0) return 'token';
    return `token, ${isExpired(token, Date.now()) ? 'expired' : 'until'} ${new Date(token.expiresAtMs).toISOString()}`;
  });
  return commonName === '' ? texts : [...texts, `certificate CN=${printable(commonName)}`];
}
