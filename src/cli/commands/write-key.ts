import { type Command, InvalidArgumentError, Option } from 'commander';
import type { AdminClient } from '../../client/admin-types.js';
import type { WebhookSettings, WriteKey, WriteKeyControl } from '../../client/write-key-types.js';
import { RingfoldError } from '../../core/errors.js';
import { VENDOR_NAMES } from '../../core/shop/vendors.js';
import type { MessageNotice } from '../../core/shop/write-keys.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { addControlOption, type ControlOptions, withAdmin } from '../control-session.js';
import {
  printDeletions,
  printDeliveries,
  printNewWebhookKey,
  webhookFields,
} from '../output/print-webhook-keys.js';
import { renderTable } from '../output/table.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface KeyOptions extends ControlOptions {
  browser?: boolean;
  dropCrawlers?: boolean;
  history?: boolean;
  rate?: number;
  from?: string;
  shop?: string;
  mapping?: string;
  moved?: boolean;
}

type Work = (session: Session, keys: WriteKeyControl, options: KeyOptions, name: string) => Promise<void>;

const EXAMPLES = {
  create: `
  $ ringfold write-key create shop
  $ ringfold write-key create website --browser --drop-crawlers
  $ ringfold write-key create payments --from stripe`,
  list: `
  $ ringfold write-key list

Each node counts its own webhooks. --control chooses the node.`,
  deletions: `
  $ ringfold write-key deletions`,
  revoke: `
  $ ringfold write-key revoke shop`,
  rejected: `
  $ ringfold write-key rejected shop

Each node keeps its own rejections, in memory. --control chooses the node.`,
  warnings: `
  $ ringfold write-key warnings shop

Each node keeps its own warnings, in memory. --control chooses the node.`,
};

const ACCEPT_HELP = `
Examples:
  $ ringfold write-key accept shop shop.example.com
  $ ringfold write-key accept shop new.example.com --moved

A key learns its site from its first webhook, and rejects those of other sites.
Leave out --moved if it has learnt the address of a copy of your shop.`;

/** Adds `write-key` and its subcommands. */
export function addWriteKeyCommand(program: Command, parts: ProgramParts): void {
  const group = program
    .command('write-key')
    .description('Manage the keys of the tracking port.')
    .addHelpText(
      'after',
      `\nExamples:${EXAMPLES.create}\n\nSee docs/guides/track-events.md and docs/guides/connect-a-shop.md.`,
    );
  const add = (name: keyof typeof EXAMPLES, description: string, work: Work) => {
    const command = addControlOption(group.command(name).description(description));
    command.addHelpText('after', `\nExamples:${EXAMPLES[name]}`);
    setAction<KeyOptions, [string]>(command, parts, async (session, options, keyName) => {
      await withAdmin(session, parts, options, (admin) => work(session, admin.writeKeys, options, keyName));
      return EXIT.ok;
    });
    return name === 'list' || name === 'deletions' ? command : command.argument('<name>', 'name of the key');
  };
  add('create', 'Create a write key and print it.', create)
    .option('--browser', 'a public key, which can only add activity')
    .option('--drop-crawlers', 'with --browser: drop the messages of declared crawlers')
    .option('--history', 'a key for old data, whose events count as imported')
    .addOption(
      new Option('--from <vendor>', "a key for this vendor's webhooks")
        .choices(VENDOR_NAMES)
        .conflicts('browser'),
    )
    .option('--shop <name>', 'with --from: the name that imports give as --source')
    .option('--mapping <file>', 'with --from: turns other topics into events')
    .option(
      '--rate <count>',
      'messages per second and node (default: 50000, or 1000 with --browser)',
      parseRate,
    );
  add('list', 'List the write keys.', list);
  add('revoke', 'Revoke a write key.', revoke);
  add('rejected', "Show a key's latest rejected messages, newest first.", rejected);
  add('warnings', "Show the latest warnings about a key's accepted messages.", warnings);
  add('deletions', "List the persons that vendors' webhooks have asked to delete.", deletions);
  const accepting = addControlOption(group.command('accept'))
    .description('Set the site whose webhooks a key takes.')
    .argument('<name>', 'name of the key')
    .argument('<address...>', "the site's addresses, which replace the key's")
    .option('--moved', 'the same shop as before: keep its customer numbers')
    .addHelpText('after', ACCEPT_HELP);
  setAction<KeyOptions, [string, string[]]>(accepting, parts, async (session, options, name, sites) => {
    await withAdmin(session, parts, options, async ({ writeKeys }) =>
      printAccepted(
        session,
        await writeKeys.accept(name, sites, { ...session.callOptions, hasMoved: options.moved }),
        options,
      ),
    );
    return EXIT.ok;
  });
  const dismissing = addControlOption(group.command('dismiss'))
    .description('End a finding about lost webhooks, after you have made up for them.')
    .argument('<id>', 'the id that `ringfold status` shows')
    .addHelpText('after', '\nExamples:\n  $ ringfold write-key dismiss 5c1f09a7be320');
  setAction<ControlOptions, [string]>(dismissing, parts, async (session, options, id) => {
    await withAdmin(session, parts, options, (admin) => dismiss(session, admin, id));
    return EXIT.ok;
  });
}

function parseRate(text: string): number {
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number of at least 1.');
}

async function webhookOf({ from: vendor, shop, mapping }: KeyOptions): Promise<WebhookSettings | undefined> {
  if (vendor === undefined) {
    if (shop === undefined && mapping === undefined) return undefined;
    throw new RingfoldError('INVALID_ARGUMENT', '--shop and --mapping are for webhooks: add --from VENDOR');
  }
  if (mapping === undefined) return { vendor, shop };
  const { loadWebhookMapping } = await import('../../tools/import/read/load-mapping.js');
  return { vendor, shop, mapping: JSON.stringify(await loadWebhookMapping(mapping)) };
}

