import { randomUuid } from '../lib/uuid/random-uuid.js';
import type { Random } from '../ports/random.js';

/** Random values from the operating system. */
export const systemRandom: Random = { uuid: randomUuid };
