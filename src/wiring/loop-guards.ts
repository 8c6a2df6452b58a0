/** Chooses what stops a looping function in this process. See docs/internals/decisions/0100-loops-are-interrupted.md. */
import { RememberingGuard } from '../adapters/loops/remembering-guard.js';
import { Timeouts } from '../adapters/loops/timeouts.js';
import { Watchdog } from '../adapters/loops/watchdog.js';
import { GuardedDefinitions, runsAuthorCode } from '../core/model/guard-definitions.js';
import type { LoopGuard } from '../core/model/loop-guard.js';
import type { Model } from '../core/model/model.js';
import type { Logger } from '../ports/logger.js';

const INSPECTOR_WARNING =
  "the inspector is open, so a model's function that loops is not stopped; outside development, close it or restart without --inspect";

let isWatchdogAllowed = false;
let watchdog: Promise<Watchdog> | undefined;

/** The watchdog takes over SIGINT, so only Ringfold's own command allows it. On Windows, that signal ends a process. */
export function allowWatchdog(): void {
  isWatchdogAllowed = process.platform !== 'win32';
}

/** Undefined for the built-in model, which so pays nothing. @param logger the node's; a command has none */
export async function loopGuardFor(model: Model, logger?: Logger): Promise<LoopGuard | undefined> {
  if (!runsAuthorCode(model)) return undefined;
  if (isWatchdogAllowed) watchdog ??= Watchdog.start();
  const onInspector = () => logger?.warn({}, INSPECTOR_WARNING);
  return new RememberingGuard((await watchdog) ?? new Timeouts(), {
    hasRests: logger !== undefined,
    onInspector,
  });
}

/** Guards a model that a command runs without a node. */
export async function guardedModel(model: Model): Promise<Model> {
  const guard = await loopGuardFor(model);
  return guard === undefined ? model : new GuardedDefinitions(guard).model(model);
}
