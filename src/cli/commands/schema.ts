import type { Command } from 'commander';
import { RingfoldError } from '../../core/errors.js';
import { type ModelSchema, modelSchema } from '../../core/model/json-schema.js';
import { printable } from '../../lib/text/printable.js';
import { EXIT } from '../../tools/terminal/exit-codes.js';
import type { Session } from '../../tools/terminal/session.js';
import type { ProgramParts } from '../program-dependencies.js';
import { setAction } from '../session.js';

export function addSchemaCommand(program: Command, parts: ProgramParts): void {
  const command = program
    .command('schema')
    .description("Print a model's JSON Schema, to generate types from.")
    .argument('[modelFiles...]', "all files of the model (default: the node's model)")
    .addHelpText('after', EXAMPLES);
  setAction<object, [string[]]>(command, parts, async (session, _, files) => {
    const { definitions, warnings } =
      files.length > 0 ? modelSchema(await parts.loadModel(files)) : await askNode(session);
    for (const warning of warnings) await session.notes.prose(printable(`warning: ${warning}`));
    // Some generators make only the types that the root refers to.
    const properties = Object.fromEntries(
      Object.keys(definitions).map((name) => [name, { $ref: `#/$defs/${name}` }]),
    );
    const schema = { $schema: DIALECT, title: 'Model', type: 'object', properties, $defs: definitions };
    await session.out.line(JSON.stringify(schema, undefined, session.settings.json ? undefined : 2));
    return EXIT.ok;
  });
}

const DIALECT = 'https://json-schema.org/draft/2020-12/schema';

const EXAMPLES = `
Examples:
  $ ringfold schema ./my-model.ts > model.schema.json
  $ ringfold schema

It has a definition for each state, and for each version of each event.
See docs/guides/generate-types.md.`;

async function askNode({ withClient, callOptions }: Session): Promise<ModelSchema> {
  const { schema } = await withClient((client) => client.readableModel({ ...callOptions, withSchema: true }));
  if (schema !== undefined) return schema;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    "the node runs an earlier release, which has no schema. Name the model's files, or upgrade the node",
  );
}
