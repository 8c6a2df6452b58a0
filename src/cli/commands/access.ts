import { Argument, type Command, InvalidArgumentError, Option } from 'commander';
import type { AccessControl } from '../../client/access-types.js';
import {
  type Account,
  isExpired,
  LISTED_RIGHTS,
  type ListedRight,
  PEOPLE_KINDS,
  type PeopleEntry,
  RIGHT_FLAGS,
  type Rights,
  rightLists,
  rightOption,
  rightSwitches,
  SWITCH_FLAGS,
  SWITCHED_RIGHTS,
  type SwitchedRight,
} from '../../core/access/account.js';
import { widerAppendRight } from '../../core/access/fine-grained-rights.js';
import { ROLES, type Role } from '../../core/access/roles.js';
import { RingfoldError } from '../../core/errors.js';
import { withManualPaths } from '../../lib/system/manual-paths.js';
import { printable } from '../../lib/text/printable.js';
import { parseDurationMs } from '../../lib/time/duration.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import { emailIdWarning } from '../output/email-id-warning.js';
import { renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

/** The options of the `access` commands. The options for rights are not listed here: `rightsIn` reads them by name. */
interface AccessOptions extends ControlOptions, PeopleOptions {
  role?: Role[];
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

const ROLE_NAMES = Object.keys(ROLES).join(', ');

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
          emailIdWarning(session, admin, parts.connect),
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
    .option('--role <names>', `grant the rights of these roles: ${ROLE_NAMES}`, parseRoles)
    .option('--masked', 'hide the fields that the model masks')
    .addOption(new Option('--unmasked', 'stop hiding those fields').conflicts('masked'))
    .option('--common-name <name>', 'accept client certificates with this CN instead of a token')
    .addOption(expires().conflicts(['commonName', ...PEOPLE_KINDS]));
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

Without accounts, a node serves only its own machine, so create the first one
there. From then on, commands and programs on every machine need a token in
RINGFOLD_TOKEN. See docs/guides/control-access.md.`;

const SUBCOMMAND_EXAMPLES = {
  list: `
  $ ringfold access list`,
  grant: `
  $ ringfold access grant ops --operate
  $ ringfold access grant agents --role support
  $ ringfold access grant shop --read '*' --append customer,activity
  $ ringfold access grant chat --append customer:note-added
  $ ringfold access grant billing --read customer --masked --expires 90d

The first account turns access control on, so it needs --operate.`,
  rotate: `
  $ ringfold access rotate shop --grace 1d`,
  revoke: `
  $ ringfold access revoke shop --append activity
  $ ringfold access revoke support --email ana@example.com
  $ ringfold access revoke billing`,
  off: `
  $ ringfold access off --yes

Afterwards, each node serves only its own machine, where anybody can do
everything.`,
};

const RIGHT_MEANINGS: Record<ListedRight | SwitchedRight, string> = {
  read: "read these aggregates; '*' means all",
  append: 'append to these aggregates, or only one event type, like customer:tagged',
  remove: "remove streams of these aggregates; '*' also allows removing customers",
  indexes: 'search these indexes, even if masked',
  projections: 'read these projections, even if masked',
  values: 'read these values, even if masked',
  writeValues: 'write and delete these values',
  consumers: 'run these consumers',
  links: 'identify, link and unlink customers',
  segments: 'define and delete segments',
  operate: 'manage the cluster, its backups and accounts',
};

function addRights(command: Command): Command {
  for (const right of LISTED_RIGHTS)
    command.option(`--${RIGHT_FLAGS[right]} <names>`, RIGHT_MEANINGS[right], parseNames);
  for (const right of SWITCHED_RIGHTS) command.option(`--${SWITCH_FLAGS[right]}`, RIGHT_MEANINGS[right]);
  return addPeopleOptions(command);
}

function parseRoles(text: string, before?: string[]): string[] {
  const names = parseNames(text, before);
  if (names.every((name) => Object.hasOwn(ROLES, name))) return names;
  throw new InvalidArgumentError(`The roles are ${ROLE_NAMES}.`);
}

/**
 * Requires a unit, except for 0. A number alone would be milliseconds, and the token would expire before anybody could
 * use it.
 */
function parseDuration(text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs === 0 || (durationMs !== undefined && /[a-z]/.test(text))) return durationMs;
  throw new InvalidArgumentError('It must be a duration like 10m, 12h or 90d.');
}

function rightsIn(options: AccessOptions): Omit<Rights, 'masked'> {
  const roles = (options.role ?? []).map((role): Rights => ROLES[role]);
  const given = (flag: string) => Reflect.get(options, new Option(`--${flag}`).attributeName());
  return {
    ...rightLists((right) => [...roles.flatMap((role) => role[right]), ...(given(RIGHT_FLAGS[right]) ?? [])]),
    ...rightSwitches((right) => roles.some((role) => role[right]) || given(SWITCH_FLAGS[right]) === true),
  };
}

/** Whether the options mask or unmask the account. Undefined leaves the account as it is. */
function maskIn({ masked, unmasked, role }: AccessOptions): boolean | undefined {
  if (unmasked) return false;
  return role?.some((name) => ROLES[name].masked) || masked;
}

/**
 * Warns if the account keeps a wider right to append, because an operator may expect the narrow right to replace it.
 */
function widerRightWarning(name: string, had: Rights, granted: Rights): string | undefined {
  const wider = widerAppendRight(had, granted);
  if (wider === undefined) return undefined;
  const option = rightOption('append', wider);
  return `The account keeps ${option}, which allows more. To narrow it, run \`ringfold access revoke ${name} ${option}\`, then this command again.`;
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
      // Put event types on separate lines, or the table would be too wide.
      rightTexts(account)
        .map((text) => (text.includes(':') ? text.replaceAll(', ', ',\n  ') : text))
        .join('\n'),
      [...credentialTexts(account), ...peopleTexts(account)].join('\n'),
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
  const rights = { ...rightsIn(options), masked: maskIn(options) };
  const had = before.find((account) => account.name === name)?.rights;
  const readsMasked = (rights.masked ?? had?.masked) && [...rights.read, ...(had?.read ?? [])].length > 0;
  // Check the customer ids before the grant, because creating the first account locks this command out.
  const warnings = [
    readsMasked ? await checkIds() : undefined,
    had && widerRightWarning(name, had, { ...rights, masked: false }),
  ].filter((warning) => warning !== undefined);
  await show(
    session,
    await access.grant(name, rights, {
      ...session.callOptions,
      commonName,
      validMs,
      people: peopleIn(options),
    }),
    warnings,
  );
  if (before.length === 0 && !session.settings.json)
    await session.notes.prose('Access control is now on: commands and programs need RINGFOLD_TOKEN.');
};

const rotate: Work = async (session, access, { expires: validMs, grace: graceMs }, name) => {
  await show(session, await access.rotate(name, { ...session.callOptions, validMs, graceMs }));
};

const revoke: Work = async (session, access, options, name) => {
  const rights = rightsIn(options);
  const people = peopleIn(options);
  const isWhole =
    people === undefined &&
    !SWITCHED_RIGHTS.some((right) => rights[right]) &&
    LISTED_RIGHTS.every((right) => rights[right].length === 0);
  await access.revoke(name, isWhole ? undefined : rights, { ...session.callOptions, people });
  await session.notes.prose(
    isWhole
      ? `account '${name}' is deleted`
      : `account '${name}' no longer has these ${people ? 'entries' : 'rights'}`,
  );
  if (rights.operate || !people?.some(({ kind }) => kind === 'email')) return;
  const others = (await access.list(session.callOptions)).flatMap((account) => account.people ?? []);
  if (others.some(({ kind }) => kind !== 'email'))
    await session.notes.prose(
      'A listed domain or group may still let these people in; see `ringfold access list`.',
    );
};

const turnOff: Work = async (session, access, { yes }) => {
  if (!yes)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'this deletes all accounts and shuts other machines out; confirm it with --yes',
    );
  await access.turnOff(session.callOptions);
  await session.notes.prose('Access control is off.');
};

