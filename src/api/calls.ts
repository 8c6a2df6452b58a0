import type { HandlersOf } from './call.js';
import { CONTROL_CALLS } from './control-calls.js';
import { DATA_CALLS } from './data-calls.js';

/** Every call that a node answers. Ports, forwarding, access control and metrics are loops over this table. */
export const CALLS = { ...DATA_CALLS, ...CONTROL_CALLS };

export type CallName = keyof typeof CALLS;

/** One function for each call. */
export type Calls = HandlersOf<typeof CALLS>;
