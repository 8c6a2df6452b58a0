import { z } from 'zod';
import { modelSchema } from '../../core/model/json-schema.js';
import { assert } from '../../lib/assert.js';
import type { HttpEnvironment } from './environment.js';
import type { Operation } from './operation.js';
import { PROBLEM_TYPE } from './problem.js';
import { COMPONENTS, Problem } from './schemas.js';

const TEXT = { type: 'string' };
const uri = (id: string) => `#/components/schemas/${id}`;

export type Audience = 'unmasked' | 'masked' | 'stranger';

/** OpenAPI 3.1 for the operations of one port. */
export function openApiDocument(
  byTag: Readonly<Record<string, readonly Operation[]>>,
  { softwareVersion: version, model }: Pick<HttpEnvironment, 'softwareVersion' | 'model'>,
  audience: Audience,
): object {
  const options = { isMasked: audience === 'masked', prefix: uri('') };
  const definitions = audience === 'stranger' ? {} : modelSchema(model, options).definitions;
  const paths: Record<string, object> = {};
  for (const [tag, operations] of Object.entries(byTag)) {
    for (const one of operations)
      paths[one.path] = { ...paths[one.path], [one.method.toLowerCase()]: describe(one, tag) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Ringfold',
      version,
      description:
        'An event-sourced datastore for customer records. With access control, the states and events of its model are among the schemas only if the request has a token.',
      license: { name: 'MIT', identifier: 'MIT' },
    },
    servers: [{ url: '/' }],
    // The empty alternative stands for a cluster without accounts.
    security: [{ token: [] }, {}],
    paths,
    components: {
      schemas: { ...componentSchemas(), ...definitions },
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
    },
  };
}

function componentSchemas(): Record<string, z.core.JSONSchema.JSONSchema> {
  const { schemas } = z.toJSONSchema(COMPONENTS, {
    uri,
    io: 'input',
    // TypeScript's `readonly` is not OpenAPI's: generators would drop such fields from their types.
    override: ({ jsonSchema }) => delete jsonSchema.readOnly,
  });
  return Object.fromEntries(Object.entries(schemas).map(([id, { $id, $schema, ...schema }]) => [id, schema]));
}

function describe(operation: Operation, tag: string): object {
  const { id, summary, description, rights, body, answer, etag, status = 200, isStream } = operation;
  return {
    operationId: id,
    tags: [tag],
    summary,
    description: [description, `Required rights: ${rights}.`].filter(Boolean).join('\n\n'),
    parameters: parametersOf(operation),
    requestBody: body && { required: true, content: contentOf(body) },
    responses: {
      [status]: {
        description: 'Success.',
        headers: etag && { ETag: { description: etag, schema: TEXT } },
        content: isStream ? { 'text/event-stream': { schema: TEXT } } : answer && contentOf(answer),
      },
      default: { description: 'A problem (RFC 9457).', content: contentOf(Problem, PROBLEM_TYPE) },
    },
  };
}

function parametersOf({ path, parameters, parameterSchemas, headers = {} }: Operation): object[] {
  return [
    ...[...parameterSchemas].map(([name, { description, ...schema }]) => ({
      name,
      in: path.includes(`{${name}}`) ? 'path' : 'query',
      required: !z.safeParse(parameters.shape[name], undefined).success,
      description,
      schema,
    })),
    ...Object.entries(headers).map(([name, description]) => ({
      name,
      in: 'header',
      description,
      schema: TEXT,
    })),
  ];
}

function contentOf(schema: z.ZodType, type = 'application/json'): object {
  const id = COMPONENTS.get(schema)?.id;
  assert(id !== undefined, 'every body has a named schema');
  return { [type]: { schema: { $ref: uri(id) } } };
}
