import type { UserConsoleLog } from 'vitest';
import type { Reporter, TestModule, Vitest } from 'vitest/node';
import { NOT_INSTALLED, NOT_TESTED } from '../support/not-tested.js';

/**
 * Keeps CI from passing by skipping. It lists what a run has left out, and fails the run if a program was missing or
 * a file skipped tests without reporting a reason.
 */
export default class SkipReporter implements Reporter {
  private vitest!: Vitest;
  private readonly reasons = new Set<string>();
  private readonly filesWithReason = new Set<string>();

  onInit(vitest: Vitest): void {
    this.vitest = vitest;
  }

  onUserConsoleLog({ content, taskId = '' }: UserConsoleLog): void {
    for (const line of content.split('\n')) {
      if (!line.startsWith(NOT_TESTED) && !line.startsWith(NOT_INSTALLED)) continue;
      this.reasons.add(line);
      const file = this.vitest.state.idMap.get(taskId)?.file.filepath;
      if (file !== undefined) this.filesWithReason.add(file);
    }
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const unexplained = modules
      .filter(({ moduleId }) => !this.filesWithReason.has(moduleId))
      .flatMap((module) => [...module.children.allTests('skipped')])
      .map(({ module, fullName }) => `SKIPPED WITHOUT A REASON: ${module.relativeModuleId} > ${fullName}`);
    const lines = [...this.reasons, ...unexplained];
    this.vitest.logger.log(lines.length === 0 ? 'No test was left out.' : lines.join('\n'));
    if (lines.some((line) => !line.startsWith(NOT_TESTED))) process.exitCode = 1;
  }
}
