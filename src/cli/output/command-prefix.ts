import type { Terminal } from '../../tools/terminal/terminal.js';

/** How to call `ringfold` in suggested commands. After `npm start` or `npx` it is not on the user's path. */
export function commandPrefix({ environment }: Terminal): string {
  return environment.npm_command === undefined ? 'ringfold' : 'npx ringfold';
}
