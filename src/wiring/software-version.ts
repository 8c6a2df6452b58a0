import { createRequire } from 'node:module';

/** Found by the package's own name: how deep this code lies depends on the build. */
const packageFile = createRequire(import.meta.url)('ringfold/package.json') as { version: string };

export const SOFTWARE_VERSION: string = packageFile.version;
