import type { HttpEnvironment } from '../../src/server/http/environment.js';
import { HTTP_LIMITS } from '../../src/server/http/limits.js';
import type { Operation } from '../../src/server/http/operation.js';
import { operationsOf } from '../../src/server/http/operations.js';
import type { Regions } from './markdown.js';

export function httpRouteRegions(): Regions {
  // No operation is run, so the rest of the environment is not needed. `control` adds the routes for operators.
  const byTag = operationsOf({ limits: HTTP_LIMITS, control: {} } as HttpEnvironment);
  const { cluster, ...others } = byTag;
  const groups = Object.entries(others).map(([tag, operations]) => `# ${tag}\n${linesOf(operations)}`);
  return { routes: textBlock(groups.join('\n\n')), cluster: textBlock(linesOf(cluster!)) };
}

const textBlock = (text: string) => `\`\`\`text\n${text}\n\`\`\``;
const linesOf = (operations: readonly Operation[]) => operations.map(lineOf).join('\n');

function lineOf({ id, method, path, parameterSchemas }: Operation): string {
  // The page sends its readers to OpenAPI for the parameters.
  for (const [name, { description }] of parameterSchemas)
    if (description === undefined) throw new Error(`the parameter ${name} of ${id} has no description`);
  return `${method.padEnd('DELETE'.length)} ${path}`;
}
