import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import { code, type Regions, table } from './markdown.js';

export function metricRegions(): Regions {
  const rows = NODE_METRIC_DEFINITIONS.map(({ name, kind, help, labels }) => {
    const listed = Object.entries(labels).map(([label, values]) => `<br>${code(label)}: ${values}`);
    return [code(name), kind, help + listed.join('')];
  });
  return { metrics: table(['name', 'type', 'meaning and labels'], rows) };
}
