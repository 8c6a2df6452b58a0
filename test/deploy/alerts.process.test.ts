import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { hasProgram } from '../support/not-tested.js';
import { ALERT_TESTS, ALERT_TESTS_FILE, ALERTS, matchersIn, selectorsIn } from './prometheus-files.js';

const cases = ALERT_TESTS.map(({ input_series, promql_expr_test }) => ({
  metrics: input_series.map(({ series }) => selectorsIn(series)[0]!.metric),
  fired: promql_expr_test
    .flatMap(({ exp_samples }) => exp_samples)
    .map(({ labels }) => Object.fromEntries(matchersIn(labels).map(({ label, value }) => [label, value]))),
}));

describe('the alert rules', () => {
  it.skipIf(!hasProgram('promtool'))('pass their tests in promtool', () => {
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', ALERT_TESTS_FILE]);
    expect(status, `${stdout}${stderr}`).toBe(0);
  });

  it.each(ALERTS)(
    '$alert fires in one test, and is silent in another',
    ({ alert, expr, labels, annotations }) => {
      const firing = cases.flatMap(({ fired }) => fired).find(({ alertname }) => alertname === alert);
      expect(firing, 'a test in which it fires').toBeDefined();

      const { metric } = selectorsIn(expr)[0]!;
      const silent = cases.find(({ metrics, fired }) => metrics.includes(metric) && fired.length === 0);
      expect(silent, `a test with ${metric} in which nothing fires`).toBeDefined();

      expect(['critical', 'warning']).toContain(labels.severity);
      for (const text of [annotations.summary, annotations.description]) {
        expect(text).toMatch(/\.$/);
        for (const [, label] of text.matchAll(/\$labels\.(\w+)/g)) expect(firing).toHaveProperty(label!);
      }
    },
  );
});
