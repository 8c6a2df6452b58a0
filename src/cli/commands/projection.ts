import type { Command } from 'commander';
import { printable } from '../../lib/text/printable.js';
import {
  addKeyOptions,
  addListOptions,
  type KeysCommandOptions,
  keysMeant,
} from '../../tools/input/key-argument.js';
import { EXIT, type ExitCode } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import { RowList } from '../output/row-list.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';
import { cellOf } from './find.js';

export function addProjectionCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('projection')
    .description('Show the totals of a projection.')
    .argument('<name>', 'a projection of your model')
    .argument('[key]', 'the key to show; omit it to list a range of keys, or all');
  addListOptions(addKeyOptions(command)).addHelpText('after', EXAMPLES);
  setAction<KeysCommandOptions, [string, string | undefined]>(command, parts, projection);
}

const EXAMPLES = `
Examples:
  $ ringfold projection revenue-by-day
  $ ringfold projection revenue-by-day --from 2026-12-01 --csv
  $ ringfold projection revenue-by-day 2026-12-24 --json | jq .value

Write a key that is a list as JSON: '["FR","2026-12"]'.
Exit code 3: there are no totals.`;

async function projection(
  session: Session,
  options: KeysCommandOptions,
  name: string,
  key: string | undefined,
): Promise<ExitCode> {
  const { limit, descending, csv = false } = options;
  const list = new RowList(session, ['key', 'total'], csv);
  await session.withClient(async (client) => {
    const totals = client.for<unknown>(name);
    for (const keys of keysMeant(key, options)) {
      if (list.count > 0) return;
      for await (const { key, value } of totals.list(keys, { ...session.callOptions, limit, descending })) {
        await list.add({ cells: [cellOf(key), cellOf(value)], json: { key, value } });
      }
    }
  });
  await list.end();
  if (list.count === 0 && !session.settings.json)
    await session.notes.prose(`${printable(name)} has no such totals`);
  return list.count === 0 ? EXIT.notFound : EXIT.ok;
}
