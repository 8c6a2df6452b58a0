import { readFileSync, writeFileSync } from 'node:fs';
import { commandRegions } from './commands.js';
import { configurationRegions } from './configuration.js';
import { customerModelRegions } from './customer-model.js';
import { errorRegions } from './errors.js';
import { httpRouteRegions } from './http.js';
import { limitRegions } from './limits.js';
import { fillRegions, type Regions } from './markdown.js';
import { metricRegions } from './metrics.js';
import { serviceConfig } from './service-config.js';
import { sqlRegions } from './sql.js';
import { warningRegions } from './warnings.js';

const PAGES: Readonly<Record<string, () => Regions>> = {
  'docs/reference/commands.md': commandRegions,
  'docs/reference/configuration.md': configurationRegions,
  'docs/reference/customer-model.md': customerModelRegions,
  'docs/reference/errors.md': errorRegions,
  'docs/reference/http.md': httpRouteRegions,
  'docs/reference/limits.md': limitRegions,
  'docs/reference/metrics.md': metricRegions,
  'docs/reference/sql.md': sqlRegions,
  'docs/reference/warnings.md': warningRegions,
};

/** Returns false if `isCheck` is set and a file is stale. */
export function updatePages({ isCheck }: { isCheck: boolean }): boolean {
  let isCurrent = true;
  const update = (path: string, textOf: (before: string) => string) => {
    const before = readFileSync(path, 'utf8');
    const after = textOf(before);
    if (after === before) return;
    if (isCheck) {
      console.error(`${path} does not match the code. Run: node scripts/generate-docs.mjs`);
      isCurrent = false;
    } else writeFileSync(path, after);
  };
  for (const [path, regionsOf] of Object.entries(PAGES))
    update(path, (before) => fillRegions(path, before, regionsOf()));
  update('proto/grpc-service-config.json', serviceConfig);
  return isCurrent;
}