/** Only the token goes to stdout, for `RINGFOLD_TOKEN=$(…)`. */
async function show(
  { settings, out, notes }: Session,
  { account, token }: { account: Account; token: string | undefined },
  warnings: readonly string[] = [],
): Promise<void> {
  if (settings.json)
    return await out.line(
      JSON.stringify({
        ...accountJson(account),
        token,
        warnings: warnings.length > 0 ? warnings.map(withManualPaths) : undefined,
      }),
    );
  await notes.prose(`account '${account.name}': ${rightTexts(account).join('; ')}`);
  if (account.people !== undefined) await notes.prose(`Sign-in for: ${peopleTexts(account).join(', ')}`);
  for (const warning of warnings) await notes.prose(warning);
  if (token === undefined) return;
  await out.line(token);
  await notes.prose('Keep the token safe. It cannot be shown again.');
}

function accountJson({ name, rights, tokens, commonName, people }: Account): object {
  const expiries = tokens.map(({ expiresAtMs }) => ({
    expiresAt: expiresAtMs === 0 ? null : new Date(expiresAtMs),
  }));
  return { name, rights, tokens: expiries, commonName: commonName || null, people };
}

function rightTexts({ rights }: Account): string[] {
  const listed = LISTED_RIGHTS.filter((right) => rights[right].length > 0);
  const texts = [
    ...listed.map((right) => `${RIGHT_FLAGS[right]} ${printable(rights[right].join(', '))}`),
    ...SWITCHED_RIGHTS.filter((right) => rights[right]).map((right) => SWITCH_FLAGS[right]),
    ...(rights.masked ? ['masked'] : []),
  ];
  return texts.length === 0 ? ['metrics only'] : texts;
}

function peopleTexts({ people = [] }: Account): string[] {
  return people.map(({ kind, name }) => `${kind} ${printable(name)}`);
}

function credentialTexts({ tokens, commonName }: Account): string[] {
  const texts = tokens.map((token) => {
    if (token.expiresAtMs === 0) return 'token';
    return `token, ${isExpired(token, Date.now()) ? 'expired' : 'until'} ${new Date(token.expiresAtMs).toISOString()}`;
  });
  return commonName === '' ? texts : [...texts, `certificate CN=${printable(commonName)}`];
}

type PeopleOptions = Partial<Record<PeopleEntry['kind'], string[]>>;

function parseNames(text: string, before: string[] = []): string[] {
  return [...before, ...text.split(',').map((name) => name.trim())];
}

function addPeopleOptions(command: Command): Command {
  // `--group` is not split at commas, because the name of a group from LDAP contains commas.
  const one = (text: string, before: string[] = []) => [...before, text];
  return command
    .option('--email <addresses>', 'sign-in to the console for these people', parseNames)
    .option('--group <name>', 'sign-in for the members of this group; repeatable', one)
    .option('--domain <domains>', 'sign-in for all addresses of these domains', parseNames);
}

/** Undefined if none of the options is given. */
function peopleIn(options: PeopleOptions): PeopleEntry[] | undefined {
  const people = PEOPLE_KINDS.flatMap((kind) => (options[kind] ?? []).map((name) => ({ kind, name })));
  return people.length === 0 ? undefined : people;
}
