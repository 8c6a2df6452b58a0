// npm runs this after an install in a clone, and before it packs: also for those who install from a git URL.
import { existsSync } from 'node:fs';
import { installMissing } from './install.mjs';

// The build has started this install, and continues after it.
const isBuilding = process.env.RINGFOLD_BUILDING === '1';
// `npx ringfold` in a clone runs this script as well: a node may be running from what is there.
const isBuilt = process.env.npm_command === 'exec' && existsSync('dist/main.js');
// A package is of no use without its build, and in a new clone nothing has installed the tools yet.
if (['pack', 'publish'].includes(process.env.npm_command) && !isBuilding) installMissing();
if (!existsSync('node_modules/rolldown'))
  console.log('not built: npm was told to leave out development dependencies');
else if (!isBuilding && !isBuilt) await import('./build.mjs');
