/// <reference lib="esnext.disposable" preserve="true" />
// A program that compiles against this file may have a target without `Symbol.asyncDispose`.
/** `ringfold/node`: a node inside another process. */

import { addPreviousModel, type Definition, isDefinition, loadModel } from './adapters/model-file.js';
import { pinoLogger } from './adapters/pino-logger.js';
import { checkRealTicks } from './client/transport/fake-timers.js';
import { type Config, parseConfig } from './config.js';
import { RingfoldError } from './core/errors.js';
import type { Stage } from './core/model/index.js';
import type { Logger } from './ports/logger.js';
import { runNode } from './wiring/run-node.js';
import type { RunningNode } from './wiring/running-node.js';

export type { Config } from './config.js';
export type { RunningNode };
export { RingfoldError };

export interface StartNodeOptions extends Partial<Config> {
  /** Aggregates, indexes and projections, in addition to those of the built-in model and of model files. */
  aggregates?: readonly Definition[];
  /** Stages that events pass before they are stored, after those of model files. */
  intake?: readonly Stage[];
  /** Default: standard error, as `logLevel` and `logFormat` say. */
  logger?: Logger;
}

/**
 * Starts a node in this process.
 *
 * @param options as the flags of `ringfold start`; see docs/reference/configuration.md
 * @throws INVALID_CONFIGURATION, INVALID_MODEL, ADDRESS_IN_USE, DATA_DIRECTORY_IN_USE, DATA_DIRECTORY_UNSUPPORTED,
 *   NODE_REMOVED, STORAGE_DAMAGED, STORAGE_FULL, STORAGE_FAILED; UNAVAILABLE if PostgreSQL does not answer
 */
export async function startNode(options: StartNodeOptions = {}): Promise<RunningNode> {
  const { aggregates = [], intake = [], logger: givenLogger, ...flags } = options;
  checkRealTicks();
  refuseMisplacedDefinitions(flags);
  const config = parseConfig({ flags });
  const logger = givenLogger ?? pinoLogger({ level: config.logLevel, format: config.logFormat });
  const model = await addPreviousModel(
    await loadModel(config.model, aggregates, intake),
    config.previousModel,
  );
  return await runNode(config, model, logger);
}

/** Refuses definitions in another option than `aggregates`. Programs often try `indexes` or `model` first. */
function refuseMisplacedDefinitions(flags: object): void {
  const [option] = Object.entries(flags).find(([, value]) => [value].flat().some(isDefinition)) ?? [];
  if (option === undefined) return;
  throw new RingfoldError(
    'INVALID_CONFIGURATION',
    `options: move the definitions from '${option}' to 'aggregates', which also takes indexes and projections`,
    { details: { option, meant: 'aggregates' } },
  );
}
