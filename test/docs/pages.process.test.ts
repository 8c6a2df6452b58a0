import { describe, it } from 'vitest';
import { hasNamespaces } from '../support/network-namespaces.js';
import { installedPostgres } from '../support/postgres-server.js';
import { codeBlocks, testedPages } from './markdown.js';
import { runPage } from './run-page.js';

const NEED_POSTGRES = ['docs/guides/move-a-live-service.md', 'docs/guides/postgres.md'];

describe.runIf(hasNamespaces())('runs as printed:', () => {
  for (const page of testedPages()) {
    const canRun = !NEED_POSTGRES.includes(page) || installedPostgres() !== undefined;
    it.runIf(canRun)(page, () => runPage(page, codeBlocks(page)));
  }
});
