import { createRequire } from 'node:module';

/** Ringfold's package.json. It is resolved by the package's name, because its relative path depends on the build. */
const packageFile = createRequire(import.meta.url)('ringfold/package.json') as { version: string };

export const SOFTWARE_VERSION: string = packageFile.version;
