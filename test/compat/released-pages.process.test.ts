import { describe, it } from 'vitest';
import { runPage } from '../docs/run-page.js';
import { hasNamespaces } from '../support/network-namespaces.js';
import { Release } from '../support/releases.js';
import { pagesWithPrograms } from './released-pages.js';

const release = await Release.build();

describe.runIf(release && hasNamespaces())('the programs of the previous release run as printed:', () => {
  for (const { page, blocks } of release ? pagesWithPrograms(release) : [])
    if (blocks.some(({ attributes }) => /\.m?[jt]s$/.test(attributes.file ?? '')))
      it(page, () => runPage(page, blocks));
});