/** Only the key goes to stdout, for `KEY=$(…)`. */
const create: Work = async (session, keys, options, name) => {
  const { settings, out, notes, callOptions } = session;
  const { browser, rate, dropCrawlers: dropsCrawlers } = options;
  const webhook = await webhookOf(options);
  const created = await keys.create(name, {
    ...callOptions,
    isBrowser: browser,
    isHistory: options.history,
    rate,
    webhook,
    dropsCrawlers,
  });
  if (settings.json) return await out.line(keyJson(created));
  if (webhook) return await printNewWebhookKey(session, created);
  await out.line(created.key);
  await notes.prose(
    created.isBrowser
      ? 'This key is public. It can only add activity.'
      : 'Keep the key safe, and out of web pages. It cannot be shown again.',
  );
};

const list: Work = async (session, keys) => {
  const all = await keys.list(session.callOptions);
  if (session.settings.json) {
    for (const key of all) await session.out.line(keyJson(key));
  } else if (all.length === 0) {
    await session.notes.prose('There are no write keys. To create one: `ringfold write-key create shop`');
  } else {
    const columns = ['name', 'for', 'messages/s', 'created'].map((head) => ({ head }));
    const rows = all.map((key) => [
      printable(key.name),
      printable(purposeOf(key)),
      String(key.rate),
      new Date(key.createdAtMs).toISOString(),
    ]);
    await session.out.line(renderTable(columns, rows, session));
    await printDeliveries(session, all);
    if (all.some(({ isBrowser }) => isBrowser))
      await session.notes.prose('--json also shows the keys for browsers.');
  }
};

const revoke: Work = async ({ notes, callOptions }, keys, _, name) => {
  // Check first that the key exists. The result of `revoke` cannot show that: it is also false for a retry whose first
  // attempt has succeeded.
  if (!(await keys.list(callOptions)).some((key) => key.name === name))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `there is no write key '${name}'; \`ringfold write-key list\` shows them`,
    );
  await keys.revoke(name, callOptions);
  await notes.prose(`The write key '${name}' is revoked. All nodes refuse it within a second.`);
};

const rejected: Work = async (session, keys, _, name) => {
  const none = `This node has rejected no message of '${name}' in the last hour. If sums are wrong, see \`ringfold write-key warnings ${name}\`.`;
  await printNotices(session, await keys.rejected(name, session.callOptions), none);
};

const warnings: Work = async (session, keys, _, name) => {
  const none = `This node has no warning for '${name}' from the last hour.`;
  await printNotices(session, await keys.warnings(name, session.callOptions), none);
};

const deletions: Work = async (session, keys) =>
  await printDeletions(session, await keys.deletions(session.callOptions));

async function dismiss({ notes, callOptions }: Session, admin: AdminClient, id: string): Promise<void> {
  const listLosses = async () => {
    const { stored = [], unstored = [] } = (await admin.describeNode(callOptions)).webhookLosses ?? {};
    return [...stored, ...unstored];
  };
  const loss = (await listLosses()).find((one) => one.id === id);
  if (loss === undefined)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `this node knows no loss '${printable(id)}'. The id changes when more webhooks are lost; see \`ringfold status\``,
    );
  await admin.writeKeys.dismiss(id, callOptions);
  const remains = (await listLosses()).some(
    ({ keyName, cause }) => keyName === loss.keyName && cause === loss.cause,
  );
  await notes.prose(
    remains
      ? `More webhooks of '${loss.keyName}' were lost, so a finding remains. See \`ringfold status\`.`
      : `The finding about '${loss.keyName}' is dismissed.`,
  );
}

async function printAccepted(
  { settings, out, notes }: Session,
  key: WriteKey,
  { moved }: KeyOptions,
): Promise<void> {
  if (settings.json) return await out.line(keyJson(key));
  await notes.prose(
    `The key '${key.name}' now takes only the webhooks of ${key.sites?.join(', ')}. ` +
      (moved
        ? ''
        : 'If the shop has moved, repeat this with --moved, or its deletions may miss earlier orders and customers. ') +
      'Rejected webhooks do not come again, so import the period that `ringfold status` names.',
  );
}

async function printNotices(
  { settings, out, notes }: Session,
  notices: readonly MessageNotice<string>[],
  none: string,
): Promise<void> {
  for (const { atMs, reason, detail, excerpt } of notices) {
    const at = new Date(atMs).toISOString();
    if (settings.json) await out.line(JSON.stringify({ at, reason, detail, excerpt }));
    else await out.line(`${at} ${printable(reason)}: ${printable(detail)}\n  ${printable(excerpt)}`);
  }
  if (notices.length === 0 && !settings.json) await notes.prose(none);
}

function purposeOf({ isBrowser, webhook, dropsCrawlers, isHistory }: WriteKey): string {
  const vendor = webhook && [webhook.vendor, webhook.shop].filter(Boolean).join(': ');
  const sender = vendor ?? (isBrowser ? 'browser' : 'server');
  return [sender, dropsCrawlers && 'no crawlers', isHistory && 'history'].filter(Boolean).join(', ');
}

function keyJson(writeKey: WriteKey): string {
  const { name, isBrowser, key, rate, createdAtMs, dropsCrawlers, isHistory } = writeKey;
  return JSON.stringify({
    name,
    isBrowser,
    key: key || null,
    rate,
    createdAt: new Date(createdAtMs),
    dropsCrawlers,
    isHistory,
    ...webhookFields(writeKey),
  });
}
