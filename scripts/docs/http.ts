import { z } from 'zod';
import type { HttpEnvironment } from '../../src/server/http/environment.js';
import { HTTP_LIMITS } from '../../src/server/http/limits.js';
import { componentSchemas } from '../../src/server/http/openapi.js';
import type { Operation } from '../../src/server/http/operation.js';
import { operationsOf } from '../../src/server/http/operations.js';
import { COMPONENTS } from '../../src/server/http/schemas.js';
import { fieldRows, type Schema, typeOf } from './json-schema.js';
import { code, linkTo, type Regions, table } from './markdown.js';

/** The page says once that all routes take it. */
const COMMON_PARAMETER = 'deadlineMs';

/** No operation is run, so the rest of the environment is not needed. `control` adds the routes for operators. */
function operationsByTag() {
  return operationsOf({ limits: HTTP_LIMITS, control: {} } as HttpEnvironment);
}

export function httpOverviewRegions(): Regions {
  const { cluster = [], ...others } = operationsByTag();
  const overview = (operations: Operation[]) =>
    table(
      ['request', 'what it does'],
      operations.map((one) => [linkTo(code(titleOf(one)), titleOf(one), 'http-routes.md'), one.summary]),
    );
  return { routes: overview(Object.values(others).flat()), 'operator-routes': overview(cluster) };
}

export function httpRouteRegions(): Regions {
  const routes = Object.entries(operationsByTag()).map(([tag, operations]) => [
    tag,
    operations.map(routeSection).join('\n\n'),
  ]);
  const bodies = Object.entries(componentSchemas()).map(([name, schema]) => bodySection(name, schema));
  return { ...Object.fromEntries(routes), bodies: bodies.join('\n\n') };
}

function titleOf({ method, path }: Operation): string {
  return `${method} ${path}`;
}

function routeSection(operation: Operation): string {
  const { summary, description, rights, body, answer, etag, status = 200 } = operation;
  const rows = parameterRows(operation);
  const facts = [
    `- Rights: ${rights}.`,
    body && `- Body: ${linkToSchema(body)}.`,
    `- Answer: ${status}${answer ? ` with ${linkToSchema(answer)}` : ''}.`,
    etag && `- \`ETag\`: ${etag.replace(/^The/, 'the')}`,
  ];
  return [
    `### ${titleOf(operation)}\n${summary}.${description ? ` ${description}` : ''}`,
    facts.filter(Boolean).join('\n'),
    ...(rows.length > 0 ? [table(['parameter', 'in', 'type', 'meaning'], rows)] : []),
  ].join('\n\n');
}

function parameterRows({ id, path, parameters, parameterSchemas, headers = {} }: Operation): string[][] {
  const own = [...parameterSchemas].filter(([name]) => name !== COMMON_PARAMETER);
  const rows = own.map(([name, schema]) => {
    if (schema.description === undefined)
      throw new Error(`the parameter ${name} of ${id} has no description`);
    const isInPath = path.includes(`{${name}}`);
    const isRequired = !isInPath && !z.safeParse(parameters.shape[name], undefined).success;
    const hasDefault = schema.default !== undefined && !Array.isArray(schema.default);
    const remark = isRequired ? ' Required.' : hasDefault ? ` Default: ${code(`${schema.default}`)}.` : '';
    return [code(name), isInPath ? 'path' : 'query', typeOf(schema), schema.description + remark];
  });
  return [...rows, ...Object.entries(headers).map(([name, text]) => [code(name), 'header', 'string', text])];
}

function linkToSchema(schema: z.ZodType): string {
  const { id } = COMPONENTS.get(schema)!;
  return linkTo(id, id);
}

function bodySection(name: string, schema: Schema): string {
  const text =
    schema.properties === undefined
      ? (schema.description ?? `Type: ${typeOf(schema)}.`)
      : table(['field', 'type', 'notes'], fieldRows(schema));
  return `### ${name}\n${text}`;
}
