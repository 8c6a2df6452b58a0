import { describe, it } from 'vitest';
import { hasNamespaces } from '../support/network-namespaces.js';
import { codeBlocks, testedPages } from './markdown.js';
import { runPage } from './run-page.js';

describe.runIf(hasNamespaces())('runs as printed:', () => {
  for (const page of testedPages()) it(page, () => runPage(page, codeBlocks(page)));
});
