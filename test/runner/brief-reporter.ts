import type { UserConsoleLog } from 'vitest';
import { DefaultReporter, type TestModule, type TestResult } from 'vitest/node';
import { NOT_TESTED } from '../support/not-tested.js';

/** Prints only failures, what was not tested, and the totals. A terminal also shows the progress. */
export default class BriefReporter extends DefaultReporter {
  constructor() {
    super({ silent: 'passed-only' });
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module);
  }

  override shouldLog(log: UserConsoleLog, state?: TestResult['state']): boolean {
    return log.content.includes(NOT_TESTED) || super.shouldLog(log, state);
  }
}
