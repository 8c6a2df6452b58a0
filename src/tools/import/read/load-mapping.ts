import { RingfoldError } from '../../../core/errors.js';
import { similarName } from '../../../lib/text/similar-name.js';
import { timeZone } from '../../../lib/time/time-zone.js';
import { columnsOf } from '../../../sources/column-roles.js';
import { MAPPING, type Mapping, webhookProblemOf } from '../../../sources/mapping.js';
import { type NamedMapping, READY_MAPPING_NAMES, readyMappings } from '../../../sources/ready/index.js';
import { firstIssue } from '../../input/event-input.js';
import { checkJsonSyntax } from '../../input/json-syntax-error.js';
import { readTextFile } from '../../input/text-file.js';

/** Size of a mapping file. Past this limit, the file is refused. */
const MAPPING_BYTES_MAX = 1024 * 1024;
/** Nesting depth of a mapping file. Past this limit, the file is refused. */
const MAPPING_DEPTH_MAX = 64;

/**
 * Returns a ready mapping, or reads one from a file.
 * @param nameOrPath the value of `--mapping`
 * @throws INVALID_ARGUMENT
 */
export async function loadMapping(nameOrPath: string): Promise<NamedMapping> {
  const ready = readyMappings().find(({ name }) => name === nameOrPath);
  if (ready !== undefined) return ready;
  if (/^[a-z-]+$/.test(nameOrPath)) {
    const meant = similarName(nameOrPath, READY_MAPPING_NAMES);
    const advice =
      meant === undefined
        ? `Use a file, or one of ${READY_MAPPING_NAMES.join(', ')}`
        : `Did you mean '${meant}'?`;
    throw new RingfoldError('INVALID_ARGUMENT', `there is no mapping '${nameOrPath}'. ${advice}`);
  }
  const text = await readTextFile(nameOrPath, MAPPING_BYTES_MAX);
  checkJsonSyntax(text, nameOrPath, MAPPING_DEPTH_MAX);
  const result = MAPPING.safeParse(JSON.parse(text));
  if (!result.success)
    throw new RingfoldError('INVALID_ARGUMENT', `${nameOrPath}: ${firstIssue(result.error)}`);
  // Require every column that the mapping names. Otherwise a misspelt name would silently drop data.
  return { name: nameOrPath, mapping: result.data, needs: columnsOf(result.data) };
}

/** Reads the mapping of a write key. @throws INVALID_ARGUMENT */
export async function loadWebhookMapping(path: string): Promise<Mapping> {
  const invalid = (reason: string) => new RingfoldError('INVALID_ARGUMENT', `${path}: ${reason}`);
  if (READY_MAPPING_NAMES.includes(path))
    throw invalid('webhooks use the ready mappings by themselves. --mapping takes a file for other topics');
  const { mapping } = await loadMapping(path);
  if (mapping.rowsOf !== undefined) throw invalid('each webhook is one record: remove "rowsOf"');
  const problem = webhookProblemOf(mapping);
  if (problem !== undefined) throw invalid(problem);
  if (mapping.timeZone !== undefined && timeZone(mapping.timeZone) === undefined)
    throw invalid(`there is no time zone ${mapping.timeZone}`);
  return mapping;
}
