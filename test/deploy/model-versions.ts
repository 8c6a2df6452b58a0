import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const MODEL = (version: number) => `import { defineAggregate } from 'ringfold/model';
import { z } from 'zod';
import { add, type Card, STAMP } from './rules/stamps.js';

export const card = defineAggregate({
  type: 'card',
  stateVersion: ${version},
  initial: { stamps: 0 } as Card,
  events: {
    stamped: { schema: STAMP, fold: add },
    ${version > 1 ? 'redeemed: { schema: z.object({}), fold: () => ({ stamps: 0 }) },' : ''}
  },
});
`;
const HELPER = `import { z } from 'zod';

export interface Card { stamps: number }
export const STAMP = z.object({});
export const add = ({ stamps }: Card): Card => ({ stamps: stamps + 1 });
`;

/** Writes two versions of a model into the folders 1 and 2, under a strict umask. Only the second knows `redeemed`. */
export function writeModelVersions(directory: string): void {
  for (const version of [1, 2]) {
    for (const [name, text] of Object.entries({ 'model.ts': MODEL(version), 'rules/stamps.ts': HELPER })) {
      const path = join(directory, `${version}`, name);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, text, { mode: 0o600 });
    }
  }
}
