import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import type { Client } from '../../src/client/index.js';
import { patiently } from '../support/wait-until.js';

export const LOOPING_MODEL = fileURLToPath(new URL('./looping-model.mjs', import.meta.url));

const TASK = { aggregate: 'task' };

/** Appends an event whose fold behaves like this. A retry stores nothing more. */
export function runTask(client: Client, customerId: string, how: string): Promise<unknown> {
  const options = { ...TASK, appendId: `${customerId}-${how}` };
  return patiently(() => client.append(customerId, { type: 'run', data: { how } }, options));
}

export function taskOf(client: Client, customerId: string): Promise<unknown> {
  return patiently(() => client.get(customerId, TASK));
}

export function stopped(reason: string) {
  return {
    code: 'FOLD_FAILED',
    details: { revision: '0', eventType: 'run', reason: expect.stringMatching(reason) },
  };
}
