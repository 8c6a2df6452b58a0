import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

export const ALERTS_FILE = 'deploy/prometheus/alerts.yml';
export const ALERT_TESTS_FILE = 'deploy/prometheus/alerts.test.yml';

interface Alert {
  alert: string;
  expr: string;
  labels: { severity: string };
  annotations: { summary: string; description: string };
}

interface AlertTest {
  input_series: { series: string }[];
  promql_expr_test: { exp_samples: { labels: string }[] }[];
}

const readYaml = (path: string) => parse(readFileSync(path, 'utf8'));

export const ALERTS: Alert[] = readYaml(ALERTS_FILE).groups.flatMap(({ rules }: { rules: Alert[] }) => rules);
export const ALERT_TESTS: AlertTest[] = readYaml(ALERT_TESTS_FILE).tests;

export interface Matcher {
  label: string;
  operator: string;
  value: string;
}

const MATCHER = /(\w+)(=~|!~|!=|=)"([^"]*)"/g;
const GROUPING = /\b(?:by|without|on|ignoring) \(([^)]*)\)/g;
const SELECTOR = /(?<![\w.])([a-z_]\w*)\b(?!\s*\()(\{[^}]*\})?/g;
const KEYWORDS = ['and', 'or', 'unless', 'offset'];

export function matchersIn(text: string): Matcher[] {
  return [...text.matchAll(MATCHER)].map(([, label, operator, value]) => ({
    label: label!,
    operator: operator!,
    value: value!,
  }));
}

/** Returns the metrics that a PromQL query reads. */
export function selectorsIn(query: string): { metric: string; matchers: Matcher[] }[] {
  return [...query.replace(GROUPING, '').matchAll(SELECTOR)]
    .filter(([, name]) => !KEYWORDS.includes(name!))
    .map(([, metric, labels = '']) => ({ metric: metric!, matchers: matchersIn(labels) }));
}

/** Returns the labels by which a PromQL query groups or joins. */
export function groupingLabelsIn(query: string): string[] {
  return [...query.matchAll(GROUPING)].flatMap(([, labels]) => labels!.split(', '));
}
