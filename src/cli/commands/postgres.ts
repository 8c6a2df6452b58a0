import type { Command } from 'commander';
import { CONFIG_OPTIONS, parseConfig } from '../../config.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

interface SchemaOptions {
  postgresSchema?: string;
  citus?: boolean;
}

export function addPostgresCommand(program: Command, parts: ProgramParts): void {
  const option = CONFIG_OPTIONS.find(({ name }) => name === 'postgresSchema')!;
  const command = program
    .command('postgres')
    .description('Prepare a PostgreSQL database for Ringfold.')
    .addHelpText('after', EXAMPLES)
    .command('schema')
    .description('Print the SQL that creates the tables, for nodes that may not create them.')
    .option(
      `${option.flag} <name>`,
      `name of the schema (default: ${option.default}; env: ${option.environment})`,
    )
    .option('--citus', 'also distribute the tables by partition')
    .addHelpText('after', EXAMPLES);
  setAction<SchemaOptions>(command, parts, async ({ out, terminal, settings }, { postgresSchema, citus }) => {
    const environment = { [option.environment]: terminal.environment[option.environment] };
    const config = parseConfig({ flags: { postgresSchema }, environment });
    const sql = await parts.postgresSchema(config.postgresSchema, citus === true);
    await out.line(settings.json ? JSON.stringify({ sql }) : sql);
    return EXIT.ok;
  });
}

const EXAMPLES = `
Examples:
  $ ringfold postgres schema > ringfold.sql
  $ ringfold postgres schema --postgres-schema customers

The SQL ends with the rights that the nodes need. See docs/guides/postgres.md.`;
