import { readFileSync } from 'node:fs';

/** Returns the commands of a function of `.ci/run`, without the lines of comments. */
export function ciFunction(name: string): string {
  const body = new RegExp(String.raw`^${name}\(\) \{\n([\s\S]*?)^\}`, 'm').exec(
    readFileSync('.ci/run', 'utf8'),
  )?.[1];
  if (body === undefined) throw new Error(`.ci/run has no function ${name}`);
  return body.replace(/^\s*#.*\n/gm, '');
}
